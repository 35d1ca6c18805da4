package dev.kvserver.server.internal.support.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

import dev.kvserver.server.internal.shared.report.MetricType;

import static dev.kvserver.server.internal.shared.report.MetricType.COUNTER;
import static dev.kvserver.server.internal.shared.report.MetricType.GAUGE;
import static dev.kvserver.server.internal.shared.report.MetricType.HISTOGRAM;

/**
 * Metrics of the messages and snapshots between members. Without other members, they have
 * no samples or are 0. Thread-safe.
 */
public final class ClusterMetrics {

	private static final String NETWORK = "etcd_network_";

	private final long memberId;

	private final String self;

	private final Map<Long, Peer> peers = new ConcurrentSkipListMap<>(Long::compareUnsigned);

	private final ValueFeed values = new ValueFeed();

	private final Counter lateHeartbeats = new Counter();

	private final Counter slowReads = new Counter();

	private final Counter failedReads = new Counter();

	private final Histogram marks = DurationHistograms.ofDisk();

	private final Histogram fileSyncs = DurationHistograms.ofDisk();

	private final Histogram downloads = Histogram.ofSeconds(.1, 10);

	public ClusterMetrics(long memberId) {
		this.memberId = memberId;
		this.self = Long.toHexString(memberId);
	}

	/**
	 * Returns the metrics of another member.
	 * @param memberId the id of the member
	 * @return its metrics, which are created at the first call
	 */
	public Peer peer(long memberId) {
		// A member connects to its own address to detect duplicates. Do not count that.
		return (memberId == this.memberId) ? new Peer() : this.peers.computeIfAbsent(memberId, this::createPeer);
	}

	private Peer createPeer(long id) {
		Peer peer = new Peer();
		String label = Long.toHexString(id);
		this.values.add(peer.sentBytes, NETWORK + "peer_sent_bytes_total", "To", label);
		this.values.add(peer.receivedBytes, NETWORK + "peer_received_bytes_total", "From", label);
		this.values.add(peer.roundTrips, NETWORK + "peer_round_trip_time_seconds", "To", label);
		this.values.add(peer.sent.durations, NETWORK + "snapshot_send_total_duration_seconds", "To", label);
		this.values.add(peer.received.durations, NETWORK + "snapshot_receive_total_duration_seconds", "From", label);
		return peer;
	}

	/** The number of heartbeats that the leader has sent too late. */
	public Counter lateHeartbeats() {
		return this.lateHeartbeats;
	}

	/** The number of requests for the committed index that had no response in time. */
	public Counter slowReads() {
		return this.slowReads;
	}

	/** The number of failed read index requests, for example after a leader change. */
	public Counter failedReads() {
		return this.failedReads;
	}

	/**
	 * The time to persist the snapshot mark, which records that the log is no longer
	 * needed up to an entry.
	 */
	public Histogram marks() {
		return this.marks;
	}

	/** The time to sync each file of a received snapshot. */
	public Histogram fileSyncs() {
		return this.fileSyncs;
	}

	/** The time to receive and store a whole snapshot. */
	public Histogram downloads() {
		return this.downloads;
	}

	void register(MetricRegistry registry) {
		registry.counter("etcd_server_heartbeat_send_failures_total",
				"The total number of leader heartbeat send failures (likely overloaded from slow disk).",
				this.lateHeartbeats);
		registry.counter("etcd_server_slow_read_indexes_total",
				"The total number of pending read indexes not in sync with leader's or timed out read index requests.",
				this.slowReads);
		registry.include(this.values);
		connections(registry);
		messages(registry);
		transfers(registry, "send", "sends", "To", Peer::sent);
		transfers(registry, "receive", "receives", "From", Peer::received);
		registry.histogram("etcd_snap_fsync_duration_seconds", "The latency distributions of fsync called by snap.",
				this.marks);
		registry.histogram("etcd_debugging_snap_save_total_duration_seconds",
				"The total latency distributions of save called by snapshot.", this.marks);
		registry.histogram("etcd_snap_db_fsync_duration_seconds", "The latency distributions of fsyncing .snap.db file",
				this.fileSyncs);
		registry.histogram("etcd_snap_db_save_total_duration_seconds",
				"The total latency distributions of v3 snapshot save", this.downloads);
	}

