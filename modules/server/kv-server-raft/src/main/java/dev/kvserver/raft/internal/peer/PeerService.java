package dev.kvserver.raft.internal.peer;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.support.metrics.LogLimit;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC service of this member for the others. It rejects members of other clusters,
 * and requests for another member.
 */
public final class PeerService {

	/** The largest message between members, in bytes. */
	public static final int MESSAGE_BYTES_MAX = PeerMethods.MESSAGE_BYTES_MAX;

	/** The reason for rejecting a removed member. */
	public static final String REMOVED = "the member has been permanently removed from the cluster";

	/** The start of the reason for rejecting a member of another cluster. */
	public static final String OTHER_CLUSTER = "cluster ID mismatch";

	/** The end of that reason if the rejecting member is new. */
	public static final String WITHOUT_DATA = "; it has no data yet";

	/** The start of the reason for rejecting a member that lacks the active level. */
	public static final String OTHER_LEVEL = "The cluster has format level ";

	/** Limits senders whose addition to the cluster is not yet applied here. */
	static final int UNKNOWN_SENDERS_MAX = 64;

	/** Each transfer needs a thread and a copy of the state. */
	static final int SNAPSHOTS_MAX = 8;

	private static final Logger logger = LoggerFactory.getLogger(PeerService.class);

	/** Limits log messages, since rejected members reconnect twice a second. */
	private static final int LINES_MAX = 1;

	private final LogLimit limit = new LogLimit(LINES_MAX, System::nanoTime);

	private final Supplier<@Nullable PeerReceiver> current;

	private final Executor executor;

	private final Semaphore snapshots = new Semaphore(SNAPSHOTS_MAX);

	/** Accepted senders that were not known as members. Guarded by this. */
	private final Set<Long> unknown = new HashSet<>();

	/**
	 * Creates the service.
	 * @param current provides the current handlers, {@code null} if there are none
	 * @param executor runs blocking work without a limit of threads
	 */
	public PeerService(Supplier<@Nullable PeerReceiver> current, Executor executor) {
		this.current = current;
		this.executor = executor;
	}

	/**
	 * The service for a port.
	 * @return its definition
	 */
	public ServerServiceDefinition definition() {
		return ServerServiceDefinition.builder(PeerMethods.SERVICE)
			.addMethod(PeerMethods.MESSAGES, (call, headers) -> start(call, headers, (receiver) -> {
				// The headers signal that the call is accepted.
				call.sendHeaders(PeerMethods.accepted(receiver));
				return new PeerInbox(call, this.current, sender(headers),
						String.valueOf(headers.get(PeerMethods.PROCESS)),
						receiver.peers().metrics().peer(sender(headers)));
			}))
			.addMethod(PeerMethods.SNAPSHOT,
					(call, headers) -> start(call, headers,
							(receiver) -> sendSnapshot(call, sender(headers), receiver)))
			.addMethod(PeerMethods.CALL_BACK, (call, headers) -> start(call, headers, (receiver) -> {
				CallAttempt attempt = receiver.peers()
					.link(sender(headers))
					.inbound()
					.remove(number(headers, PeerMethods.NUMBER));
				ServerCall.Listener<byte[]> listener = (attempt != null) ? attempt.calledBack(call, headers) : null;
				return (listener != null) ? listener
						: reject(call, Status.CANCELLED.withDescription("the call is not needed any more"));
			}))
			.build();
	}

	private ServerCall.Listener<byte[]> start(ServerCall<byte[], byte[]> call, Metadata headers,
			Function<PeerReceiver, ServerCall.Listener<byte[]>> listener) {
		PeerReceiver receiver = this.current.get();
		if (receiver == null) {
			return reject(call, Status.UNAVAILABLE.withDescription("this member is not running"));
		}
		if (isFromItselfToAnother(receiver.self(), headers)) {
			return reject(call, Status.UNAVAILABLE.withDescription("its address is that of this member"));
		}
		String reason = refusal(receiver, headers);
		if (reason != null) {
			if (this.limit.admit() >= 0) {
				// Do not log etcd's text for a removed member: start scripts that see it
				// would delete the data of this member.
				logger.warn("Rejected a connection of member {} of cluster {}: {}", headers.get(PeerMethods.FROM),
						headers.get(PeerMethods.CLUSTER), reason.equals(REMOVED) ? "it was removed" : reason);
			}
			return reject(call, Status.FAILED_PRECONDITION.withDescription(reason));
		}
		if (!admit(receiver, sender(headers))) {
			return reject(call, Status.UNAVAILABLE.withDescription("too many unknown members have connected"));
		}
		return listener.apply(receiver);
	}

