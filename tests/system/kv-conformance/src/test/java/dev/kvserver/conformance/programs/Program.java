package dev.kvserver.conformance.programs;

/**
 * A program at work on the store. One of its parts holds a lease, such as the primary of
 * a pair. All methods block, and are called by one thread.
 */
interface Program extends AutoCloseable {

	void start();

	/** Writes one more value, and reads all that were written. */
	void verifyService();

	/** Checks that the first holder has had its lease without a break. */
	void verifyLeaseWasKept();

	/** Waits until the program reacts to an outage of the store. */
	void awaitOutage();

	/** Waits until there is a holder again after an outage. */
	void awaitRecovery();

	/** Ends the holder without letting it revoke its lease. */
	void killHolder();

	/** Waits until the program has reacted to the expiry of that lease. */
	void awaitExpiry();

	/** Returns its logs, to explain a failure. */
	String output();

	@Override
	void close();

}
