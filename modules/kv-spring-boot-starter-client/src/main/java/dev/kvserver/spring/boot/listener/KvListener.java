package dev.kvserver.spring.boot.listener;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import dev.kvserver.client.watch.KvEvent;

import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method of a singleton bean as a listener for changes of keys. The method must
 * have one of these parameters:
 * <ul>
 * <li>a {@link KvEvent}</li>
 * <li>a {@code List<KvEvent>}, to receive several events at once; a revision or initial
 * values of several megabytes can take several calls</li>
 * <li>the value, as any type that a {@link KvValueConverter} supports, such as a number
 * or a record that is stored as JSON, optionally followed by the {@link KvEvent}; the
 * value is {@code null} for a deletion</li>
 * </ul>
 * It is called for one event after the other, on a thread of the client. It may block,
 * which does not delay other listeners. Exceptions are logged, and the next event is
 * delivered.
 * <p>
 * The method can be a suspending function of Kotlin, and can return a {@code Future}, a
 * {@code CompletionStage} or a reactive type such as {@code Mono} or {@code Flux}, which
 * is subscribed to. The next event is then delivered when it has completed, and an error
 * is logged like an exception. The stop of the context cancels the subscription. It waits
 * for other calls, and interrupts them after the timeout of its phase. A method whose
 * work cannot be awaited fails the start, such as one that is {@code @Async} without a
 * future, or returns a {@code Callable}.
 * <p>
 * Methods are called from the end of the start of the context until its stop begins.
 * After a lost connection or a restart of the server, no event is lost or delivered
 * twice, unless the server has lost it; see {@link #initialValues()}.
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective(ListenerReflectiveProcessor.class)
public @interface KvListener {

	/**
	 * The prefix of the keys, within the client's namespace; placeholders are resolved.
	 * @return the prefix; with neither a prefix nor a {@link #key()}, all keys
	 */
	String prefix() default "";

	/**
	 * The only key, within the client's namespace; placeholders are resolved.
	 * @return the key, instead of a {@link #prefix()}
	 */
	String key() default "";

	/**
	 * Whether to deliver existing keys first, as puts in the order of the keys. If the
	 * server no longer has the events that the listener has missed, because they were
	 * compacted or the data was in memory, the listener receives a delete event for each
	 * key that no longer exists, and all existing keys again.
	 * @return {@code false} to receive only changes after the start
	 */
	boolean initialValues() default false;

	/**
	 * The first revision to deliver.
	 * @return the revision, 0 for changes after the start
	 */
	long fromRevision() default 0;

	/**
	 * Whether events contain the previous value.
	 * @return {@code true} to include it
	 */
	boolean previousValues() default false;

	/**
	 * Whether the values are {@link dev.kvserver.client.value.KvValues#encrypted()
	 * encrypted}.
	 * @return {@code true} to decrypt them, and to skip puts that are not authentic
	 */
	boolean encrypted() default false;

	/**
	 * The types of events to deliver.
	 * @return puts, deletions or both
	 */
	KvEvent.Type[] types() default { KvEvent.Type.PUT, KvEvent.Type.DELETE };

}
