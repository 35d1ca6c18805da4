package dev.kvserver.server.internal.support.metrics;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Metrics of leases.
 */
public final class LeaseMetrics {

	private final Counter granted = new Counter();

	/** Renewals. */
	private final Counter renewed = new Counter();

	/** Revoked leases, including expired leases. */
	private final Counter revoked = new Counter();

	/** Leases that expired. */
	private final Counter expired = new Counter();

	/** The times to live of granted leases, in seconds. */
	private final Histogram ttls = Histogram.ofNumbers(1, 24);

	/**
	 * For how long the oldest expired lease has waited for its revocation, 0 for none.
	 */
	private final AtomicLong overdueNanos = new AtomicLong();

	public Counter granted() {
		return this.granted;
	}

	public Counter renewed() {
		return this.renewed;
	}

	public Counter revoked() {
		return this.revoked;
	}

	public Counter expired() {
		return this.expired;
	}

	public Histogram ttls() {
		return this.ttls;
	}

	public AtomicLong overdueNanos() {
		return this.overdueNanos;
	}

	void register(MetricRegistry registry) {
		registry.counter("etcd_debugging_lease_granted_total", "The total number of granted leases.", this.granted);
		registry.counter("etcd_debugging_lease_renewed_total", "The number of renewed leases seen by the leader.",
				this.renewed);
		registry.counter("etcd_debugging_lease_revoked_total", "The total number of revoked leases.", this.revoked);
		registry.counter("etcd_debugging_server_lease_expired_total", "The total number of expired leases.",
				this.expired);
		registry.histogram("etcd_debugging_lease_ttl_total", "Bucketed histogram of lease TTLs.", this.ttls);
	}

}
