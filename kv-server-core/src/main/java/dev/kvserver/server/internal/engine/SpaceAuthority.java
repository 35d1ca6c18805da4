package dev.kvserver.server.internal.engine;

/** Who decides that there is no space for writes. */
public enum SpaceAuthority {

	/** The server is alone, so a full disk needs no alarm in the log. */
	SERVER,

	/** Each member raises the alarm for all, as in etcd. */
	EACH_MEMBER,

	/** Members only report their shortage, and the leader raises the alarm. */
	LEADER,

	/**
	 * All members have the same limits, so each refuses writes by itself, and the log has
	 * no alarm.
	 */
	NOBODY

}
