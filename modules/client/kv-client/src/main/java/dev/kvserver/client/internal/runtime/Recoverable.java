package dev.kvserver.client.internal.runtime;

/** Background work that restores itself after a failure. Test fixtures wait for it. */
@FunctionalInterface
public interface Recoverable {

	/**
	 * Reports how far the recovery is, and may skip a delay in it. Called repeatedly, by
	 * any thread. Does not block.
	 */
	Progress recover();

	/** The states of a recovery. */
	enum Progress {

		/** Nothing is left to do. */
		DONE,

		/** The rest depends on the application, whose listener may never return. */
		BUSY,

		/** The rest depends on the server. */
		PENDING

	}

}
