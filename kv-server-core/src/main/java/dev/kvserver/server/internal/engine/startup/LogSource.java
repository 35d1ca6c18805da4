package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Where the log of an engine is: in its own files or memory ({@link OwnLog}), or shared
 * with other servers. The engine calls the methods in their order here, and they may
 * block on the disk.
 */
public interface LogSource {

	/** Returns what opens a data directory for this log. */
	DirectoryOpener directory(DirectoryOpener.Context context);

	/** Loads the members of the cluster. */
	Membership members(KvServerOptions options, OpenedData data);

	/** Opens the consensus, which applies no new entries before it is started. */
	Consensus open(ConsensusParts parts);

	/** Returns the work that this log adds to that of every server. */
	MemberTasks tasks(MemberTasks.Context context);

	/** Returns who decides that there is no space for writes. */
	SpaceAuthority spaceAuthority();

	/** Who decides that there is no space for writes. */
	enum SpaceAuthority {

		/** The server is alone, so a full disk needs no alarm in the log. */
		SERVER,

		/** Each member raises the alarm for all, as in etcd. */
		EACH_MEMBER,

		/** Members only report their shortage, and the leader raises the alarm. */
		LEADER

	}

}
