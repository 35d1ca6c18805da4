package dev.kvserver.spring.boot.server.internal.actuator;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import dev.kvserver.api.internal.Text;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.KvBuild;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.shared.report.KvMemoryStatus;
import dev.kvserver.server.internal.shared.report.SlowWatcher;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.report.KvBackupStatus;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvClusterStatus.MemberStatus;
import dev.kvserver.server.report.KvServerHealth;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.spring.boot.internal.actuator.CoordinationReport;
import dev.kvserver.spring.boot.internal.config.KvConfigRefusal;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddress;
import org.jspecify.annotations.Nullable;

/**
 * The response of the endpoint {@code kv}. IDs are hexadecimal, as in etcd's tools. The
 * response contains keys, but no values, passwords or tokens.
 *
 * @param status state of the member
 * @param cluster state of the cluster, {@code null} without autopilot
 * @param formatLevel the active format level, 0 if it is not known
 * @param build the release of KV Server that this instance runs
 * @param members the members of the cluster
 * @param alarms the alarms that are active
 * @param leases number of leases
 * @param watches streams and watchers
 * @param space used space
 * @param memory the memory plan and the current usage
 * @param backup state of the backups, {@code null} if this instance makes no backups
 * @param coordination locks, roles and services of this instance, {@code null} without a
 * client
 * @param refusedConfiguration configuration in the store that this instance does not use
 * @param addresses where clients reach the store on this instance
 * @param interceptors names of the client port's interceptors, in order
 * @param store where the data is kept
 * @param keepalive the keepalive policy of the client port
 */
