package dev.kvserver.statefulset;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The responses of all applications. A write stores its number in a key of its own and in
 * a shared key, which the reads return. The history is linearizable if the data has each
 * of these numbers at the revision of the response, and if revisions follow real time.
 * Two clusters cannot pass: the data of neither has the writes of the other. Thread-safe.
 */
final class History {

	private final AtomicLong numbers = new AtomicLong();

	/** Guarded by this, like the other lists. */
	private final List<Operation> operations = new ArrayList<>();

	private final List<String> failures = new ArrayList<>();

	private final List<Loss> losses = new ArrayList<>();

	long nextNumber() {
		return this.numbers.incrementAndGet();
	}

	synchronized void add(Operation operation) {
		this.operations.add(operation);
	}

	synchronized void fail(String reason) {
		this.failures.add(reason);
	}

	/** Returns the requests that have failed since the last call. */
	synchronized List<String> takeFailures() {
		List<String> taken = List.copyOf(this.failures);
		this.failures.clear();
		return taken;
	}

	/**
	 * Notes that the operator continues with the data of a revision. Called while there
	 * is no majority.
	 */
	synchronized void loseAfter(long revision) {
		this.losses.add(new Loss(revision, System.nanoTime()));
	}

	/** Returns the operations so far that the data has to explain. */
	synchronized List<Operation> operations() {
		return this.operations.stream()
			.filter((each) -> this.losses.stream()
				.noneMatch((loss) -> each.beginNanos < loss.nanos && each.revision > loss.revision))
			.toList();
	}

	/**
	 * Checks operations.
	 * @param operations those that had ended before the data was read
	 * @param data a line for each write in the data: its number, revision and version
	 */
	static void verify(List<Operation> operations, List<String> data) {
		// A read before the first write returns number 0 at revision 0.
		Map<Long, Long> revisions = new HashMap<>(Map.of(0L, 0L));
		for (String line : data) {
			String[] words = line.split(" ", 3);
			assertThat(words[2]).withFailMessage("Write %s was executed %s times", words[0], words[2]).isEqualTo("1");
			revisions.put(Long.parseLong(words[0]), Long.parseLong(words[1]));
		}
		for (Operation each : operations) {
			Long revision = revisions.get(each.number);
			if (revision == null || revision != each.revision) {
				throw new AssertionError(each + " is lost. In the data, it has revision " + revision);
			}
		}
		verifyOrder(operations);
	}

	private static void verifyOrder(List<Operation> operations) {
		List<Operation> byEnd = operations.stream().sorted(Comparator.comparingLong(Operation::endNanos)).toList();
		int ended = 0;
		Operation newest = null;
		for (Operation each : operations.stream().sorted(Comparator.comparingLong(Operation::beginNanos)).toList()) {
			for (; byEnd.get(ended).endNanos < each.beginNanos; ended++) {
				if (newest == null || byEnd.get(ended).revision > newest.revision) {
					newest = byEnd.get(ended);
				}
			}
			if (newest != null && each.revision < newest.revision + (each.write ? 1 : 0)) {
				throw new AssertionError(each + " has missed " + newest);
			}
		}
	}

	/**
	 * A request that has succeeded.
	 *
	 * @param pod the application
	 * @param write {@code false} for a read
	 * @param number that of the write, or of the one that was read
	 * @param revision the revision of that write
	 * @param beginNanos a time before the request
	 * @param endNanos a time after the response
	 */
	record Operation(String pod, boolean write, long number, long revision, long beginNanos, long endNanos) {
	}

	private record Loss(long revision, long nanos) {
	}

}
