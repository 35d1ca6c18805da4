package dev.kvserver.spring.boot.lock;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import dev.kvserver.client.concurrency.KvLocks;

import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method of a bean that runs while its thread holds a lock of {@link KvLocks}:
 *
 * <pre>
 * &#64;KvLocked("'stock/' + #item")
 * &#64;Transactional
 * public void reserve(String item) { ... }
 * </pre>
 *
 * The lock is acquired before the method's transaction begins, and is released after that
 * transaction has ended. If the method joins a transaction of its caller, the lock is
 * kept until that one ends. A thread can enter a lock that it already holds through this
 * annotation or through {@link KvLocks#lock}.
 * <p>
 * A method with {@code REQUIRES_NEW} or {@code NOT_SUPPORTED} releases its lock when it
 * returns. A {@code REQUIRES_NEW} method has an entity manager of its own, so only the
 * entities that it gets as arguments are reloaded. If it changes one of them, the
 * caller's transaction saves that change, and keeps the lock until it ends.
 * <p>
 * The method sees current rows. Entities that Hibernate has loaded before the lock are
 * reloaded in place. If one has unsaved changes and its row has changed too, the call
 * fails with an {@code OptimisticLockingFailureException}. It fails with an
 * {@code IllegalTransactionStateException} if the caller's transaction has already used
 * MySQL or MariaDB with {@code REPEATABLE READ}, or if another JPA provider has an open
 * entity manager. Detached entities and other values that the caller has read stay as
 * they are.
 * <p>
 * After a reload, the entity manager bypasses the second-level cache. An entity whose row
 * is gone is detached, and an entity whose collection or embedded object has changed gets
 * a new one. A thread that enters a lock again is not checked.
 * <p>
 * If the lock is lost, the method's thread is interrupted, its transaction is rolled
 * back, and the call ends with a {@link KvLockLostException}. <b>The annotation does not
 * fence.</b> A method that ignores the interruption can overlap with the next holder, and
 * a process that is paused just before its commit can still commit. If that must not
 * happen, use {@link KvLocks#acquire} and its fencing token. A separate transaction that
 * the method begins in its body follows its own rules, and by default commits on an
 * {@code InterruptedException}.
 * <p>
 * The lock is acquired after the advice of {@code @Async}, {@code @Retryable},
 * {@code @KvLeaderOnly} and method security, and before the advice of
 * {@code @Transactional} and {@code @Cacheable}. Another aspect runs before the lock if
 * it has an {@code @Order}, and within the lock otherwise. If transactions are ordered
 * before method security, the lock precedes both.
 * <p>
 * The annotation can also be used on methods of interfaces, and as a meta-annotation. The
 * method is called through a proxy, so a call from the same object takes no lock. The
 * application does not start if the method is private, static or final, if it is a
 * suspending function, or if it returns a future or a reactive type.
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface KvLocked {

	/**
	 * A SpEL expression for the name of the lock, with the conventions of the key of
	 * {@code @Cacheable}. It can refer to arguments ({@code #item}, {@code #p0},
	 * {@code #a0}), to beans ({@code @tenants}), and to the properties {@code method},
	 * {@code methodName}, {@code target}, {@code targetClass} and {@code args} of
	 * {@code #root}. A constant name needs single quotes, as in {@code "'prices'"}.
	 * <p>
	 * If the result is a collection or an array, as with
	 * {@code #order.lines.!['stock/' + item]}, the call takes each of those locks once,
	 * in sorted order. There can be up to 1,000 names. An empty collection takes no lock.
	 * <p>
	 * Placeholders are resolved. The application does not start if the expression is
	 * malformed or refers to an unknown argument. The call fails with an
	 * {@link IllegalArgumentException} before the method runs if a name is empty, or if a
	 * name or an operand of its concatenation is {@code null} or of an unsupported type.
	 * @return the expression; it can consist of simple values, such as strings, numbers,
	 * enums, UUIDs and dates, and of records of those
	 */
	String value();

	/**
	 * How long a call waits for all of its locks before it fails with a
	 * {@link KvLockTimeoutException}. Placeholders are resolved. The call can take one
	 * request timeout longer, since it then asks the server for the holder. Without a
	 * wait, an unavailable server causes the client's usual exception.
	 * @return a duration such as {@code 500ms} or {@code 2m}, not negative; {@code 0} for
	 * no wait
	 */
	String maxWait() default "30s";

}
