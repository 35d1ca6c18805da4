package dev.kvserver.raft.internal.log;

import com.alipay.sofa.jraft.entity.LogId;

/**
 * Listener for changes to a {@link RaftLog}, called on the thread that writes the log. A
 * {@code StorageException} fails the change.
 */
public interface LogListener {

	/** Ignores all changes. */
	LogListener NONE = new LogListener() {
	};

	/** Called before entries are written. */
	default void appending() {
	}

	/**
	 * Called when entries are durable, before they are acknowledged.
	 * @param last the last of them
	 */
	default void appended(LogId last) {
	}

	/** Called before entries are removed from the end of the log. */
	default void beforeTruncate() {
	}

}
