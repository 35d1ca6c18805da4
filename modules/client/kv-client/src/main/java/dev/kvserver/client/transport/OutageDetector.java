package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvUnavailableException;

/**
 * Concludes from the outcomes of calls that waiting for external servers is useless. A
 * client cannot tell a slow election or a restart from an outage. So an outage is only
 * assumed when it has lasted for most of a request timeout, after which calls would fail
 * anyway. Thread-safe.
 */
final class OutageDetector {

	private static final Duration MIN_GRACE = Duration.ofSeconds(4);

	/** After so long without a refusal, the next one may belong to another election. */
	private static final Duration MAX_REFUSAL_GAP = Duration.ofSeconds(30);

	private final ManagedChannel channel;

	private final long graceNanos;

	/** Whether all responses since the first refusal were refusals. */
	private volatile boolean leaderless;

	/** Guarded by this. */
	private long firstRefusalNanos;

	/** Guarded by this. */
	private long lastRefusalNanos;

	/** The first call that has timed out since all connections failed. */
	private final AtomicReference<@Nullable Unreachable> unreachable = new AtomicReference<>();

	OutageDetector(ManagedChannel channel, Duration requestTimeout) {
		this.channel = channel;
		this.graceNanos = Math.max(MIN_GRACE.toNanos(), requestTimeout.toNanos() / 5 * 4);
	}

	/** Called for a response of a member that has a leader. */
	void served() {
		if (this.leaderless) {
			this.leaderless = false;
		}
	}

	/** Called for the error "no leader". Returns whether the majority counts as lost. */
	synchronized boolean refused(long nowNanos) {
		if (!this.leaderless || nowNanos - this.lastRefusalNanos > MAX_REFUSAL_GAP.toNanos()) {
			this.leaderless = true;
			this.firstRefusalNanos = nowNanos;
		}
		this.lastRefusalNanos = nowNanos;
		return nowNanos - this.firstRefusalNanos >= this.graceNanos;
	}

	/** Called when a call has reached its deadline. */
	void timedOut(long startNanos, Status status) {
		if (isDisconnected() && this.unreachable.compareAndSet(null, new Unreachable(startNanos, status))) {
			this.channel.notifyWhenStateChanged(ConnectivityState.TRANSIENT_FAILURE, () -> this.unreachable.set(null));
		}
	}

	/** Returns the failure of a new call, or {@code null} if it should be sent. */
	@Nullable KvUnavailableException unreachable(long nowNanos) {
		Unreachable first = this.unreachable.get();
		return (first != null && nowNanos - first.startNanos >= this.graceNanos && isDisconnected())
				? new KvUnavailableException(
						"No server can be reached. An earlier call has failed with: " + first.status.getDescription(),
						null)
				: null;
	}

	private boolean isDisconnected() {
		return this.channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE;
	}

	private record Unreachable(long startNanos, Status status) {
	}

}
