package dev.kvserver.server.internal.replication.log;

import org.jspecify.annotations.Nullable;

/** The kind of a frame. */
enum FrameKind {

	/** Entries, in order. */
	ENTRIES(1),
	/** A frame without entries that marks a server startup and thus a new term. */
	TERM(2),
	/**
	 * A frame without entries that ends a segment. The log continues in the next segment.
	 */
	SEAL(3);

	private final int code;

	FrameKind(int code) {
		this.code = code;
	}

	/** The number on disk. */
	int code() {
		return this.code;
	}

	static @Nullable FrameKind of(int code) {
		return switch (code) {
			case 1 -> ENTRIES;
			case 2 -> TERM;
			case 3 -> SEAL;
			default -> null;
		};
	}

}
