package dev.kvserver.spring.boot.listener;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import dev.kvserver.client.watch.KvEvent;

import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method of a singleton bean as a listener for changes of keys. The method
 * receives the changes that any client makes, in every instance of the application:
 *
 * <pre class="code">
 * &#064;KvListener(prefix = "orders/", initialValues = true)
 * void changed(Order order, KvEvent event) {
 *     // order is null if the key was deleted
 * }
 * </pre>
 *
 * The parameters of the method must have one of these forms:
 * <ul>
 * <li>The value, optionally followed by the {@link KvEvent}. The value can have any type
 * that the {@link KvValueConverter} supports, such as a number, or a record that is
 * stored as JSON. It is {@code null} for a deletion.</li>
 * <li>A {@link KvEvent}.</li>
 * <li>A {@code List<KvEvent>}, to receive several events at once. If a revision or the
 * initial values take several megabytes, they can be split over several calls.</li>
 * </ul>
 * The method is called for one event at a time, on one of the client's threads. It may
 * block, which does not delay other listeners. If it throws an exception, the exception
 * is logged, and the next event is delivered.
 * <p>
 * The method can return a {@code Future}, a {@code CompletionStage}, or a reactive type
 * such as {@code Mono} or {@code Flux}. The listener subscribes to a reactive type. The
 * method can also be a Kotlin suspending function. In all these cases, the next event is
 * delivered when the work has completed, and a failure is logged like an exception.
 * <p>
 * If the listener could not tell when the work of the method ends, the application does
 * not start. That applies to a method that is {@code @Async} and returns no future, and
 * to a method that returns a {@code Callable}, for example.
 * <p>
 * Events are delivered from the time the context has started until it begins to stop. The
 * start waits for at most the request timeout until the listeners have begun. A listener
 * that begins later first receives all existing keys, as it does after a compaction. At
 * shutdown, a subscription to a reactive result is cancelled at once. Other running calls
 * are awaited, and are interrupted after {@code
 * spring.lifecycle.timeout-per-shutdown-phase}.
 * <p>
 * After a lost connection or a restart of the server, the listener resumes where it was.
 * No event is lost or delivered twice, as long as the server still has the missed events.
 * {@link #initialValues()} describes what happens otherwise.
 * <p>
 * A method that is also annotated with
 * {@link dev.kvserver.spring.boot.leader.KvLeaderOnly} only receives events while its
 * instance is the leader. The leader stores the next revision to handle, and its
 * successor starts as if it had begun there. The method therefore receives each change at
 * least once, whichever instance leads. After a failure of the leader, it receives the
 * last changes again. The application must be allowed to read and write the key of that
 * position, or it does not start.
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
	 * A single key to watch, within the client's namespace; placeholders are resolved.
	 * @return the key, instead of a {@link #prefix()}
	 */
	String key() default "";

	/**
	 * Whether the method first receives the existing keys. They are delivered as puts, in
	 * the order of the keys.
	 * <p>
	 * This also decides what happens if the server no longer has the events that the
	 * listener has missed. That is the case after a compaction, a restore, and a restart
	 * of a server whose data was in memory. A listener with initial values then receives
	 * a deletion for each key that is gone, and all existing keys again. A listener
	 * without initial values also receives all existing keys, and a
	 * {@link KvDeletionsMissedEvent} reports that deletions may be missing.
	 * @return {@code false} to receive only changes after the listener has started
	 */
	boolean initialValues() default false;

	/**
	 * The first revision to deliver.
	 * @return the revision, 0 for changes after the listener has started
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
