package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvUnavailableException;

/**
 * Tracks the outcomes of calls to detect when the external servers are down, so that
 * further calls can fail fast. A client cannot tell a slow election or a restart from an
 * outage. An outage is therefore assumed only after the problem has lasted for most of
 * the request timeout. Calls that wait much longer would fail anyway. Thread-safe.
 */
final class OutageDetector {

	private static final Duration MIN_GRACE = Duration.ofSeconds(4);

	/**
	 * If two "no leader" errors are further apart than this, they may belong to different
	 * elections.
	 */
	private static final Duration MAX_REFUSAL_GAP = Duration.ofSeconds(30);

	private final ManagedChannel channel;

	private final long graceNanos;

	/**
	 * Whether a "no leader" error has been received, and no other kind of response has
	 * arrived since.
	 */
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

	/** Called when a response arrives from a member that has a leader. */
	void served() {
		if (this.leaderless) {
			this.leaderless = false;
		}
	}

	/**
	 * Called when a "no leader" error arrives. Returns whether these errors have lasted
	 * long enough to assume that the cluster has lost its majority.
	 */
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

	/**
	 * Returns the exception with which a new call fails fast, or {@code null} if the call
	 * should be sent.
	 */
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
