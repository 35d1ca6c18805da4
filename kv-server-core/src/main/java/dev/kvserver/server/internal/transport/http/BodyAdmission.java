package dev.kvserver.server.internal.transport.http;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.RequestMemory;

/**
 * Makes a large body wait for a memory reservation, so that concurrent large bodies do
 * not evict each other. The reservation ends with the response, or after a second without
 * progress, so that stalled senders and calls that wait for a lock do not keep it. That
 * is safe, since the {@link MemoryAccount} counts the body in any case.
 * <p>
 * A complete body that {@linkplain HttpRoute#onlyAwaitsServer() only awaits the server}
 * keeps its reservation, however slow the disk is. Further bodies could not be served
 * either, and would only pile up until their clients are evicted. Confined to the
 * connection's event loop.
 */
final class BodyAdmission {

	/**
	 * After this wait, the body is read without a reservation if stalled or slow clients
	 * have caused half of the wait. Behind healthy clients, it waits for its turn.
	 */
	private static final int MAX_WAIT_SECONDS = 20;

	/** A client that sends fewer bytes per second counts as stalled. */
	private static final int MIN_PROGRESS_BYTES = 64 << 10;

	/** A client that needs this long for a body counts as slow. */
	private static final int SLOW_SECONDS = 5;

	private final ScheduledExecutorService loop;

	private final MemoryAccount account;

	private final RequestMemory reservation;

	/** Called when the wait is over; {@code null} unless the body waits. */
	private @Nullable Runnable onAdmitted;

	private @Nullable Future<?> timer;

	/** The bytes received since the last check. */
	private long progressBytes;

	private boolean keptUntilResponse;

	BodyAdmission(ScheduledExecutorService loop, MemoryAccount account, long bytes) {
		this.loop = loop;
		this.account = account;
		this.reservation = new RequestMemory(account.bodyBudget(), bytes);
	}

	/** Reserves the memory. The callback is only used if the body has to wait. */
	void begin(Runnable later) {
		if (this.reservation.reserve(() -> this.account.afterSubmitted(this::admit))) {
			checkLater(1);
			return;
		}
		this.onAdmitted = later;
		long lostBefore = this.reservation.budget().lostSeconds();
		schedule(() -> checkWait(lostBefore), MAX_WAIT_SECONDS);
	}

	private void checkWait(long lostBefore) {
		if (this.reservation.budget().lostSeconds() - lostBefore >= MAX_WAIT_SECONDS / 2) {
			this.reservation.release();
			admit();
		}
		else {
			schedule(() -> checkWait(lostBefore), 1);
		}
	}

	boolean isWaiting() {
		return this.onAdmitted != null;
	}

	void onReceived(int bytes) {
		this.progressBytes += bytes;
	}

	/** Notes that the client has done its part, so it can no longer stall. */
	void keepUntilResponse() {
		this.keptUntilResponse = true;
	}

	/** Ends the reservation or the wait. Has no effect if called again. */
	void release() {
		this.onAdmitted = null;
		cancelTimer();
		this.reservation.release();
	}

	private void admit() {
		Runnable callback = this.onAdmitted;
		if (callback != null) {
			this.onAdmitted = null;
			checkLater(1);
			callback.run();
		}
	}

	private void checkLater(int seconds) {
		schedule(() -> checkProgress(seconds), 1);
	}

	private void checkProgress(int seconds) {
		if (this.keptUntilResponse) {
			return;
		}
		boolean stalled = this.progressBytes < MIN_PROGRESS_BYTES;
		if (stalled || seconds >= SLOW_SECONDS) {
			this.reservation.budget().noteLostSecond();
		}
		if (stalled) {
			release();
		}
		else {
			this.progressBytes = 0;
			checkLater(seconds + 1);
		}
	}

	private void schedule(Runnable task, int seconds) {
		cancelTimer();
		this.timer = this.loop.schedule(task, seconds, TimeUnit.SECONDS);
	}

	private void cancelTimer() {
		if (this.timer != null) {
			this.timer.cancel(false);
		}
	}

}
