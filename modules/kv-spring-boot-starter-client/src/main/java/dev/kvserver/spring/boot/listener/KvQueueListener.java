package dev.kvserver.spring.boot.listener;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method of a singleton bean as a worker of a
 * {@link dev.kvserver.client.queue.KvQueue}. It takes the item, which is decoded by the
 * {@code KvTemplate}, optionally followed by its
 * {@link dev.kvserver.client.queue.KvClaim}. The item is acknowledged when the method
 * returns. After an exception, it is delivered again with a growing delay. Asynchronous
 * results are awaited as for a {@link KvListener}.
 * <p>
 * When the context stops, no more items are taken. Running calls have
 * {@code spring.lifecycle.timeout-per-shutdown-phase} to end. They are then interrupted,
 * and have 30 seconds more before other beans stop. Their items return to the queue
 * without losing an attempt. A call is also interrupted if its claim is lost.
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
	 * How long an item that cannot be decoded is left to other instances before it fails.
	 * @return a duration; empty for 15 minutes
	 */
	String unreadableTimeout() default "";

	/**
	 * Whether a failed item keeps the messages of its exceptions, and not only their
	 * classes. They are stored as plain text, so turn this off for encrypted items.
	 * @return {@code true} or {@code false}; empty for {@code true}
	 */
	String keepMessages() default "";

}
