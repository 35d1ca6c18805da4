package dev.kvserver.client.internal.lease;

import java.time.Duration;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The reentrant locks that a call or a transaction has entered, and that it leaves
 * together. No {@link LockScope} applies to them. Only their thread uses this object.
 */
public interface LockEntries {

	/**
	 * Enters a lock if the thread holds it, and returns whether it does.
	 * @throws java.util.ConcurrentModificationException if the thread has lost the lock,
	 * and has not left it yet
	 */
	boolean reenter(String name);

	/**
	 * Acquires and enters locks that the thread does not hold. Blocks.
	 * @param names distinct names. The thread only waits for a lock when it has all the
	 * earlier ones and none of the later ones, so calls that sort them cannot deadlock
	 * @param maxWait how long to wait for all of them; 0 for no wait
	 * @return the name of the lock that was not free in time, if any. After that or an
	 * exception, the earlier locks must still be left
	 */
	@Nullable String acquire(List<String> names, Duration maxWait) throws InterruptedException;

	/** Returns the ownerships, in the order in which their locks were entered. */
	List<OwnedKey> ownerships();

	/** Enters the same locks once more, even if they are lost. */
	LockEntries enterAgain();

	/** Returns the name of a lock that is lost, if any. The caller reports that loss. */
	@Nullable String lost();

	/**
	 * Leaves the locks, and releases those that have no other entry. Blocks.
	 * @return the name of a lock that was to be released, but was lost, if any
	 */
	@Nullable String leave();

}
