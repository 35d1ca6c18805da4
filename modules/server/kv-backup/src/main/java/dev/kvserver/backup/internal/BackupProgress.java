package dev.kvserver.backup.internal;

/**
 * Receives the progress of a restore or a verification. Called on the thread that runs
 * the operation.
 */
@FunctionalInterface
public interface BackupProgress {

	/** The only step that changes a running store, and that a failure does not undo. */
	String WRITING_KEYS = "Writing the keys";

	/** Ignores the progress. */
	BackupProgress NONE = (step, done, total) -> {
	};

	/**
	 * Called when a step begins, and often while it runs.
	 * @param step what is done, such as {@code Downloading}
	 * @param doneBytes how much of the step is done
	 * @param totalBytes an estimate of the whole step, 0 if there is none
	 */
	void update(String step, long doneBytes, long totalBytes);

}
