package dev.kvserver.raft.internal.peer;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.net.ssl.SSLException;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.MessageLite;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Connects to another member when necessary. Each connection uses the current URLs of the
 * member and resolves their hosts again. After a failure, the next URL is used.
 * Thread-safe; no method blocks.
 */
public final class PeerLink {

	private static final Logger logger = LoggerFactory.getLogger(PeerLink.class);

	/** A separate logger for etcd's messages, so that applications can disable it. */
	private static final Logger etcdLogger = LoggerFactory.getLogger("dev.kvserver.raft.internal.peer.EtcdMessages");

	/** The delay before a handshake is retried, since handshakes are CPU-intensive. */
	private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** How long a member may be unreachable without a warning. */
	private static final long ABSENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

	private final Settings peer;

	private final InboundConnections inbound;

	private final PeerTimeout timeout;

	/**
	 * The last reported rejection; {@code null} once the member has accepted a
	 * connection.
	 */
	private volatile @Nullable PeerRefusal refusal;

	/** Why the last connection failed or ended. */
	private volatile String failure = "not connected yet";

	/** The last known version of the member; empty if unknown. */
	private volatile String version = "";

	/** The build that has accepted the current connection. */
	private volatile @Nullable Build build;

	/** The last known number of its process; empty if unknown. */
	private volatile String process = "";

	/** The URL of the last attempt to connect. Guarded by this. */
	private @Nullable URI attempted;

	/** Whether an attempt has failed since the last connection. */
	private volatile boolean unreachable;

	/** When the absence of an unreachable member is worth a warning. Guarded by this. */
	private long warningNanos;

	/** The level at which the current absence of the member was logged, if it was. */
	private volatile @Nullable Level reported;

	/** Only changed while this is locked. */
	private volatile @Nullable PeerConnection connection;

	/** The number of closed connections; guarded by this. */
	private int ended;

	/** When the last connection was started; guarded by this. */
	private long connectingNanos;

	/** When the next connection may be opened; guarded by this. */
	private long retryNanos = System.nanoTime();

	/** Guarded by this. */
	private boolean closed;

	private volatile Matched matched = new Matched(0, 0);

	/** The last committed index that was sent to the member. */
	private volatile long sentCommit;

	/** The last committed index for which clients of the member may be waiting. */
	private volatile long awaitedCommit;

	private volatile Heartbeat heartbeat = new Heartbeat(AppendEntriesRequest.getDefaultInstance(), 0);

	/** When the last heartbeat was sent again; only used by one thread. */
	private long repeatedNanos = System.nanoTime();

	private volatile long respondedNanos;

	private volatile boolean everResponded;

	PeerLink(Settings peer) {
		this.peer = peer;
		this.inbound = new InboundConnections(peer::allowsCallBacks, 2 * peer.electionNanos());
		this.timeout = new PeerTimeout(2 * peer.electionNanos());
	}

	/**
	 * Sends a request. The timeout is at least an election timeout, plus two round trips.
	 * Otherwise, every heartbeat would time out on a slow network.
	 */
	void call(StreamType streamType, MessageKind kind, MessageLite request, long timeoutNanos, PeerCallback callback) {
		PeerConnection current = connection();
		if (current == null) {
			callback.failed(
					PeerException.unreachable(this.peer.urls().get().isEmpty() ? PeerRoute.NO_ADDRESS : this.failure));
			return;
		}
		current.call(streamType, kind, request,
				Math.max(timeoutNanos, this.peer.electionNanos()) + 2 * roundTripNanos(), callback);
	}

	/**
	 * Sends an entry to the leader, which appends it to the log.
	 * @param id the id of the proposal
	 * @param entry the entry as it is logged
	 * @param term the only term in which the leader may append it
	 * @param single whether the leader has received all earlier ones
	 */
	public void propose(long id, byte[] entry, long term, boolean single) {
		PeerConnection current = connection();
		if (current == null) {
			this.peer.notTaken().accept(id);
			return;
		}
		current.propose(id, entry, term, single);
	}

