package dev.kvserver.spring.boot.listener;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method of a singleton bean as a worker of a
 * {@link dev.kvserver.client.queue.KvQueue}. Each item of the queue is passed to this
 * method in one of the instances:
 *
 * <pre class="code">
 * &#064;KvQueueListener(value = "mails", concurrency = "4")
 * void send(Mail mail) {
 *     // an exception causes another attempt
 * }
 * </pre>
 *
 * The first parameter is the item, which the {@code KvTemplate} decodes. An optional
 * second parameter is the item's {@link dev.kvserver.client.queue.KvClaim}.
 * <p>
 * When the method returns, the item is acknowledged, which deletes it from the queue. If
 * the method returns an asynchronous result, the worker first waits for that result, as a
 * {@link KvListener} does. If the method throws an exception, the item is delivered again
 * after a delay that grows with each attempt. An item is also delivered again if the
 * instance dies, so the method has to cope with repetitions.
 * <p>
 * If the claim of an item is lost, the call is interrupted, because another worker may
 * receive the item.
 * <p>
 * When the context stops, the workers take no further items. Running calls have {@code
 * spring.lifecycle.timeout-per-shutdown-phase} to end. The calls that remain are
 * interrupted, and have another 30 seconds before other beans stop. The item of an
 * interrupted call returns to the queue, and that attempt is not counted.
 * <p>
 * All attributes can have placeholders and expressions.
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective(ListenerReflectiveProcessor.class)
public @interface KvQueueListener {

	/**
	 * The queue.
	 * @return its name
	 */
	String value();

	/**
	 * How many items this instance processes at a time, each on its own thread. Of a
	 * range such as {@code 3-10}, the upper limit is used.
	 * @return the number; 0 turns the listener off
	 */
	String concurrency() default "1";

	/**
	 * After how many attempts an item has failed.
	 * @return the number; empty for 10
	 */
	String maxAttempts() default "";

	/**
	 * The delay after the first attempt, which doubles with each further one.
	 * @return a duration such as {@code 500ms}; empty for 1 second
	 */
	String initialDelay() default "";

	/**
	 * The limit up to which the delay grows.
	 * @return a duration; empty for 5 minutes
	 */
	String maxDelay() default "";

	/**
	 * How long an item that cannot be decoded stays in the queue before it is given up.
	 * During a rolling update, a newer instance may be able to read the item.
	 * @return a duration; empty for 15 minutes
	 */
	String unreadableTimeout() default "";

	/**
	 * Whether a failed item keeps the messages of its exceptions, or only their classes.
	 * Messages are stored as plain text, and may quote the item. So turn this off for
	 * encrypted items.
	 * @return {@code true} or {@code false}; empty for {@code true}
	 */
	String keepMessages() default "";

}
