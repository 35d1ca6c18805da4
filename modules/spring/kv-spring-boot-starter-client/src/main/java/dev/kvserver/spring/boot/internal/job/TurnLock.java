package dev.kvserver.spring.boot.internal.job;

/**
 * Keeps a recorded turn apart from all other turns of its job in this instance. Turns
 * without a record may overlap with each other, as they do in Spring. Never blocks.
 */
final class TurnLock {

	private int unrecorded;

	private boolean recorded;

	/** Whether a recorded turn is due, so that no further unrecorded turn may begin. */
	private boolean reserved;

	synchronized boolean enterUnrecorded() {
		if (this.recorded || this.reserved) {
			return false;
		}
		this.unrecorded++;
		return true;
	}

	/** Returns whether a recorded turn has waited for this moment. */
	synchronized boolean leaveUnrecorded() {
		return --this.unrecorded == 0 && this.reserved;
	}

	/** Notes whether a recorded turn is due, and returns whether it can begin. */
	synchronized boolean reserve(boolean due) {
		this.reserved = due;
		return due && this.unrecorded == 0;
	}

	synchronized void cancelReservation() {
		this.reserved = false;
	}

	/** Begins the turn for which {@link #reserve} has returned {@code true}. */
	synchronized void enterRecorded() {
		this.reserved = false;
		this.recorded = true;
	}

	synchronized void leaveRecorded() {
		this.recorded = false;
	}

	synchronized boolean isReserved() {
		return this.reserved;
	}

	synchronized boolean hasRecordedTurn() {
		return this.recorded;
	}

	synchronized boolean hasAnyTurn() {
		return this.recorded || this.unrecorded > 0;
	}

}
