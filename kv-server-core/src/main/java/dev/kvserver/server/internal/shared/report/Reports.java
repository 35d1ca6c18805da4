package dev.kvserver.server.internal.shared.report;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.report.KvClusterStatus.Role;
import org.jspecify.annotations.Nullable;

/**
 * The records behind the reports of a server. Each record is named after its interface,
 * since {@code toString()} prints the name. Their collections must be immutable.
 */
public final class Reports {

	private Reports() {
	}

	/** The state of the backups. */
	public record KvBackupStatus(String location, boolean uploading, String timeline, long archivedRevision,
			Duration unarchived, @Nullable Instant lastSnapshot, @Nullable Instant lastVerified, long failures,
			List<String> problems) implements dev.kvserver.server.report.KvBackupStatus {

	}

	/** A member of a cluster with autopilot. */
	public record MemberStatus(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner,
			boolean healthy, long appliedIndex,
			long revision) implements dev.kvserver.server.report.KvClusterStatus.MemberStatus {

	}

	/** A cluster with autopilot. */
	public record KvClusterStatus(Role role, long clusterId, long leaderId,
			List<dev.kvserver.server.report.KvClusterStatus.MemberStatus> members, int failuresTolerated,
			boolean complete, boolean decisionNeeded,
			List<String> warnings) implements dev.kvserver.server.report.KvClusterStatus {

	}

	/** A member. */
	public record KvMember(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner,
			boolean leader) implements dev.kvserver.server.report.KvMember {

	}

	/** A user. */
	public record KvUser(String name, List<String> read, List<String> write,
			boolean managed) implements dev.kvserver.server.report.KvUser {

	}

	/** The size of the data. */
	public record Space(long size, long inUse, long quota) implements dev.kvserver.server.report.KvServerStatus.Space {

	}

	/** The status of a server. */
	public record KvServerStatus(String name, String version, long clusterId, long memberId, long leaderId,
			long revision, long compactRevision, long term, long committedIndex, long appliedIndex, long keys,
			int leases, List<Member> members, Map<Long, Long> lags, Set<Long> responding, List<AlarmMember> alarms,
			dev.kvserver.server.report.KvServerStatus.Space space, WatchStats watches,
			long pendingRevisions) implements dev.kvserver.server.report.KvServerStatus {

	}

}
