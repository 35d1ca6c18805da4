package dev.kvserver.server.internal.support.metrics;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;

import com.google.common.collect.ObjectArrays;
import dev.kvserver.server.internal.shared.report.MetricType;
import org.jspecify.annotations.Nullable;

/**
 * Metrics of gRPC calls, as etcd has them. Thread-safe.
 */
public final class CallMetrics {

	/**
	 * The maximum number of versions that are counted separately, including the entries
	 * for "unknown" and "other".
	 */
	private static final int MAX_VERSIONS = 64;

	/** Longer versions are counted as "other", since every scrape includes them. */
	private static final int MAX_VERSION_BYTES = 64;

	private static final byte[] UNKNOWN = "unknown".getBytes(StandardCharsets.US_ASCII);

	private static final byte[] OTHER = "other".getBytes(StandardCharsets.US_ASCII);

	private static final String HANDLING = "grpc_server_handling_seconds";

	private final boolean timed;

	private final ValueFeed values = new ValueFeed();

	/** By full name. */
	private final Map<String, MethodMetrics> methods = new ConcurrentSkipListMap<>();

	private final Counter receivedBytes = new Counter();

	private final Counter sentBytes = new Counter();

	/**
	 * Searched linearly for each call, which is fast since there are few versions. The
	 * first two entries always exist.
	 */
	private volatile ClientVersion[] versions = { new ClientVersion(UNKNOWN), new ClientVersion(OTHER) };

	/**
	 * Creates the metrics.
	 * @param timed whether to measure the duration of calls
	 */
	public CallMetrics(boolean timed) {
		this.timed = timed;
	}

	/**
	 * Returns the metrics of a method, which are created by the first call.
	 * @param service the full name of its service
	 * @param method its name
	 * @param type {@code unary}, {@code client_stream}, {@code server_stream} or
	 * {@code bidi_stream}
	 * @param always whether it is reported before its first call
	 * @return the metrics
	 */
	public MethodMetrics method(String service, String method, String type, boolean always) {
		return this.methods.computeIfAbsent(service + '/' + method, (name) -> {
			MethodMetrics created = new MethodMetrics(service, method, type, always, this.timed);
			created.feedHandling(this.values, HANDLING);
			return created;
		});
	}

	/**
	 * Counts bytes of a client's message.
	 * @param bytes the size without gRPC's framing
	 */
	public void received(long bytes) {
		this.receivedBytes.add(bytes);
	}

	/**
	 * Counts bytes of a message for a client.
	 * @param bytes the size without gRPC's framing
	 */
	public void sent(long bytes) {
		this.sentBytes.add(bytes);
	}

	/** The counters of clients that do not send a version. */
	public ClientVersion unknownVersion() {
		return this.versions[0];
	}

	/**
	 * The counters of a client's version.
	 * @param version the value that the client sends
	 * @return the counters; all versions beyond the limit share the same counters
	 */
	public ClientVersion version(byte[] version) {
		ClientVersion known = find(version);
		return (known != null) ? known : add(version);
	}

	private @Nullable ClientVersion find(byte[] version) {
		ClientVersion[] known = this.versions;
		for (ClientVersion each : known) {
			if (Arrays.equals(each.version, version)) {
				return each;
			}
		}
		return (known.length >= MAX_VERSIONS || version.length > MAX_VERSION_BYTES) ? known[1] : null;
	}

	private synchronized ClientVersion add(byte[] version) {
		ClientVersion known = find(version);
		if (known != null) {
			return known;
		}
		ClientVersion added = new ClientVersion(version.clone());
		this.versions = ObjectArrays.concat(this.versions, added);
		return added;
	}

	void register(MetricRegistry registry) {
		registry.add("etcd_server_client_requests_total", MetricType.COUNTER,
				"The total number of client requests per client version.", (sink) -> {
					for (ClientVersion version : this.versions) {
						version.addTo(sink);
					}
				});
		registry.counter("etcd_network_client_grpc_received_bytes_total",
				"The total number of bytes received from grpc clients.", this.receivedBytes);
		registry.counter("etcd_network_client_grpc_sent_bytes_total", "The total number of bytes sent to grpc clients.",
				this.sentBytes);
		add(registry, "grpc_server_started_total", "Total number of RPCs started on the server.",
				MethodMetrics::addStarted);
		add(registry, "grpc_server_handled_total",
				"Total number of RPCs completed on the server, regardless of success or failure.",
				MethodMetrics::addHandled);
		add(registry, "grpc_server_msg_received_total", "Total number of RPC stream messages received on the server.",
				MethodMetrics::addReceived);
		add(registry, "grpc_server_msg_sent_total", "Total number of gRPC stream messages sent by the server.",
				MethodMetrics::addSent);
		registry.add("etcd_network_server_stream_failures_total", MetricType.COUNTER,
				"The total number of stream failures from the local server.", (sink) -> {
					addFailures(sink, "etcdserverpb.Watch/Watch", "watch");
					addFailures(sink, "etcdserverpb.Lease/LeaseKeepAlive", "lease-keepalive");
				});
		if (this.timed) {
			registry.include(this.values);
			registry.add(HANDLING, MetricType.HISTOGRAM,
					"Histogram of response latency (seconds) of gRPC that had been application-level handled by "
							+ "the server.",
					(sink) -> this.methods.values().forEach((method) -> method.addHandling(sink)));
		}
	}

	private void add(MetricRegistry registry, String name, String help, BiConsumer<MethodMetrics, SampleSink> source) {
		registry.add(name, MetricType.COUNTER, help,
				(sink) -> this.methods.values().forEach((method) -> source.accept(method, sink)));
	}

	private void addFailures(SampleSink sink, String fullName, String api) {
		MethodMetrics method = this.methods.get(fullName);
		if (method != null && method.receiveFailures() > 0) {
			sink.add(method.receiveFailures(), "API", api, "Type", "receive");
		}
	}

	/** The number of calls of clients with one version. */
	public static final class ClientVersion {

		private final byte[] version;

		private final Counter unary = new Counter();

		private final Counter streams = new Counter();

		private ClientVersion(byte[] version) {
			this.version = version;
		}

		/**
		 * Counts a call.
		 * @param isUnary whether it has one request and one response
		 */
		public void called(boolean isUnary) {
			(isUnary ? this.unary : this.streams).increment();
		}

		private void addTo(SampleSink sink) {
			// Different bytes must not become equal labels.
			String name = new String(this.version, StandardCharsets.ISO_8859_1);
			sink.addIfCounted(this.streams.value(), "client_api_version", name, "type", "stream");
			sink.addIfCounted(this.unary.value(), "client_api_version", name, "type", "unary");
		}

	}

}
