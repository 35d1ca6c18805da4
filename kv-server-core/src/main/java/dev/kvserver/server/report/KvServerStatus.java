package dev.kvserver.server.report;

import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.Member;

/**
 * The status of a server at one moment. Immutable.
 *
 * @param name the name of the member
 * @param version the version of etcd that is reported to clients
 * @param clusterId the id of the cluster, unsigned
 * @param memberId the id of the member, unsigned
 * @param leaderId the id of the leader, unsigned; 0 if there is none
 * @param revision the current revision
 * @param compactRevision the revision of the last compaction, 0 before the first
 * @param term the current term
 * @param committedIndex the index of the last committed log entry
 * @param appliedIndex the index of the last applied log entry
 * @param keys the number of keys
 * @param leases the number of leases
 * @param members the members of the cluster
 * @param lags how many committed entries of the log each member is behind, by its id. The
 * leader knows this of all members that have responded to it, the others only of
 * themselves
 * @param responding the ids of this member and of those that have responded to it within
 * the election timeout, if it leads; otherwise empty
 * @param alarms the active alarms
 * @param space the size of the data
 * @param watches statistics about watches
 * @param pendingRevisions the number of revisions that were not sent to watchers yet, 0
 * if there are no watchers
 */
public record KvServerStatus(String name, String version, long clusterId, long memberId, long leaderId, long revision,
		long compactRevision, long term, long committedIndex, long appliedIndex, long keys, int leases,
		List<Member> members, Map<Long, Long> lags, Set<Long> responding, List<AlarmMember> alarms, Space space,
		WatchStats watches, long pendingRevisions) {

	/**
	 * Copies the collections.
	 */
	public KvServerStatus {
		members = List.copyOf(members);
		lags = Map.copyOf(lags);
		responding = Set.copyOf(responding);
		alarms = List.copyOf(alarms);
	}

	/**
	 * The size of the data in bytes.
	 *
	 * @param size the allocated size, to which the quota applies unless history is
	 * compacted early
	 * @param inUse an estimate of the part that is in use
	 * @param quota the quota; {@code Long.MAX_VALUE} for none
	 */
	public record Space(long size, long inUse, long quota) {

	}

}
