package dev.kvserver.server.internal.shared.backup;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * A change of one entry of etcd's database, as it is stored. The arrays must not be
 * changed.
 *
 * @param table the bucket of the database
 * @param index the index of the log entry that made the change; 0 for {@link Table#KEY},
 * whose changes are ordered by their revisions
 * @param revision for a key change, its revision; for other changes, the store's revision
 * at the time
 * @param key the key in the bucket
 * @param value the new value, {@code null} if the entry was deleted
 */
@SuppressWarnings("ArrayRecordComponent") // never compared, and too many to be copied
public record StoredChange(Table table, long index, long revision, byte[] key, byte @Nullable [] value) {

	/**
	 * Whether the change is a part of the state at a position.
	 * @param position the position
	 * @return {@code false} if it was made later
	 */
	public boolean isAtOrBefore(StorePosition position) {
		return this.index <= position.index() && this.revision <= position.revision();
	}

	/** The buckets that a backup contains. */
	public enum Table {

		/** The history of the keys. Entries are only added. */
		KEY(1),

		/** The leases. */
		LEASE(2),

		/** Whether authentication is on, and its revision. */
		AUTH(3),

		/** The users. */
		AUTH_USERS(4),

		/** The roles. */
		AUTH_ROLES(5);

		private static final List<Table> ALL = List.of(values());

		private final int code;

		Table(int code) {
			this.code = code;
		}

		/**
		 * Returns the number that stands for the table in stored data.
		 * @return from 1 to 127
		 */
		public int code() {
			return this.code;
		}

		/**
		 * Finds a table.
		 * @param code its {@link #code()}
		 * @return the table, {@code null} if there is none
		 */
		public static @Nullable Table of(int code) {
			return (code > 0 && code <= ALL.size()) ? ALL.get(code - 1) : null;
		}

	}

}
