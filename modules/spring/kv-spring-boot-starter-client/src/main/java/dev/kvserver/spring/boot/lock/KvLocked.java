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
 * transaction has ended. A thread can enter a lock that it already holds through this
 * annotation or through {@link KvLocks#lock}.
 * <p>
 * <b>The lock comes first.</b> It cannot protect what was read before it, so a call that
 * needs a new lock fails at once with an {@code IllegalTransactionStateException} if
 * <ul>
 * <li>the thread is in a transaction, even if that is suspended;</li>
 * <li>an {@code EntityManager} that is bound to the thread, as by {@code open-in-view},
 * holds an entity, or is not Hibernate's; or</li>
 * <li>an argument is a JPA entity with an id, or has one in an array, a collection, a
 * page of Spring Data, a map or an {@code Optional}.</li>
 * </ul>
 * Annotate the method that begins the work, and pass ids to it, or use a
 * {@code KvRequestLock}. The transaction of a {@code @Transactional} test and the
 * entities in its {@code EntityManager} do not count, and neither does a
 * {@code TransactionTemplate} that joins it. No lock can see values that the caller has
 * copied out of the database earlier.
 * <p>
 * <b>After a commit or a rollback</b>, make a locked {@code @TransactionalEventListener}
 * {@code @Async}. A thread's tenant is not passed on to the listener's thread, so put it
 * into the event. On the transaction's own thread, a listener only gets a new lock for a
 * method with {@code REQUIRES_NEW} that has no entity as an argument. Such a call keeps
 * the connection of the ended transaction while it waits, and can thus fill the pool,
 * unless that is a Hibernate transaction that is not read-only and has no isolation
 * level. Spring only logs a listener's failure, so the application does not start if the
 * annotations of a locked listener show that it would be refused. Such a listener needs
 * an {@code @Async} that takes effect, or {@code REQUIRES_NEW} and JPA on the class path.
 * <p>
 * A lock never opens a connection, sends SQL or changes an entity. While the call waits,
 * Hibernate's idle connection returns to the pool. The transactions within the lock, and
 * the {@code EntityManager} of {@code open-in-view}, bypass the second-level cache. A
 * {@code StatelessSession} and a cacheable query with a cache mode of its own, such as
 * Hibernate's {@code @NamedQuery}, still read it.
 * <p>
 * If the lock is lost, the method's thread is interrupted, its transaction is rolled
 * back, and the call ends with a {@link KvLockLostException}. No other transaction of the
 * thread commits until then, unless it is read-only, so let the caller record such a
 * failure. <b>The annotation does not fence.</b> A method that ignores the interruption
 * can overlap with the next holder, and a process that is paused just before its commit
 * can still commit. If that must not happen, use {@link KvLocks#acquire} and its fencing
 * token.
 * <p>
 * The lock is acquired after the advice of {@code @Async}, {@code @Retryable},
 * {@code @KvLeaderOnly} and method security, and before the advice of
 * {@code @Transactional} and {@code @Cacheable}. Another aspect runs before the lock if
 * it has an {@code @Order}, and within the lock otherwise. If transactions are ordered
 * before method security, the lock precedes both.
 * <p>
 * The annotation can also be used on methods of interfaces, and as a meta-annotation. The
 * application does not start if the method is private, static or final, if it is a
 * suspending function, if it returns a future or a reactive type, or if it initializes or
 * destroys the bean.
 * <p>
 * The method is called through a proxy, so <b>a call from the same object takes no
 * lock</b>, and fails the start. The check cannot see a call from a nested class, a
 * static method or a Kotlin lambda, with Kotlin's default arguments, by reflection, or
 * from a method that also uses another object of the bean's type, and needs the class
 * file. It accepts a call from another locked method if both expressions have the same
 * text, or if the caller's list or projection has a name that begins like the other one,
 * up to the end of its first constant part.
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
	 * Free locks are taken together, up to 128 with one request and one lease.
	 * <p>
	 * Placeholders are resolved. The application does not start if the expression is
	 * malformed or refers to an unknown argument. The call fails with an
	 * {@link IllegalArgumentException} before the method runs if a name is empty, or if a
	 * name or an operand of its concatenation is {@code null}, an entity, or an object
	 * that inherits {@code Object.toString()}, or if an operand is a collection.
	 * <p>
	 * The expression is evaluated once for each call. Any other {@code Iterable} needs a
	 * projection, and a {@code Stream} or an {@code Iterator} is refused as a name.
	 * @return the expression, whose parts must have the same text in all instances
	 */
	String value();

	/**
	 * How long a call waits for all of its locks before it fails with a
	 * {@link KvLockTimeoutException}. Placeholders are resolved. The call can take one
	 * request timeout longer, since it then asks the server for the holder. Without a
	 * wait, an unavailable server causes the client's usual exception.
	 * @return a duration with a unit, such as {@code 500ms} or {@code 2m}, not negative;
	 * {@code 0} for no wait
	 */
	String maxWait() default "30s";

	/**
	 * Declares that the method does not depend on anything that its thread has read from
	 * a database before, for example because it only calls another system. The lock is
	 * then not refused within a transaction, or because of an entity.
	 * <p>
	 * <b>The caller takes on three risks.</b> Entities that were loaded earlier keep
	 * their old state, and a query returns those same objects. With
	 * {@code REPEATABLE READ}, which is MySQL's default, the caller's transaction keeps
	 * reading its old snapshot. An update that is based on either of them overwrites the
	 * previous holder's. And the caller's transaction holds its connection during the
	 * wait, so fewer threads than the pool has connections may wait within transactions.
	 * Otherwise, the holder may find no connection, and all of them stall.
	 * <p>
	 * The declaration applies to every caller. If only one of them is in a transaction,
	 * let that one take the lock with {@link KvLocks#allowingEarlierReads()} instead.
	 * <p>
	 * The lock is kept until the caller's transaction ends, unless the method suspends
	 * that transaction with {@code REQUIRES_NEW} or {@code NOT_SUPPORTED}, or it is the
	 * transaction of a test. If the caller is in transactions of several transaction
	 * managers, the call fails with an {@code IllegalTransactionStateException}.
	 * @return whether the thread may have read before the lock
	 * @see KvLocks#allowingEarlierReads()
	 */
	boolean allowEarlierReads() default false;

}
