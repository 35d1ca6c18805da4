package dev.kvserver.jdbc.internal.sql;

import com.google.common.hash.Hashing;

/**
 * A row of the log, without its payload.
 *
 * @param seq its number, from 1 and without gaps
 * @param id the checksum of its payload. It also distinguishes the row from another row
 * that got the same number after the database lost rows
 * @param totalBytes the size of all payloads up to this one, including deleted ones
 */
public record LogPosition(long seq, long id, long totalBytes) {

	/** Returns the id of the row with a payload. */
	public static long idOf(byte[] payload) {
		return Hashing.farmHashFingerprint64().hashBytes(payload).asLong();
	}

}
