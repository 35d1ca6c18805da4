package dev.kvserver.client;

import java.time.Duration;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;

/**
 * Limits the time between the attempts of a channel to reconnect. gRPC itself waits up to
 * two minutes.
 */
final class Reconnector implements AutoCloseable {

	private final ManagedChannel channel;

	private final SystemTimer timer = new SystemTimer();

	/** Guarded by this. */
	private final Backoff backoff;

	/** Whether the next attempt is scheduled. Guarded by this. */
	private boolean scheduled;

	Reconnector(ManagedChannel channel, Duration initial, Duration max) {
		this.channel = channel;
		this.backoff = new Backoff(initial, max, System.nanoTime());
	}

	void start() {
		ConnectivityState state = this.channel.getState(false);
		if (state == ConnectivityState.SHUTDOWN) {
			return;
		}
		if (state == ConnectivityState.TRANSIENT_FAILURE) {
			scheduleRetry();
		}
		this.channel.notifyWhenStateChanged(state, this::start);
	}

	private synchronized void scheduleRetry() {
		if (!this.scheduled) {
			this.scheduled = true;
			this.timer.schedule(this::reconnect, this.backoff.next());
		}
	}

	private void reconnect() {
		synchronized (this) {
			this.scheduled = false;
		}
		ConnectivityState state = this.channel.getState(false);
		if (state == ConnectivityState.READY) {
			synchronized (this) {
				this.backoff.reset();
			}
		}
		else if (state != ConnectivityState.SHUTDOWN) {
			this.channel.resetConnectBackoff();
			scheduleRetry();
		}
	}

	@Override
	public void close() {
		this.timer.close();
	}

}
