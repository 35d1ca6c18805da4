package dev.kvserver.server.internal.service.kv;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.inspectpb.BusyChild;
import dev.kvserver.proto.inspectpb.Latency;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.browse.FolderReader;

/**
 * Traffic estimates based on the samples taken by {@link TrafficSampler}. Immutable. The
 * methods iterate over several thousand samples, so do not call them on an event loop.
 */
public final class TrafficReport {

	private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long LATENCY_NANOS = 2 * SECOND_NANOS;

	private final List<TrafficSample> samples;

	private final long nowNanos;

	/**
	 * At least 1, so that the first request after sampling starts does not show as a high
	 * rate.
	 */
	private final double observedSeconds;

	TrafficReport(List<TrafficSample> samples, long nowNanos, long observedNanos) {
		this.samples = samples;
		this.nowNanos = nowNanos;
		this.observedSeconds = Math.max(1, (double) observedNanos / SECOND_NANOS);
	}

	/**
	 * Returns the latency in the last two seconds.
	 * @param write {@code true} for the write latency, {@code false} for the read latency
	 * @return the latency, {@code null} without a sample
	 */
	public @Nullable Latency latency(boolean write) {
		List<TrafficSample> sorted = this.samples.stream()
			.filter((sample) -> sample.write() == write && this.nowNanos - sample.timeNanos() <= LATENCY_NANOS)
			.sorted(Comparator.comparingLong(TrafficSample::durationNanos))
			.toList();
		return sorted.isEmpty() ? null
				: Latency.newBuilder().setMedianMicros(micros(sorted, 50)).setP99Micros(micros(sorted, 99)).build();
	}

	private static long micros(List<TrafficSample> sorted, int percentile) {
		long wanted = percentile * sorted.stream().mapToLong(TrafficSample::weight).sum();
		int index = 0;
		for (long seen = sorted.get(0).weight(); 100 * seen < wanted; seen += sorted.get(index).weight()) {
			index++;
		}
		return TimeUnit.NANOSECONDS.toMicros(sorted.get(index).durationNanos());
	}

	/**
	 * Returns the busiest keys and folders directly below a prefix, ranked by their
	 * number of operations. A range request is attributed to its start key.
	 * @param prefix the prefix, empty for all keys
	 * @param separator ends the name of a folder; empty for a list without folders
	 * @param max the maximum number of children
	 * @return the children, the busiest first
	 */
	public List<BusyChild> busy(ByteString prefix, ByteString separator, int max) {
		Map<ByteString, BusyChild.Builder> children = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
		byte[] separatorBytes = Bytes.of(separator);
		for (TrafficSample sample : this.samples) {
			TrafficSample.Operation operation = sample.operation();
			if (operation != null && operation.key().startsWith(prefix)) {
				KeyRange child = FolderReader.childOf(Bytes.of(operation.key()), prefix.size(), separatorBytes);
				add(children.computeIfAbsent(Bytes.wrap(child.start()),
						(key) -> BusyChild.newBuilder().setKey(key).setFolder(!child.isSingle())), sample, operation);
			}
		}
		return children.values()
			.stream()
			.map(BusyChild.Builder::build)
			.sorted(Comparator.comparingDouble((child) -> -child.getReadRate() - child.getWriteRate()))
			.limit(max)
			.toList();
	}

	private void add(BusyChild.Builder child, TrafficSample sample, TrafficSample.Operation operation) {
		double requestRate = sample.weight() / this.observedSeconds;
		if (operation.write()) {
			child.setWriteRate(child.getWriteRate() + requestRate * operation.count());
		}
		else {
			child.setReadRate(child.getReadRate() + requestRate * operation.count());
		}
		child.setByteRate(child.getByteRate() + requestRate * sample.bytes());
	}

}
