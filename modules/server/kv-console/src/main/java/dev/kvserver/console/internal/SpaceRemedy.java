package dev.kvserver.console.internal;

import dev.kvserver.server.options.KvServerOptions;

/** Says how the alarm NOSPACE ends, which depends on the kind of store. */
final class SpaceRemedy {

	private static final String QUOTA = "kv.server.store.quota (--quota-backend-bytes)";

	private SpaceRemedy() {
	}

	/**
	 * Returns the remedy.
	 * @param options the options of the server
	 * @param autopilot whether the server runs the autopilot
	 * @param storedForMember whether the log has an alarm of a certain member. The alarm
	 * of the autopilot has no member, and one that only reflects a shortage is not logged
	 * @return sentences for users
	 */
	static String of(KvServerOptions options, boolean autopilot, boolean storedForMember) {
		if (options.store().database() != null) {
			return steps(options) + ". The alarm then ends by itself";
		}
		if (storedForMember && (autopilot || !options.earlyCompaction())) {
			return steps(options) + ". Then disarm the alarm";
		}
		return steps(options) + ". The alarm then ends by itself"
				+ (autopilot ? ". Writes only need space on a majority of the voting members" : "");
	}

	/** Returns the remedy for a full store whose alarm was disarmed or not raised yet. */
	static String withoutAlarm(KvServerOptions options) {
		return "The store is full, so writes that need more space are refused. " + steps(options);
	}

	private static String steps(KvServerOptions options) {
		if (options.store().database() != null) {
			return "To make space, delete keys and compact, or raise " + QUOTA
					+ " in all instances. If only the heap of the store "
					+ "is full, raise kv.server.store.jdbc.key-quota (--database-key-quota-bytes)";
		}
		return "To make space, " + (options.earlyCompaction() ? "delete keys" : "delete keys, compact and defragment")
				+ ", or increase what is used up: " + QUOTA + ", the heap or the disk";
	}

}
