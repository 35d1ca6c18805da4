package dev.kvserver.server.internal.replication.log;

import org.jspecify.annotations.Nullable;

/** The kind of a frame. */
enum FrameKind {

	/** Entries, in order. */
	ENTRIES(1),
	/** No entries: the server was started, which begins a term. */
	TERM(2),
	/** No entries: the end of a segment that has a successor. */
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
