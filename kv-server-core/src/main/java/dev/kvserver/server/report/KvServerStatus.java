package dev.kvserver.server.report;

import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.Member;

/**
 * The status of a server at one moment. Immutable.
 */
public interface KvServerStatus {

	/** The name of the member. */
	String name();

	/** The version of etcd that is reported to clients. */
	String version();

	/** The id of the cluster, unsigned. */
	long clusterId();

	/** The id of the member, unsigned. */
	long memberId();

	/** The id of the leader, unsigned; 0 if there is none. */
	long leaderId();

	/** The current revision. */
	long revision();

	/** The revision of the last compaction, 0 before the first. */
	long compactRevision();

	/** The current term. */
	long term();

	/** The index of the last committed log entry. */
	long committedIndex();

	/** The index of the last applied log entry. */
	long appliedIndex();

	/** The number of keys. */
	long keys();

	/** The number of leases. */
	int leases();

	/** The members of the cluster. */
	List<Member> members();

	/**
	 * The lag of each member in committed log entries, keyed by member id. The leader
	 * reports the lag of every member that has responded to it. Other members report only
	 * their own lag.
	 */
	Map<Long, Long> lags();

	/**
	 * The ids of the members that have responded to the leader within the election
	 * timeout, plus the leader's own id. Empty unless this member is the leader.
	 */
	Set<Long> responding();

	/** The active alarms. */
	List<AlarmMember> alarms();

	/** The size of the data. */
	Space space();

	/** Statistics about watches. */
	Watches watches();

	/**
	 * The number of revisions that were not sent to watchers yet, 0 if there are no
	 * watchers.
	 */
	long pendingRevisions();

	/** Statistics about watches. */
	interface Watches {

		/** The number of open streams. */
		int streams();

		/** The number of watchers. */
		int watchers();

		/** The number of watchers that are behind. */
		int slowWatchers();

		/** The number of events sent since startup, counted for each watcher. */
		long eventsSent();

	}

	/**
	 * The size of the data in bytes.
	 */
	interface Space {

		/**
		 * The allocated size. The quota applies to this size unless early compaction is
		 * enabled. For a store in a database, this is the size that counts against the
		 * quota, whether the instance keeps its copy in memory or in a directory.
		 */
		long size();

		/** An estimate of the part that is in use. */
		long inUse();

		/** The quota; {@code Long.MAX_VALUE} for none. */
		long quota();

	}

}
