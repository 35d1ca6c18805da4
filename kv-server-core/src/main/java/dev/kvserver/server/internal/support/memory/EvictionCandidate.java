package dev.kvserver.server.internal.support.memory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * A snapshot of a connection or a stream that may be evicted.
 * <p>
 * Evicting the largest candidate would hit the wrong client: in a flood of ten thousand
 * small connections, an ordinary client uses more memory than any one of them. So victims
 * come from the size class that uses most of the memory. The older half of that class is
 * spared, so that a flood does not displace established clients. Of the rest, the longest
 * idle are evicted first, so that new clients are still served during a flood.
 *
 * @param account its account
 * @param bytes the memory that its eviction releases
 * @param number a sequence number, higher for younger candidates
 * @param activeNanos when it has last sent or received data
 */
record EvictionCandidate(MemoryAccount account, long bytes, long number, long activeNanos) {

	/**
	 * Returns the candidates to evict, in order. The result is only empty if there are no
	 * candidates.
	 */
	static List<EvictionCandidate> choose(Collection<EvictionCandidate> candidates) {
		List<EvictionCandidate> large = large(candidates, EvictionCandidate::bytes);
		large.sort(Comparator.comparingLong(EvictionCandidate::number).reversed());
		List<EvictionCandidate> young = large.subList(0, (large.size() + 1) / 2);
		young.sort(
				Comparator.comparingLong(EvictionCandidate::activeNanos).thenComparingLong(EvictionCandidate::number));
		return young.subList(0, (young.size() + 1) / 2);
	}

	/**
	 * Returns the largest elements that together use half of the memory, plus all
	 * elements that are at least half as large as the smallest of these.
	 */
	static <T> List<T> large(Collection<T> all, ToLongFunction<T> bytes) {
		List<T> sorted = new ArrayList<>(all);
		sorted.sort(Comparator.comparingLong(bytes).reversed());
		long rest = sorted.stream().mapToLong(bytes).sum() / 2;
		long typical = 0;
		for (int i = 0; i < sorted.size() && rest > 0; i++) {
			typical = bytes.applyAsLong(sorted.get(i));
			rest -= typical;
		}
		long least = typical / 2;
		sorted.removeIf((each) -> bytes.applyAsLong(each) < least);
		return sorted;
	}

}
