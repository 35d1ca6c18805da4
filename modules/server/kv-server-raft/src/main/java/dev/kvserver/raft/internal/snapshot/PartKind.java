package dev.kvserver.raft.internal.snapshot;

import java.io.IOException;
import java.util.Arrays;

/**
 * The kinds of parts of a snapshot transfer. The first byte of a part is the number of
 * its kind.
 */
enum PartKind {

	/**
	 * The first part: the mark. The state includes all entries up to the marked one, and
	 * possibly more.
	 */
	MARK(0),
	/** The name of the next file. */
	FILE(1),
	/** Content of the file. */
	DATA(2),
	/** The end of the file, with its checksum. */
	CHECKSUM(3),
	/** The end of the snapshot. */
	END(4);

	private static final PartKind[] KINDS = values();

	/**
	 * The maximum size of a part. A 1 MB array would take two G1 regions in a small heap.
	 */
	static final int MAX_BYTES = 256 << 10;

	private final byte number;

	PartKind(int number) {
		this.number = (byte) number;
	}

	byte[] with(byte[] content, int length) {
		byte[] part = new byte[1 + length];
		part[0] = this.number;
		System.arraycopy(content, 0, part, 1, length);
		return part;
	}

	byte[] with(byte[] content) {
		return with(content, content.length);
	}

	static PartKind of(byte[] part) throws IOException {
		for (PartKind kind : KINDS) {
			if (part.length > 0 && part[0] == kind.number) {
				return kind;
			}
		}
		throw new IOException("the snapshot has a part of an unknown kind");
	}

	static byte[] content(byte[] part) {
		return Arrays.copyOfRange(part, 1, part.length);
	}

}
