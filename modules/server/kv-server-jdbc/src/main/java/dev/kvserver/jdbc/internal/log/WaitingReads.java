package dev.kvserver.jdbc.internal.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.support.metrics.Counter;
import dev.kvserver.server.internal.support.metrics.FailureLog;

/**
 * The linearizable reads that wait for the log. One query serves all reads that were
 * added before it was sent. Their number is limited by the number of open calls.
 * Thread-safe.
 */
final class WaitingReads {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(WaitingReads.class));

	/** The oldest first. Guarded by this, like the other fields. */
	private final Deque<WaitingRead> waiting = new ArrayDeque<>();

	private long added;

	private boolean closed;

	void add(ReadBarrier.Reader reader, long nowNanos) {
		synchronized (this) {
			if (!this.closed) {
				this.waiting.add(new WaitingRead(reader, ++this.added, nowNanos));
				return;
			}
		}
		reader.failed(EtcdError.STOPPED.exception());
	}

	synchronized boolean isEmpty() {
		return this.waiting.isEmpty();
	}

	/** Returns a number that stands for the reads that were added so far. */
	synchronized long mark() {
		return this.added;
	}

	/** Runs the reads up to a mark. */
	void release(long mark) {
		complete((read) -> read.number() <= mark, ReadBarrier.Reader::ready);
	}

	/** Takes out all reads, and passes them on as one. Does nothing if there are none. */
	void handOver(Consumer<ReadBarrier.Reader> next) {
		List<ReadBarrier.Reader> readers = new ArrayList<>();
		complete((read) -> true, readers::add);
		if (!readers.isEmpty()) {
			next.accept(ReadBarrier.Reader.of(() -> releaseAll(readers), (failure) -> failAll(readers, failure)));
		}
	}

	private static void releaseAll(List<ReadBarrier.Reader> readers) {
		readers.forEach((each) -> tell(each, ReadBarrier.Reader::ready));
	}

	private static void failAll(List<ReadBarrier.Reader> readers, Throwable failure) {
		for (ReadBarrier.Reader each : readers) {
			tell(each, (reader) -> reader.failed(failure));
		}
	}

	/** Fails the reads that were added before a time. */
	void expire(long beforeNanos, Counter failures) {
		complete((read) -> read.sinceNanos() - beforeNanos < 0, (reader) -> {
			failures.increment();
			reader.failed(EtcdError.TIMEOUT.exception());
		});
	}

	/** Fails all waiting and later reads. */
	void close() {
		synchronized (this) {
			this.closed = true;
		}
		complete((read) -> true, (reader) -> reader.failed(EtcdError.STOPPED.exception()));
	}

	private void complete(Predicate<WaitingRead> due, Consumer<ReadBarrier.Reader> outcome) {
		for (WaitingRead read = poll(due); read != null; read = poll(due)) {
			tell(read.reader(), outcome);
		}
	}

	private static void tell(ReadBarrier.Reader reader, Consumer<ReadBarrier.Reader> outcome) {
		try {
			outcome.accept(reader);
		}
		catch (RuntimeException ex) {
			FAILURES.report("A read that has waited for the database has failed", ex);
		}
	}

	private synchronized @Nullable WaitingRead poll(Predicate<WaitingRead> due) {
		WaitingRead first = this.waiting.peek();
		return (first != null && due.test(first)) ? this.waiting.remove() : null;
	}

	private record WaitingRead(ReadBarrier.Reader reader, long number, long sinceNanos) {
	}

}