	private void connections(MetricRegistry registry) {
		registry.add(NETWORK + "active_peers", GAUGE, "The current number of active peer connections.",
				(sink) -> this.peers.forEach((id, peer) -> {
					if (peer.connected.value() > 0) {
						sink.add(peer.connected.value() - peer.disconnected.value(), "Local", this.self, "Remote",
								Long.toHexString(id));
					}
				}));
		registry.add(NETWORK + "disconnected_peers_total", COUNTER, "The total number of disconnected peers.",
				(sink) -> this.peers.forEach((id, peer) -> sink.addIfCounted(peer.disconnected.value(), "Local",
						this.self, "Remote", Long.toHexString(id))));
	}

	private void messages(MetricRegistry registry) {
		String prefix = NETWORK + "peer_";
		count(registry, prefix + "sent_bytes_total", "The total number of bytes sent to peers.", "To", Peer::sentBytes);
		count(registry, prefix + "sent_failures_total", "The total number of send failures from peers.", "To",
				Peer::sendFailures);
		count(registry, prefix + "received_bytes_total", "The total number of bytes received from peers.", "From",
				Peer::receivedBytes);
		count(registry, prefix + "received_failures_total", "The total number of receive failures from peers.", "From",
				Peer::receiveFailures);
		measure(registry, prefix + "round_trip_time_seconds", "Round-Trip-Time histogram between peers", "To",
				Peer::roundTrips);
	}

	private void transfers(MetricRegistry registry, String verb, String noun, String label,
			Function<Peer, Transfers> transfers) {
		String prefix = NETWORK + "snapshot_" + verb;
		registry.add(prefix + "_inflights_total", GAUGE, "Total number of inflight snapshot " + noun,
				(sink) -> this.peers.forEach((id, peer) -> {
					Transfers of = transfers.apply(peer);
					if (of.begun.value() > 0) {
						sink.add(of.begun.value() - of.succeeded.value() - of.failed.value(), label,
								Long.toHexString(id));
					}
				}));
		count(registry, prefix + "_success", "Total number of successful snapshot " + noun, label,
				(peer) -> transfers.apply(peer).succeeded);
		count(registry, prefix + "_failures", "Total number of snapshot " + verb + " failures", label,
				(peer) -> transfers.apply(peer).failed);
		measure(registry, prefix + "_total_duration_seconds", "Total latency distributions of v3 snapshot " + noun,
				label, (peer) -> transfers.apply(peer).durations);
	}

	/** As in etcd, there is no sample before the first event. */
	private void count(MetricRegistry registry, String name, String help, String label,
			Function<Peer, Counter> counter) {
		registry.add(name, MetricType.COUNTER, help, (sink) -> this.peers
			.forEach((id, peer) -> sink.addIfCounted(counter.apply(peer).value(), label, Long.toHexString(id))));
	}

	private void measure(MetricRegistry registry, String name, String help, String label,
			Function<Peer, Histogram> histogram) {
		registry.add(name, HISTOGRAM, help, (sink) -> this.peers
			.forEach((id, peer) -> sink.addIfObserved(histogram.apply(peer), label, Long.toHexString(id))));
	}

	/**
	 * Metrics of another member.
	 *
	 * @param connected the number of connections from this member that were established
	 * @param disconnected the number of these connections that were closed
	 * @param sentBytes the size of all messages to the member
	 * @param sendFailures the number of messages that were not sent or had no response
	 * @param receivedBytes the size of all messages from the member
	 * @param receiveFailures the number of connections from the member that have failed
	 * @param roundTrips the round-trip time of small messages
	 * @param sent snapshots sent to the member
	 * @param received snapshots received from the member
	 */
	public record Peer(Counter connected, Counter disconnected, Counter sentBytes, Counter sendFailures,
			Counter receivedBytes, Counter receiveFailures, Histogram roundTrips, Transfers sent, Transfers received) {

		Peer() {
			this(new Counter(), new Counter(), new Counter(), new Counter(), new Counter(), new Counter(),
					Histogram.ofSeconds(.0001, 16), new Transfers(), new Transfers());
		}

	}

	/** Metrics of the snapshots in one direction. */
	public static final class Transfers {

		private final Counter begun = new Counter();

		private final Counter succeeded = new Counter();

		private final Counter failed = new Counter();

		private final Histogram durations = Histogram.ofSeconds(.1, 10);

		/**
		 * Counts a transfer that begins.
		 * @return the argument for {@link #end}
		 */
		public long begin() {
			this.begun.increment();
			return Histogram.begin();
		}

		/**
		 * Counts a transfer that has ended.
		 * @param begin the result of {@link #begin()}
		 * @param successful whether it was complete
		 */
		public void end(long begin, boolean successful) {
			if (successful) {
				this.durations.end(begin);
				this.succeeded.increment();
			}
			else {
				this.failed.increment();
			}
		}

	}

}