	/** Whether the member is connected. Starts to connect if it is not. */
	public boolean isReachable() {
		PeerConnection current = connection();
		return current != null && current.reach();
	}

	private synchronized @Nullable PeerConnection connection() {
		if (this.connection == null && !this.closed && System.nanoTime() - this.retryNanos >= 0) {
			URI url = url();
			if (url != null || this.inbound.current(System.nanoTime()) != null) {
				this.connectingNanos = System.nanoTime();
				this.connection = connect(url);
			}
		}
		return this.connection;
	}

	/** The URL for the next connection; {@code null} if there is none. */
	private synchronized @Nullable URI url() {
		List<URI> usable = this.peer.urls()
			.get()
			.stream()
			.flatMap(this.peer.credentials()::urls)
			.flatMap(PeerLink::usable)
			.toList();
		this.attempted = usable.isEmpty() ? null : usable.get(this.ended % usable.size());
		return this.attempted;
	}

	/**
	 * Skips URLs without a host and a port, such as those of unix sockets. As in etcd,
	 * clients can add members with them.
	 */
	private static Stream<URI> usable(String url) {
		try {
			return EtcdUrl.address(url).isPresent() ? Stream.of(new URI(url)) : Stream.empty();
		}
		catch (URISyntaxException ex) {
			return Stream.empty();
		}
	}

	private PeerConnection connect(@Nullable URI url) {
		PeerSocket.Target target = (url != null) ? new PeerSocket.Target(url, this.peer.headers(),
				this.peer.credentials(), 2 * this.peer.electionNanos()) : null;
		return new PeerConnection(new PeerRoute(target, this.inbound, this.timeout, this.peer.blocking(), this::failed),
				this.peer, this);
	}

	/** How the member was reached; {@code null} if it is not connected yet. */
	@Nullable PeerRoute route() {
		PeerConnection current = connection();
		return (current != null && current.reach()) ? current.route() : null;
	}

	InboundConnections inbound() {
		return this.inbound;
	}

	/** The recent round-trip time, capped at the election timeout. */
	long roundTripNanos() {
		PeerConnection current = this.connection;
		return (current != null) ? Math.min(current.roundTripNanos(), this.peer.electionNanos()) : 0;
	}

	/** Called by any thread when a connection has ended. */
	synchronized void ended(PeerConnection old, String reason) {
		if (this.connection == old) {
			this.connection = null;
			this.ended++;
			this.build = null;
			this.failure = reason;
			if (!old.wasOpen() && !this.closed && !this.peer.isSelf()) {
				reportUnreachable(reason);
			}
		}
	}

	/**
	 * Logs the first attempt that fails, and warns if a known member stays away. A short
	 * absence is normal, since a member reopens its data after a snapshot. A message only
	 * counts as logged if its level is enabled, since an application can initialize its
	 * logging after this member has started.
	 */
	private synchronized void reportUnreachable(String reason) {
		long now = System.nanoTime();
		if (!this.unreachable) {
			this.unreachable = true;
			this.warningNanos = now + ABSENCE_NANOS;
		}
		Level level = (this.process.isEmpty() || now - this.warningNanos < 0) ? Level.INFO : Level.WARN;
		if (this.reported != level && logger.isEnabledForLevel(level)) {
			this.reported = level;
			logger.atLevel(level)
				.log("Member {} at {} cannot be reached: {}", Long.toHexString(this.peer.memberId()),
						(this.attempted != null) ? this.attempted : "no known address", reason);
		}
	}