	/** A link and metrics are kept for each sender, and callers can claim any id. */
	private synchronized boolean admit(PeerReceiver receiver, long sender) {
		LongPredicate known = (id) -> !receiver.peers().urls(id).isEmpty() || receiver.removed().test(id);
		if (known.test(sender) || this.unknown.contains(sender)) {
			return true;
		}
		this.unknown.removeIf(known::test);
		return this.unknown.size() < UNKNOWN_SENDERS_MAX && this.unknown.add(sender);
	}

	private ServerCall.Listener<byte[]> sendSnapshot(ServerCall<byte[], byte[]> call, long sender,
			PeerReceiver receiver) {
		if (!this.snapshots.tryAcquire()) {
			return reject(call, Status.UNAVAILABLE.withDescription("too many snapshots are being sent"));
		}
		call.sendHeaders(PeerMethods.accepted(receiver));
		SnapshotResponse sink = new SnapshotResponse(call, sender);
		this.executor.execute(() -> {
			try {
				receiver.snapshots().accept(sink);
			}
			finally {
				this.snapshots.release();
			}
		});
		return sink;
	}

	/**
	 * A member that replaces another one at the same address tries to reach that one,
	 * until it has applied its removal. This is no reason for a warning.
	 */
	private static boolean isFromItselfToAnother(MemberIdentity self, Metadata headers) {
		return number(headers, PeerMethods.CLUSTER) == self.clusterId() && sender(headers) == self.memberId()
				&& number(headers, PeerMethods.TO) != self.memberId();
	}

	private static ServerCall.Listener<byte[]> reject(ServerCall<byte[], byte[]> call, Status status) {
		call.close(status, new Metadata());
		return new ServerCall.Listener<>() {
		};
	}

	/** The id of the sender; 0 if it is missing. */
	private static long sender(Metadata headers) {
		return number(headers, PeerMethods.FROM);
	}

	private static long number(Metadata headers, Metadata.Key<String> name) {
		try {
			return Long.parseUnsignedLong(headers.get(name), 16);
		}
		catch (NumberFormatException ex) {
			return 0;
		}
	}

	private static @Nullable String refusal(PeerReceiver receiver, Metadata headers) {
		MemberIdentity self = receiver.self();
		if (!Long.toHexString(self.clusterId()).equals(headers.get(PeerMethods.CLUSTER))) {
			// Member IDs depend on the cluster token, but not on the member list.
			return OTHER_CLUSTER + ": set the same "
					+ (Long.toHexString(self.memberId()).equals(headers.get(PeerMethods.TO))
							? "'kv.cluster.members' (etcd: --initial-cluster)"
							: "'kv.cluster.token' (etcd: --initial-cluster-token) and peer URLs")
					+ " for all members of a new cluster"
					+ (receiver.requests().leading().hasData() ? "" : WITHOUT_DATA);
		}
		if (!Long.toHexString(self.memberId()).equals(headers.get(PeerMethods.TO))) {
			return "member ID mismatch: this is member " + Long.toHexString(self.memberId());
		}
		long sender = sender(headers);
		// A removed member may still consider itself a voting member, and form a majority
		// with others.
		return (sender == 0 || receiver.removed().test(sender)) ? REMOVED
				: refusal(receiver, Build.decode(headers.get(PeerMethods.BUILD)));
	}

	private static @Nullable String refusal(PeerReceiver receiver, @Nullable Build sender) {
		FormatLevel format = receiver.peers().format();
		if (sender == null) {
			return "a build before the first release cannot be in a cluster with " + format.build();
		}
		return format.admits(sender, receiver.requests().leading().isLeading()) ? null : OTHER_LEVEL + format.active()
				+ " and runs " + format.build() + ", so " + sender + " cannot take part.";
	}

}
