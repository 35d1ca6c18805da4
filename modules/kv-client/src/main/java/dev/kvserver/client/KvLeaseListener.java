package dev.kvserver.client;

/** Notified when a lease is lost. */
@FunctionalInterface
public interface KvLeaseListener {

	/**
	 * Called when the lease does not exist any more, or could not be renewed in time. In
	 * the latter case, it is called a tenth of the time to live before the lease can
	 * expire on the server, so that the work it protects can be stopped. Called once, on
	 * a thread of the client's listeners, and may block. Not called for a closed lease.
	 * @param lease the lease
	 */
	void onLost(KvLease lease);

}