	/** Called when this member could not connect. The other one may still call back. */
	private void failed(Status status) {
		String reason = PeerException.describe(status);
		PeerRefusal last = this.refusal;
		synchronized (this) {
			if (status.getCause() instanceof PeerRefusal refused) {
				this.refusal = refused;
			}
			this.failure = reason;
			if (status.getCause() instanceof SSLException) {
				this.retryNanos = System.nanoTime() + HANDSHAKE_NANOS;
			}
			else if ((status.getCause() == null || status.getCause() instanceof PeerRefusal) && this.connection != null
					&& !this.connection.isOpen()) {
				// The member may still be starting. Back off, so that handshakes do not
				// take the CPU time that it needs.
				long now = System.nanoTime();
				this.retryNanos = now + Math.min(HANDSHAKE_NANOS, 2 * (now - this.connectingNanos));
			}
		}
		// Every reconnect is rejected again, so report each reason only once.
		if (status.getCause() instanceof PeerRefusal refused && (last == null || !last.reason().equals(reason))) {
			this.peer.refusals().accept(refused);
		}
	}

	/** Called when the member has accepted the first stream, with these headers. */
	void accepted(Metadata response) {
		this.refusal = null;
		this.version = String.valueOf(response.get(PeerMethods.VERSION));
		this.build = Build.decode(response.get(PeerMethods.BUILD));
		this.process = String.valueOf(response.get(PeerMethods.PROCESS));
		this.unreachable = false;
		if (this.reported != null) {
			this.reported = null;
			logger.info("Member {} is connected", Long.toHexString(this.peer.memberId()));
		}
		if (!this.peer.isSelf()) {
			// Startup scripts wait for this line, which etcd logs.
			etcdLogger.atInfo()
				.addKeyValue("stream-reader-type", "stream Message")
				.addKeyValue("local-member-id", this.peer.headers().get(PeerMethods.FROM))
				.addKeyValue("remote-peer-id", Long.toHexString(this.peer.memberId()))
				.log("established TCP streaming connection with remote peer");
		}
	}

	/** Why the member is not connected; empty if it is. */
	public String failure() {
		PeerConnection current = this.connection;
		return (current != null && current.isOpen()) ? "" : this.failure;
	}

	/** Returns the kind of rejection, if the {@link #failure()} is a rejection. */
	public Optional<PeerRefusal.Kind> refusal() {
		String reason = failure();
		return Optional.ofNullable(this.refusal).filter((last) -> last.reason().equals(reason)).map(PeerRefusal::kind);
	}

	/** The version of the member; empty if it was never connected. */
	public String version() {
		return this.version;
	}

	/** Returns the build of the member, {@code null} while it is not connected. */
	public @Nullable Build build() {
		return failure().isEmpty() ? this.build : null;
	}

	String process() {
		return this.process;
	}

	void expire(long nowNanos) {
		PeerConnection current;
		synchronized (this) {
			current = this.connection;
		}
		if (current != null) {
			current.expire(nowNanos);
			repeatHeartbeat(current, nowNanos);
		}
	}

	/**
	 * Repeats the last heartbeat on a slow network, so that the member does not start an
	 * election. SOFAJRaft only sends a heartbeat after the response to the previous one.
	 */
	private void repeatHeartbeat(PeerConnection current, long nowNanos) {
		Heartbeat last = this.heartbeat;
		long interval = this.peer.electionNanos() / 4;
		long age = nowNanos - last.nanos;
		if (last.term() > 0 && age > interval && age < roundTripNanos() && nowNanos - this.repeatedNanos > interval) {
			this.repeatedNanos = nowNanos;
			current.notify(MessageKind.COMMITTED, last.request);
		}
	}

	/**
	 * Called when the member has confirmed to the leader of a term that it has the log up
	 * to an index.
	 */
	synchronized void matched(long term, long index) {
		Matched before = this.matched;
		if (term > before.term || (term == before.term && index > before.index)) {
			this.matched = new Matched(term, index);
		}
	}

	/**
	 * The last index that the member has confirmed to the leader of a term; 0 if it is
	 * not known.
	 */
	public long matchIndex(long term) {
		Matched known = this.matched;
		return (known.term == term) ? known.index : 0;
	}

