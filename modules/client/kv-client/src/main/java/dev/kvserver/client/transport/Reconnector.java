package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;

import dev.kvserver.client.internal.call.Backoff;

/**
 * Limits the time between a channel's attempts to reconnect, since gRPC itself waits up
 * to two minutes. The reconnector stops when the channel is shut down.
 */
final class Reconnector {

	private final ManagedChannel channel;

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
			CompletableFuture.delayedExecutor(this.backoff.next().toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
				.execute(this::reconnect);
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

}
