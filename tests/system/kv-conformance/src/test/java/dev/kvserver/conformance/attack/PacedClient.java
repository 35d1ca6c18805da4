package dev.kvserver.conformance.attack;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;

/**
 * Sends calls on a schedule, without waiting for responses. The time of a call begins
 * when it is due, so a stall counts for each call that it delays.
 */
final class PacedClient implements AutoCloseable {

	/** A failed call ranks as slower than all others. */
	private static final long FAILED = Long.MAX_VALUE;

	private final List<Connection> connections = new ArrayList<>();

	/**
	 * Opens a connection for each processor, so that one of them shares its event loop
	 * with the attacker.
	 */
	PacedClient(int port, Call first) {
		for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
			Connection connection = new Connection(port);
			this.connections.add(connection);
			connection.run(first);
		}
	}

	/**
	 * Repeats a call on the connections in turn. The first one is due after an interval.
	 */
	CompletableFuture<Latencies> send(Call call, int count, Duration interval) {
		List<CompletableFuture<Long>> times = new ArrayList<>();
		long beginNanos = System.nanoTime();
		for (int i = 1; i <= count; i++) {
			times.add(sendAt(beginNanos + i * interval.toNanos(), call,
					this.connections.get(i % this.connections.size())));
		}
		return CompletableFuture.allOf(times.toArray(CompletableFuture<?>[]::new))
			.thenApply((done) -> new Latencies(times.stream().map(CompletableFuture::join).sorted().toList()));
	}

	private CompletableFuture<Long> sendAt(long dueNanos, Call call, Connection connection) {
		CompletableFuture<Call> due = new CompletableFuture<>();
		return due.completeOnTimeout(call, dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
			.thenCompose(connection::start)
			.thenApply((outcome) -> outcome.isOk() ? System.nanoTime() - dueNanos : FAILED);
	}

	@Override
	public void close() {
		this.connections.forEach(Connection::close);
	}

	/**
	 * The times of calls.
	 *
	 * @param nanos in ascending order
	 */
	record Latencies(List<Long> nanos) {

		/** The 99th percentile in milliseconds, and the number of failures, if any. */
		String p99() {
			long p99 = this.nanos.get(this.nanos.size() * 99 / 100);
			long failed = this.nanos.stream().filter((time) -> time == FAILED).count();
			if (p99 == FAILED) {
				return failed + " failed";
			}
			String millis = String.format(Locale.ROOT, (p99 < 9_950_000) ? "%.1f" : "%,.0f", p99 / 1e6);
			return (failed > 0) ? millis + " (" + failed + " failed)" : millis;
		}

	}

}