	/** Called when a newly committed batch contains one of the member's proposals. */
	void awaiting(long committedIndex) {
		this.awaitedCommit = committedIndex;
	}

	/** Whether clients of the member may be waiting for the committed index. */
	boolean isAwaiting() {
		return this.awaitedCommit > this.sentCommit;
	}

	/** Called when the committed index is sent to the member. */
	void sending(long committedIndex) {
		this.sentCommit = committedIndex;
	}

	/**
	 * Sends the committed index to the member, if it has all entries up to it and was not
	 * notified yet.
	 * @param term the term in which this member leads
	 * @param index the committed index
	 * @param notice creates a heartbeat with the committed index
	 * @return whether the member knows that all of its entries are committed
	 */
	boolean sendCommit(long term, long index, Supplier<AppendEntriesRequest> notice) {
		long matched = matchIndex(term);
		if (matched >= index && this.sentCommit < index) {
			PeerConnection current = connection();
			if (current != null) {
				sending(index);
				current.notify(MessageKind.COMMITTED, notice.get());
			}
		}
		return matched <= this.sentCommit;
	}

	/**
	 * Called for each heartbeat. Returns whether the heartbeat is much later than
	 * planned. An unresponsive member gets fewer heartbeats, which does not count as
	 * late.
	 */
	boolean isHeartbeatLate(AppendEntriesRequest request, long limitNanos) {
		Heartbeat before = this.heartbeat;
		Heartbeat now = new Heartbeat(request, System.nanoTime());
		this.heartbeat = now;
		return before.term() == now.term() && now.nanos - before.nanos > limitNanos
				&& this.respondedNanos - before.nanos >= 0;
	}

	void responded() {
		this.respondedNanos = System.nanoTime();
		this.everResponded = true;
	}

	/** Whether the member has responded within the last election timeout. */
	public boolean isActive() {
		return this.everResponded && System.nanoTime() - this.respondedNanos < this.peer.electionNanos();
	}

	void close() {
		synchronized (this) {
			this.closed = true;
		}
		disconnect("this member is stopping");
	}

	/** Closes the connection, if there is one. */
	void disconnect(String reason) {
		PeerConnection last;
		synchronized (this) {
			last = this.connection;
		}
		if (last != null) {
			last.end(reason);
		}
	}

	/**
	 * The settings and collaborators of a link.
	 *
	 * @param memberId the id of the other member
	 * @param urls returns its current peer URLs
	 * @param headers the headers of calls to it
	 * @param credentials the credentials of this member
	 * @param blocking runs blocking work without a limit of threads
	 * @param electionNanos the election timeout
	 * @param notTaken receives the ids of proposals that were certainly not appended
	 * @param refusals receives the reasons for which the other member rejects this one
	 * @param receiver returns the handlers of this member, {@code null} if there are none
	 * @param metrics the metrics of the other member
	 * @param maxBytes returns the memory limit for in-flight requests
	 */
	record Settings(long memberId, Supplier<List<String>> urls, Metadata headers, PeerCredentials credentials,
			Executor blocking, long electionNanos, LongConsumer notTaken, Consumer<PeerRefusal> refusals,
			Supplier<@Nullable PeerReceiver> receiver, ClusterMetrics.Peer metrics, LongSupplier maxBytes) {

		/**
		 * Whether the link connects to this member's own address, to detect a duplicate
		 * process.
		 */
		boolean isSelf() {
			return Long.toHexString(this.memberId).equals(this.headers.get(PeerMethods.FROM));
		}

		/** Whether the peer port would accept the member. */
		boolean allowsCallBacks() {
			PeerReceiver current = this.receiver.get();
			return current != null && !isSelf() && !current.removed().test(this.memberId);
		}

	}

	private record Heartbeat(AppendEntriesRequest request, long nanos) {

		long term() {
			return this.request.getTerm();
		}

	}

	private record Matched(long term, long index) {
	}

}
