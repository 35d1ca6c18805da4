package dev.kvserver.spring.boot.leader;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a bean method that is only executed while this instance is the leader, usually
 * together with {@code @Scheduled}: every instance has the schedule, and one of them does
 * the work. In the other instances, a call does nothing and returns {@code null}, an
 * empty {@code Optional} or an empty publisher.
 * <p>
 * If the leadership is lost while the method runs, its thread is interrupted before
 * another instance can become the leader. When the application is closed, the method can
 * finish within {@code kv.leader.hand-over-timeout} before another instance becomes the
 * leader, and is interrupted after that. If the method returns a publisher, the
 * leadership is checked at each subscription, and instead of the interruption, the
 * subscription is cancelled and fails with a {@code CancellationException}.
 * <p>
 * If this interruption ends a {@code @Scheduled} method, or an {@code @Async} method
 * without a result, one line is logged at the level INFO instead of an error. Other
 * methods throw the exception to their caller.
 * <p>
 * The annotation can also be used on methods of interfaces, and as a meta-annotation. The
 * method must not be private, static or final, since it is called through a proxy;
 * otherwise, the application does not start.
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface KvLeaderOnly {

	/**
	 * The role. Each role has its own election, so different roles can have different
	 * leaders. Placeholders are resolved.
	 * @return the role; {@code spring.application.name} if it is empty
	 */
	String value() default "";

}
