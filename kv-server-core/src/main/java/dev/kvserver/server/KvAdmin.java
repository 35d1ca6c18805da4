package dev.kvserver.server;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Text;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DefragmentRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.proto.inspectpb.BackUpRequest;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.server.internal.engine.serving.AdminCalls;
import dev.kvserver.server.internal.engine.serving.MemberCall;
import dev.kvserver.server.internal.engine.serving.UserAdministration;
import dev.kvserver.server.internal.shared.report.Reports;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.report.KvMember;
import dev.kvserver.server.report.KvUser;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Administers the cluster and its users from code, as operators do with {@code etcdctl}.
 * Operations work on any instance of a cluster and on a single server, need no open port
 * and no login, and bypass interceptors. All operations except {@link #members()} and
 * {@link #users()} are logged.
 * <p>
 * A member is identified by its name or by its id in hexadecimal. In a cluster that does
 * not use the autopilot, only the leader can transfer the leadership or make a backup,
 * and a member can defragment only itself.
 * <p>
 * Thread-safe. All methods block, and throw a {@link KvException} if they fail. For
 * etcd's errors, the exception is an {@link EtcdException}. If the cluster has no
 * majority, the exception's code is UNAVAILABLE.
 */
public final class KvAdmin {

	private static final Logger logger = LoggerFactory.getLogger(KvAdmin.class);

	/** The default timeout, which is longer than the members' request timeout. */
	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	/** The timeout for compactions, defragmentations and backups. */
	private static final Duration LONG_TIMEOUT = Duration.ofHours(1);

	private final AdminCalls calls;

	private final UserAdministration users;

	KvAdmin(AdminCalls calls, AuthOptions auth) {
		this.calls = calls;
		this.users = new UserAdministration(calls, TIMEOUT, auth);
	}

	/**
	 * Lists the members, using a linearizable read.
	 * @return the members in the order of their names
	 */
	public List<KvMember> members() {
		long leaderId = leaderId();
		return list().stream()
			.<KvMember>map((member) -> new Reports.KvMember(member.getID(), member.getName(), member.getPeerURLsList(),
					member.getClientURLsList(), member.getIsLearner(), member.getID() == leaderId))
			.sorted(Comparator.comparing(KvMember::name))
			.toList();
	}

	/**
	 * Removes a member. If the autopilot is used and the removed instance is configured
	 * to vote, the instance sets its data aside and rejoins as a new member.
	 * @param member its name or id
	 * @return its id
	 */
	public long remove(String member) {
		return logged("remove " + member, () -> {
			long id = find(member).getID();
			call(ClusterGrpc.getMemberRemoveMethod(), MemberRemoveRequest.newBuilder().setID(id).build());
			return id;
		});
	}

	/**
	 * Promotes a learner to a voting member. The autopilot does so automatically.
	 * @param member its name or id
	 * @return its id
	 */
	public long promote(String member) {
		return logged("promote " + member, () -> {
			long id = find(member).getID();
			call(ClusterGrpc.getMemberPromoteMethod(), MemberPromoteRequest.newBuilder().setID(id).build());
			return id;
		});
	}

	/**
	 * Makes a voting member the leader.
	 * @param member its name or id
	 * @return its id
	 */
	public long moveLeader(String member) {
		return logged("move the leader to " + member, () -> {
			long id = find(member).getID();
			try {
				call(leaderId(), MaintenanceGrpc.getMoveLeaderMethod(),
						MoveLeaderRequest.newBuilder().setTargetID(id).build(), TIMEOUT);
			}
			catch (EtcdException ex) {
				throw (ex.error() == EtcdError.NOT_LEADER) ? EtcdError.LEADER_CHANGED.exception() : ex;
			}
			return id;
		});
	}

	/**
	 * Discards the whole history, and keeps the current values.
	 * @return the current revision
	 */
	public long compact() {
		return logged("compact", () -> {
			// Do a linearizable read first, so that the revision in the status includes
			// all acknowledged writes.
			list();
			return compactTo(status().getHeader().getRevision());
		});
	}

	/**
	 * Discards the history before a revision.
	 * @param revision the oldest revision that can still be read
	 */
	public void compact(long revision) {
		logged("compact to revision " + revision, () -> compactTo(revision));
	}

	private long compactTo(long revision) {
		call(AdminCalls.ANY, KVGrpc.getCompactMethod(),
				CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(), LONG_TIMEOUT);
		return revision;
	}

	/**
	 * Releases the disk space that the compacted history occupies on one member. The
	 * member continues to serve requests. Blocks until the defragmentation is complete.
	 * @param member its name or id; not a learner
	 * @return its id
	 */
	public long defragment(String member) {
		return logged("defragment " + member, () -> {
			Member found = find(member);
			if (found.getIsLearner()) {
				throw EtcdError.NOT_SUPPORTED_FOR_LEARNER.exception();
			}
			call(found.getID(), MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance(),
					LONG_TIMEOUT);
			return found.getID();
		});
	}

	/**
	 * Disarms all alarms. An alarm is raised again if its cause persists.
	 * @return the alarms that were active
	 */
	public List<AlarmMember> disarm() {
		return logged("disarm", () -> {
			List<AlarmMember> alarms = call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance())
				.getAlarmsList();
			for (AlarmMember alarm : alarms) {
				call(MaintenanceGrpc.getAlarmMethod(),
						AlarmRequest.newBuilder()
							.setAction(AlarmAction.DEACTIVATE)
							.setMemberID(alarm.getMemberID())
							.setAlarm(alarm.getAlarm())
							.build());
			}
			return alarms;
		});
	}

	/**
	 * Makes the leader archive all acknowledged writes and save a snapshot to the backup
	 * location. Blocks until both are stored. Fails with the code FAILED_PRECONDITION if
	 * no backup location is configured, and with UNAVAILABLE if the backup fails or an
	 * earlier call is still running.
	 * @return the newest revision that can be restored
	 */
	public long backUp() {
		return logged("back up",
				() -> call(leaderId(), InspectGrpc.getBackUpMethod(), BackUpRequest.getDefaultInstance(), LONG_TIMEOUT)
					.getArchivedRevision());
	}

	/**
	 * Adds or changes a user who can read and write the keys with the given prefixes. See
	 * {@link #putUser(String, String, Set, Set)} for the details.
	 * @param name the name with which the user logs in
	 * @param password the password, or {@code null} for none
	 * @param prefixes at least one prefix, such as {@code tenants/acme/}
	 */
	public void putUser(String name, @Nullable String password, String... prefixes) {
		Set<String> both = Set.copyOf(List.of(prefixes));
		putUser(name, password, both, both);
	}

	/**
	 * Adds a user, or changes an existing one so that it has this password and exactly
	 * these permissions. The permissions are stored in a role named {@code user:<name>},
	 * and the user loses any other role. They only restrict anybody while authentication
	 * is enabled.
	 * <p>
	 * The method only changes what differs, so repeating it does not disturb the user's
	 * clients. A new password ends the tokens of earlier logins at once, and their
	 * watches ten seconds later. The change is not atomic: if it fails, or overlaps with
	 * a different change of the same user, call it again.
	 * @param name the name with which the user logs in, of 1 to 1,000 characters
	 * @param password the password, of 1 to 72 bytes in UTF-8; {@code null} for a user
	 * who cannot log in, and is identified by a certificate or an authenticator
	 * @param read the prefixes of the keys that the user can read and watch. A prefix has
	 * no wildcards, but {@code *} alone stands for all keys
	 * @param write the prefixes of the keys that the user can put and delete. Only one of
	 * the two sets may be empty
	 * @throws IllegalArgumentException if the name, the password or a prefix is invalid
	 * @throws EtcdException {@link EtcdError#INVALID_AUTH_MGMT} for {@code root}, and for
	 * a declared user, since the next start would undo the change
	 */
	public void putUser(String name, @Nullable String password, Set<String> read, Set<String> write) {
		DeclaredUser login = new DeclaredUser(password, null, Set.of());
		DeclaredRole permissions = new DeclaredRole(read, write);
		logged("put the user " + name, () -> {
			this.users.put(name, login.password(), permissions);
			return name;
		});
	}

	/**
	 * Lists all users, including {@code root} and the declared ones.
	 * @return the users in the order of their names
	 */
	public List<KvUser> users() {
		return this.users.list();
	}

	/**
	 * Deletes a user, and the role that {@link #putUser} has created for it. The user's
	 * calls and lease renewals are rejected from now on, and its watchers are cancelled
	 * ten seconds later. Its keys stay, unless they have a lease.
	 * @param name the name of the user
	 * @return {@code false} if there was no such user
	 * @throws EtcdException {@link EtcdError#INVALID_AUTH_MGMT} for {@code root}, and for
	 * a declared user, since the next start would add it again
	 */
	public boolean deleteUser(String name) {
		return logged("delete the user " + name, () -> this.users.delete(name));
	}

	private Member find(String member) {
		List<Member> found = list().stream()
			.filter((each) -> (!member.isEmpty() && each.getName().equals(member))
					|| Long.toHexString(each.getID()).equalsIgnoreCase(member))
			.toList();
		if (found.size() > 1) {
			throw EtcdError.MEMBER_NOT_FOUND.exception("kvserver: several members have this name; use the id");
		}
		return found.stream().findFirst().orElseThrow(EtcdError.MEMBER_NOT_FOUND::exception);
	}

	private List<Member> list() {
		return call(ClusterGrpc.getMemberListMethod(), MemberListRequest.newBuilder().setLinearizable(true).build())
			.getMembersList();
	}

	private long leaderId() {
		long id = status().getLeader();
		if (id == 0) {
			throw EtcdError.NO_LEADER.exception();
		}
		return id;
	}

	private StatusResponse status() {
		return call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
	}

	private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
		return call(AdminCalls.ANY, method, request, TIMEOUT);
	}

	private <Q, A> A call(long memberId, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
		return this.calls.call(memberId, new MemberCall<>(method, request, Metadata::new, timeout));
	}

	private <T> T logged(String operation, Supplier<T> work) {
		String text = Text.escape(operation);
		logger.info("The operation '{}' begins", text);
		try {
			// Fail fast if there is no leader, instead of waiting for a timeout.
			leaderId();
			T result = work.get();
			logger.info("The operation '{}' is done", text);
			return result;
		}
		catch (KvException ex) {
			logger.warn("The operation '{}' has failed: {}", text, ex.getMessage());
			throw ex;
		}
	}

}