public record KvReport(Status status, @Nullable Cluster cluster, int formatLevel, KvBuild build,
		List<MemberRow> members, List<Alarm> alarms, int leases, Watches watches, Space space, KvMemoryStatus memory,
		@Nullable KvBackupStatus backup, @Nullable CoordinationReport coordination,
		List<KvConfigRefusal> refusedConfiguration, List<Address> addresses, List<String> interceptors, Store store,
		Map<String, Object> keepalive) {

	static KvReport of(KvServerStatus status, KvServerHealth health, @Nullable KvClusterStatus cluster,
			List<SlowWatcher> slowest, KvServer server, Application application) {
		KvFormatStatus formats = ServerInternals.of(server).formats();
		return new KvReport(Status.of(status, health), Cluster.of(cluster), formats.level(), formats.build(),
				status.members().stream().map((member) -> MemberRow.of(member, status, cluster, formats)).toList(),
				status.alarms().stream().map(Alarm::of).toList(), status.leases(), Watches.of(status, slowest),
				Space.of(status.space()), ServerInternals.of(server).memory(), server.backupStatus(),
				application.coordination(), application.refusals(), application.addresses(), application.interceptors(),
				Store.of(server.options().store()), server.options().port().keepalive().toMap());
	}

	/** Returns the report of an instance that has no data, or cannot read it. */
	static KvReport withoutData(KvServer server, KvServerHealth health, @Nullable KvClusterStatus cluster,
			Application application) {
		KvServerOptions options = server.options();
		KvFormatStatus formats = ServerInternals.of(server).formats();
		long leaderId = (cluster != null) ? cluster.leaderId() : 0;
		Status status = new Status(health.up() && leaderId != 0, health.reason().isEmpty() ? null : health.reason(),
				options.name(), options.version(), hex((cluster != null) ? cluster.clusterId() : 0), null,
				hex(leaderId), 0, 0, 0, 0, 0, 0);
		List<MemberStatus> members = (cluster != null) ? cluster.members() : List.of();
		return new KvReport(status, Cluster.of(cluster), formats.level(), formats.build(),
				members.stream().map((member) -> MemberRow.of(member, leaderId, formats)).toList(), List.of(), 0,
				new Watches(0, 0, 0, 0, List.of()), new Space(0, 0, null), ServerInternals.of(server).memory(), null,
				application.coordination(), application.refusals(), application.addresses(), application.interceptors(),
				Store.of(server.options().store()), server.options().port().keepalive().toMap());
	}

	private static @Nullable String hex(long id) {
		return (id != 0) ? Long.toHexString(id) : null;
	}

	/** The parts of a report that do not come from the server. */
	record Application(@Nullable CoordinationReport coordination, List<KvConfigRefusal> refusals,
			List<String> interceptors, List<Address> addresses) {
	}

	/**
	 * An address at which clients reach the store.
	 *
	 * @param address the host and the port, with {@code *} for all interfaces
	 * @param server the server that listens there
	 * @param protocols {@code grpc}, {@code http} or {@code grpc+http}
	 * @param security {@code tls}, {@code insecure}, or {@code tls and insecure}
	 */
	public record Address(String address, String server, String protocols, String security) {

		static Address of(ServedAddress served) {
			return new Address(served.text(), served.server(), served.protocols(), served.security());
		}

	}

	/**
	 * Where the data is kept.
	 *
	 * @param type {@code memory}, {@code rocksdb} or {@code jdbc}
	 * @param dataDirectory the absolute path, {@code null} without a directory
	 * @param database the database's address and tables, {@code null} without a database
	 */
	public record Store(String type, @Nullable String dataDirectory, @Nullable String database) {

		static Store of(StoreOptions options) {
			if (options.database() != null) {
				return new Store("jdbc", null, options.database().location());
			}
			Path data = options.dataDirectory();
			return (data != null) ? new Store("rocksdb", data.toAbsolutePath().toString(), null)
					: new Store("memory", null, null);
		}

	}

	/**
	 * The state of the cluster as the autopilot sees it.
	 *
	 * @param role {@code voter}, {@code joining} or {@code client}
	 * @param failuresTolerated how many more voting members can fail before the majority
	 * is lost; -1 if it is already lost
	 * @param complete whether all instances that should be voting members are voting
	 * members and have caught up
	 * @param warnings what needs attention, and what to do
	 */
	public record Cluster(String role, int failuresTolerated, boolean complete, List<String> warnings) {

		static @Nullable Cluster of(@Nullable KvClusterStatus status) {
			return (status != null) ? new Cluster(status.role().name().toLowerCase(Locale.ROOT),
					status.failuresTolerated(), status.complete(), status.warnings()) : null;
		}

	}

	/**
	 * State of the member. While the server is being reopened after a failure, and on an
	 * instance that is not a member, there is no member ID, and all numbers are 0.
	 *
	 * @param up whether the server works, and its cluster has a leader
	 * @param reason why the server is not up; {@code null} if no reason is reported
	 * @param name name of the member
	 * @param version etcd version that is reported to clients
	 * @param clusterId id of the cluster
	 * @param memberId id of the member
	 * @param leaderId id of the leader, {@code null} while there is none
	 * @param term current Raft term
	 * @param committedIndex index of the last durable log entry
	 * @param appliedIndex index of the last applied log entry
	 * @param revision current revision
	 * @param compactRevision revision of the last compaction
	 * @param keys number of keys
	 */
	public record Status(boolean up, @Nullable String reason, String name, String version, @Nullable String clusterId,
			@Nullable String memberId, @Nullable String leaderId, long term, long committedIndex, long appliedIndex,
			long revision, long compactRevision, long keys) {

		static Status of(KvServerStatus status, KvServerHealth health) {
			return new Status(health.up() && status.leaderId() != 0, health.reason().isEmpty() ? null : health.reason(),
					status.name(), status.version(), Long.toHexString(status.clusterId()),
					Long.toHexString(status.memberId()), hex(status.leaderId()), status.term(), status.committedIndex(),
					status.appliedIndex(), status.revision(), status.compactRevision(), status.keys());
		}

	}

	/**
	 * One member of the cluster.
	 *
	 * @param id its id
	 * @param name its name
	 * @param peerUrls URLs for other members
	 * @param clientUrls URLs for clients
	 * @param learner whether it is a learner
	 * @param leader whether it is the leader
	 * @param lag how many committed log entries the member is behind; {@code null} if
	 * unknown. The leader reports the lag of all members, and other members report only
	 * their own lag
	 * @param responding whether it responds to the leader, {@code null} unless the
	 * reporting instance is the leader
	 * @param healthy whether it responds to this instance, and has caught up with the
	 * leader; {@code null} without autopilot
	 * @param revision the revision of its data; {@code null} if unknown. Without
	 * autopilot, a member only knows its own revision
	 * @param build the release that it runs, {@code null} if it is not connected
	 */
	public record MemberRow(String id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner,
			boolean leader, @Nullable Long lag, @Nullable Boolean responding, @Nullable Boolean healthy,
			@Nullable Long revision, @Nullable KvBuild build) {

		static MemberRow of(Member member, KvServerStatus status, @Nullable KvClusterStatus cluster,
				KvFormatStatus formats) {
			Boolean healthy = (cluster != null)
					? cluster.members().stream().anyMatch((each) -> each.id() == member.getID() && each.healthy())
					: null;
			return new MemberRow(Long.toHexString(member.getID()), member.getName(),
					List.copyOf(member.getPeerURLsList()), List.copyOf(member.getClientURLsList()),
					member.getIsLearner(), member.getID() == status.leaderId(), status.lags().get(member.getID()),
					status.responding().isEmpty() ? null : status.responding().contains(member.getID()), healthy,
					revisionOf(member.getID(), status, cluster), formats.members().get(member.getID()));
		}

		static MemberRow of(MemberStatus member, long leaderId, KvFormatStatus formats) {
			return new MemberRow(Long.toHexString(member.id()), member.name(), member.peerUrls(), member.clientUrls(),
					member.learner(), member.id() == leaderId, null, null, member.healthy(), revisionOf(member),
					formats.members().get(member.id()));
		}

		private static @Nullable Long revisionOf(long id, KvServerStatus status, @Nullable KvClusterStatus cluster) {
			if (id == status.memberId()) {
				return status.revision();
			}
			List<MemberStatus> surveyed = (cluster != null) ? cluster.members() : List.of();
			MemberStatus found = surveyed.stream().filter((each) -> each.id() == id).findFirst().orElse(null);
			return (found != null) ? revisionOf(found) : null;
		}

		private static @Nullable Long revisionOf(MemberStatus member) {
			return (member.revision() > 0) ? member.revision() : null;
		}

	}

	/**
	 * An alarm.
	 *
	 * @param memberId ID of the member
	 * @param type type of the alarm
	 */
	public record Alarm(String memberId, String type) {

		static Alarm of(AlarmMember alarm) {
			return new Alarm(Long.toHexString(alarm.getMemberID()), alarm.getAlarm().name());
		}

	}

	/**
	 * Streams and watchers.
	 *
	 * @param streams number of open streams
	 * @param watchers number of watchers
	 * @param slowWatchers number of watchers that are behind and read history
	 * @param pendingRevisions number of revisions that were not yet delivered
	 * @param slowest up to ten watchers that are furthest behind
	 */
	public record Watches(int streams, int watchers, int slowWatchers, long pendingRevisions,
			List<SlowWatcherReport> slowest) {

		static Watches of(KvServerStatus status, List<SlowWatcher> slowest) {
			return new Watches(status.watches().streams(), status.watches().watchers(), status.watches().slowWatchers(),
					status.pendingRevisions(), slowest.stream().map(SlowWatcherReport::of).toList());
		}

	}

	/**
	 * A watcher that is behind.
	 *
	 * @param stream number of its stream
	 * @param id its id
	 * @param key first watched key, escaped and truncated
	 * @param rangeEnd end of the watched range, exclusive; empty for a single key
	 * @param nextRevision next revision to deliver
	 * @param revisionsBehind number of revisions from {@code nextRevision} to the current
	 * revision
	 */
	public record SlowWatcherReport(long stream, long id, String key, String rangeEnd, long nextRevision,
			long revisionsBehind) {

		static SlowWatcherReport of(SlowWatcher slow) {
			return new SlowWatcherReport(slow.stream(), slow.id(), Text.quote(slow.key(), ""),
					Text.quote(slow.rangeEnd(), ""), slow.nextRevision(), slow.revisionsBehind());
		}

	}

	/**
	 * Used space in bytes.
	 *
	 * @param size allocated size, which the quota limits
	 * @param inUse size of the live data
	 * @param quota maximum size, {@code null} if unlimited
	 */
	public record Space(long size, long inUse, @Nullable Long quota) {

		static Space of(KvServerStatus.Space space) {
			return new Space(space.size(), space.inUse(), (space.quota() != Long.MAX_VALUE) ? space.quota() : null);
		}

	}

}
