package dev.kvserver.server.internal.engine;

/** The component that decides whether there is space for writes. */
public enum SpaceAuthority {

	/**
	 * The server is alone, or all have the same limits. So a full disk or heap needs no
	 * alarm in the log.
	 */
	SERVER,

	/** Each member raises the alarm for all, as in etcd. */
	EACH_MEMBER,

	/** Members only report their shortage, and the leader raises the alarm. */
	LEADER

}
