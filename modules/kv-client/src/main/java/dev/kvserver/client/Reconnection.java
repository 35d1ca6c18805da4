package dev.kvserver.client;

import java.time.Duration;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;

/**
 * Limits the time between the attempts of a channel to reconnect. gRPC itself waits up to
 * two minutes.
 */
final class Reconnection implements AutoCloseable {

	private final ManagedChannel channel;

	private final SystemTimer timer = new SystemTimer();

	/** Guarded by this. */
	private final Backoff backoff;

	/** Whether the next attempt is scheduled. Guarded by this. */
	private boolean trying;

	Reconnection(ManagedChannel channel, Duration first, Duration longest) {
		this.channel = channel;
		this.backoff = new Backoff(first, longest, System.nanoTime());
	}

	void start() {
		ConnectivityState state = this.channel.getState(false);
		if (state == ConnectivityState.SHUTDOWN) {
			return;
		}
		if (state == ConnectivityState.TRANSIENT_FAILURE) {
			tryLater();
		}
		this.channel.notifyWhenStateChanged(state, this::start);
	}

	private synchronized void tryLater() {
		if (!this.trying) {
			this.trying = true;
			this.timer.schedule(this::tryNow, this.backoff.next());
		}
	}

	private void tryNow() {
		synchronized (this) {
			this.trying = false;
		}
		ConnectivityState state = this.channel.getState(false);
		if (state == ConnectivityState.READY) {
			synchronized (this) {
				this.backoff.reset();
			}
		}
		else if (state != ConnectivityState.SHUTDOWN) {
			this.channel.resetConnectBackoff();
			tryLater();
		}
	}

	@Override
	public void close() {
		this.timer.close();
	}

}
