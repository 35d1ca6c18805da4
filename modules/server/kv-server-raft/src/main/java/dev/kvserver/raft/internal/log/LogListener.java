package dev.kvserver.raft.internal.log;

import com.alipay.sofa.jraft.entity.LogId;

/**
 * Is told about the changes of a {@link RaftLog}, on the thread that writes it. A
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
