package com.example.costs;

/** Counts the work that is in progress, so that a test can wait for its end. */
final class Activity {

	private int running;

	synchronized void begin() {
		this.running++;
	}

	synchronized void end() {
		this.running--;
		notifyAll();
	}

	/** Runs the rest of some work that has begun. */
	void endAfter(Runnable work) {
		try {
			work.run();
		}
		finally {
			end();
		}
	}

	synchronized void awaitIdle() throws InterruptedException {
		while (this.running > 0) {
			wait();
		}
	}

}
