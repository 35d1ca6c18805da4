package dev.kvserver.raft.internal.peer;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.raft.internal.peer.PeerRefusal.Kind;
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
	public static final int MAX_MESSAGE_BYTES = PeerMethods.MAX_MESSAGE_BYTES;

	/** etcd's text for a removed member. */
	static final String REMOVED = "the member has been permanently removed from the cluster";

	/** etcd's text for a member of another cluster. */
	public static final String OTHER_CLUSTER = "cluster ID mismatch";

	/**
	 * Limits the senders that this member does not know yet, because it has not applied
	 * the entries that add them.
	 */
	static final int MAX_UNKNOWN_SENDERS = 64;

	/** Each transfer needs a thread and a copy of the state. */
	static final int MAX_SNAPSHOTS = 8;

	private static final Logger logger = LoggerFactory.getLogger(PeerService.class);

	/** Limits log messages, since rejected members reconnect twice a second. */
	private static final int MAX_LINES = 1;

	private final LogLimit limit = new LogLimit(MAX_LINES, System::nanoTime);

	private final Supplier<@Nullable PeerReceiver> current;

	private final Executor executor;

	private final Semaphore snapshots = new Semaphore(MAX_SNAPSHOTS);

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
				call.sendHeaders(receiver.peers().accepted());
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
		if (isMisdirectedSelfCall(receiver.peers().self(), headers)) {
			return reject(call, Status.UNAVAILABLE.withDescription("its address is that of this member"));
		}
		PeerRefusal refusal = refusal(receiver, headers);
		if (refusal != null) {
			if (this.limit.admit() >= 0) {
				// Do not log etcd's text for a removed member: start scripts that see it
				// would delete the data of this member.
				logger.warn("Rejected a connection of member {} of cluster {}: {}", headers.get(PeerMethods.FROM),
						headers.get(PeerMethods.CLUSTER),
						(refusal.kind() == Kind.REMOVED) ? "it was removed" : refusal.reason());
			}
			return reject(call, Status.FAILED_PRECONDITION.withDescription(refusal.reason()), refusal.trailers());
		}
		if (!admit(receiver, sender(headers))) {
			return reject(call, Status.UNAVAILABLE.withDescription("too many unknown members have connected"));
		}
		return listener.apply(receiver);
	}

	/**
	 * Limits the number of unknown senders, since a link and metrics are kept for each
	 * sender, and callers can claim any ID.
	 */
	private synchronized boolean admit(PeerReceiver receiver, long sender) {
		LongPredicate known = (id) -> !receiver.peers().urls(id).isEmpty() || receiver.removed().test(id);
		if (known.test(sender) || this.unknown.contains(sender)) {
			return true;
		}
		this.unknown.removeIf(known::test);
		return this.unknown.size() < MAX_UNKNOWN_SENDERS && this.unknown.add(sender);
	}

	private ServerCall.Listener<byte[]> sendSnapshot(ServerCall<byte[], byte[]> call, long sender,
			PeerReceiver receiver) {
		if (!this.snapshots.tryAcquire()) {
			return reject(call, Status.UNAVAILABLE.withDescription("too many snapshots are being sent"));
		}
		call.sendHeaders(receiver.peers().accepted());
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
	 * Whether this member has called itself under another member's ID. A member that
	 * replaces another at the same address keeps trying to reach its predecessor until it
	 * has applied the predecessor's removal. That needs no warning.
	 */
	private static boolean isMisdirectedSelfCall(MemberIdentity self, Metadata headers) {
		return number(headers, PeerMethods.CLUSTER) == self.clusterId() && sender(headers) == self.memberId()
				&& number(headers, PeerMethods.TO) != self.memberId();
	}

	private static ServerCall.Listener<byte[]> reject(ServerCall<byte[], byte[]> call, Status status) {
		return reject(call, status, new Metadata());
	}

	private static ServerCall.Listener<byte[]> reject(ServerCall<byte[], byte[]> call, Status status,
			Metadata trailers) {
		call.close(status, trailers);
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

	private static @Nullable PeerRefusal refusal(PeerReceiver receiver, Metadata headers) {
		MemberIdentity self = receiver.peers().self();
		if (!Long.toHexString(self.clusterId()).equals(headers.get(PeerMethods.CLUSTER))) {
			// Member IDs depend on the cluster token, but not on the member list.
			String reason = OTHER_CLUSTER + ": set the same "
					+ (Long.toHexString(self.memberId()).equals(headers.get(PeerMethods.TO))
							? "'kv.cluster.members' (etcd: --initial-cluster)"
							: "'kv.server.store.name' (etcd: --initial-cluster-token) and peer URLs")
					+ " for all members of a new cluster";
			return receiver.requests().leading().hasData() ? new PeerRefusal(Kind.OTHER_CLUSTER, reason)
					: new PeerRefusal(Kind.OTHER_NEW_CLUSTER, reason + "; it has no data yet");
		}
		if (!Long.toHexString(self.memberId()).equals(headers.get(PeerMethods.TO))) {
			return new PeerRefusal(Kind.OTHER,
					"member ID mismatch: this is member " + Long.toHexString(self.memberId()));
		}
		long sender = sender(headers);
		// A removed member may still consider itself a voting member, and form a majority
		// with others.
		return (sender == 0 || receiver.removed().test(sender)) ? new PeerRefusal(Kind.REMOVED, REMOVED)
				: refusal(receiver, Build.decode(headers.get(PeerMethods.BUILD)));
	}

	private static @Nullable PeerRefusal refusal(PeerReceiver receiver, @Nullable Build sender) {
		FormatLevel format = receiver.peers().format();
		if (sender == null) {
			return new PeerRefusal(Kind.OTHER,
					"a build before the first release cannot be in a cluster with " + format.build());
		}
		return format.admits(sender, receiver.requests().leading().isLeading()) ? null
				: new PeerRefusal(Kind.OTHER_LEVEL, "The cluster has format level " + format.active() + " and runs "
						+ format.build() + ", so " + sender + " cannot take part.");
	}

}
