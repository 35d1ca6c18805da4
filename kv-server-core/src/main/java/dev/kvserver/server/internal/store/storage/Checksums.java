package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The checksum of small files and of the headers of large ones. */
public final class Checksums {

	private Checksums() {
	}

	/**
	 * The CRC-32C of the first bytes of a buffer. The buffer's position is ignored and
	 * left unchanged.
	 */
	public static int crc32c(ByteBuffer bytes, int length) {
		CRC32C crc = new CRC32C();
		crc.update(bytes.slice(0, length));
		return (int) crc.getValue();
	}

}
