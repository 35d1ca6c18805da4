package dev.kvserver.server.internal.support.metrics;

/**
 * The metrics of all parts of a server.
 *
 * @param store the store
 * @param log the log on the disk
 * @param proposals requests that go through the log
 * @param cluster messages and snapshots between members
 * @param apply applying committed requests
 * @param leases leases
 * @param watches watches
 * @param calls gRPC calls
 * @param health health checks
 * @param scrapes requests for the metrics
 */
public record ServerMetrics(StoreMetrics store, LogMetrics log, ProposalMetrics proposals, ClusterMetrics cluster,
		ApplyMetrics apply, LeaseMetrics leases, WatchMetrics watches, CallMetrics calls, HealthMetrics health,
		ScrapeMetrics scrapes) {

	/**
	 * Registers all metrics except for those that are read from the state of the server.
	 */
	public void register(MetricRegistry registry) {
		this.store.register(registry, this.watches);
		this.log.register(registry);
		this.proposals.register(registry, this.store);
		this.cluster.register(registry);
		this.apply.register(registry, this.store);
		this.leases.register(registry);
		this.watches.register(registry);
		UnusedFamilies.register(registry);
		register(registry, this.calls, this.health, this.scrapes);
	}

	/** Registers the metrics that forwarding instances have as well. */
	public static void register(MetricRegistry registry, CallMetrics calls, HealthMetrics health,
			ScrapeMetrics scrapes) {
		calls.register(registry);
		health.register(registry);
		scrapes.register(registry);
		ProcessMetrics.register(registry);
		JvmMetrics.register(registry);
	}

}
