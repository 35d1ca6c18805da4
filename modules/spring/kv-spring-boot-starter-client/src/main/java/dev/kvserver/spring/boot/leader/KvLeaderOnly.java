package dev.kvserver.spring.boot.leader;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method of a bean that only runs while this instance is the leader of a role. It
 * is usually combined with {@code @Scheduled}: every instance has the schedule, and only
 * the leader does the work. In the other instances, a call does nothing, and returns
 * {@code null}, an empty {@code Optional} or an empty publisher.
 * <p>
 * A scheduled method is a <em>job</em>, which is named after its bean and its method, as
 * in {@code invoices.send}, unless it has a {@link #name}. It runs in the oldest
 * candidate that has scheduled it, which is the leader if all instances have the same
 * jobs. For its turns, that candidate counts as the leader in all that follows, also in
 * the {@code @Async} methods that a turn calls. It records each turn in the store, so
 * that the schedule holds for the application as a whole:
 * <ul>
 * <li>No turn begins twice, and the turns of a job do not overlap within an instance.
 * While the record cannot be written, the turn waits.</li>
 * <li>A new leader runs the latest cron turn that it has skipped and that nobody has
 * begun.</li>
 * <li>A rate or a delay counts from the recorded turn. An initial delay postpones the
 * job's first turn. After that, it applies to each start of an instance, but for no more
 * than ten minutes.</li>
 * <li>A turn that does not end within its leadership is reported as unfinished, and is
 * only repeated if the job is {@link #repeatable}. A turn that throws an exception has
 * ended.</li>
 * </ul>
 * Nothing is recorded for a schedule whose period is at most
 * {@code kv.leader.time-to-live}, for a prototype bean, or for a call that the
 * application makes itself. To run or pause a job from any instance, use
 * {@link dev.kvserver.spring.boot.job.KvJobs}.
 * <p>
 * A {@link dev.kvserver.spring.boot.listener.KvListener} with this annotation receives
 * each change at least once, since a new leader continues at the stored position of its
 * predecessor.
 * <p>
 * If the leadership is lost while the method runs, the method's thread is interrupted
 * before another instance can become the leader. A method that ignores the interruption
 * can overlap with the next leader, and so can a method whose process was paused. Use
 * {@link KvLeadership#leadership} to fence the writes that must not overlap.
 * <p>
 * When the application is closed, a running method has {@code
 * kv.leader.hand-over-timeout} to finish before another instance becomes the leader.
 * After that time, the method is interrupted. If it still does not return, the instance
 * keeps the leadership until it does. The leadership is left to expire if the application
 * has closed before then, or after another minute.
 * <p>
 * If the method returns a publisher, the leadership is checked at each subscription, and
 * the method is not called until then. It runs on the subscribing thread. Where a method
 * would be interrupted, the subscription is cancelled instead, and fails with a {@code
 * CancellationException}.
 * <p>
 * An interruption can end the method with an exception. For a {@code @Scheduled} method,
 * and for an {@code @Async} method without a result, the exception is replaced by a
 * single INFO log line. Other methods throw the exception to their caller.
 * <p>
 * The annotation can also be used on methods of interfaces, and as a meta-annotation. The
 * method is called through a proxy, so the application does not start if the method is
 * private, static or final, if it initializes or destroys the bean, or if the same object
 * calls it from a method that does not have this role. That check has the same limits as
 * for {@code @KvLocked}.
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

	/**
	 * The name under which the store keeps the record of a job, or the position of a
	 * listener. It replaces the whole default name, so that the bean and the method can
	 * be renamed freely. To keep what is stored after a renaming, give the former default
	 * name, such as {@code invoices.send}. The application does not start if two jobs or
	 * listeners of a role have the same name. Placeholders are resolved.
	 * @return the name; if it is empty, the names of the bean and the method, joined by a
	 * dot
	 */
	String name() default "";

	/**
	 * Whether the next leader repeats a scheduled turn that did not finish, because its
	 * instance died or its leadership ended. The method must cope with work that is
	 * already partly or completely done. A turn that throws an exception is not repeated.
	 * @return {@code false} to only report such a turn
	 */
	boolean repeatable() default false;

}
