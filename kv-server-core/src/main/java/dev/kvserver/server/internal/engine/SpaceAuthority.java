package dev.kvserver.server.internal.engine;

/** The component that decides whether there is space for writes. */
public enum SpaceAuthority {

	/**
	 * Each server decides for itself, because it is a single server or all servers have
	 * the same limits. A full disk or heap therefore needs no alarm in the log.
	 */
	SERVER,

	/** Each member raises the alarm for the whole cluster, as in etcd. */
	EACH_MEMBER,

	/** Members only report their shortage, and the leader raises the alarm. */
	LEADER

}
