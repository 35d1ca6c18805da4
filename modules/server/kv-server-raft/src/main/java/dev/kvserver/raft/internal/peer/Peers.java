package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.options.PeerOptions;
import io.grpc.Metadata;

/**
 * The connections to all other members. Thread-safe except for the methods of the agent.
 * Only the constructor blocks.
 */
public final class Peers implements Agent, AutoCloseable {

	private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

	private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

	private static final long RELOAD_NANOS = TimeUnit.MINUTES.toNanos(1);

	private final MemberIdentity self;

	private final String version;

	private final FormatLevel format;

	private final long process;

	private final Clock clock;

	private final Executor blocking;

	private final LongFunction<List<String>> urls;

	private final PeerCredentials credentials;

	private final PeerOptions options;

	private final long electionNanos;

	private final ClusterMetrics metrics;

	private final LongConsumer notTaken;

	private final BiConsumer<Long, PeerRefusal> refusals;

	/**
	 * Writes the delayed commit notices to the sockets while this member leads.
	 */
	private final ScheduledExecutorService thread = DaemonThreads.timer("kv-commit-notices");

	private final Map<Long, PeerLink> links = new ConcurrentHashMap<>();

	/** URLs that members have sent. The state of this member may have older ones. */
	private final Map<Long, List<String>> announced = new ConcurrentHashMap<>();

	private final CommitNotifier notices;

	private final AtomicLong announcedIndex = new AtomicLong();

	/** The memory for requests to all members. */
	private final long sentBytes;

	/** The number of connections that share the request memory, at least 1. */
	private volatile long connected = 1;

	/**
	 * The minimum request memory per member. It fits two requests, since SOFAJRaft always
	 * allows a second message while the first is in flight.
	 */
	private final long minSentBytes;

	/** The estimated size of append messages, which rises at once and decays slowly. */
	private volatile int messageBytes;

	private volatile @Nullable PeerReceiver receiver;

	/** Whether all connections are closed for a test. */
	private volatile boolean isolated;

	private volatile boolean closed;

	private long loadedNanos;

	private long connectedNanos = System.nanoTime();

	private long polledNanos = System.nanoTime();

	/** Whether the last poll skipped the timeout check. */
	private boolean skipped;

	/**
	 * Creates an instance without connecting.
	 * @param self the configuration of this member; its keys are also used for
	 * connections
	 * @param process a random number that no other process has
	 * @param blocking runs blocking work
	 * @param urls the peer URLs of a member by its id, empty if they are not known
	 * @param notTaken receives the ids of proposals that were certainly not appended
	 * @param refusals receives the ids of members that reject this one, and their
	 * reasons; must not block
	 * @param metrics the metrics of this member
	 */
	public Peers(ClusterMember self, long process, Executor blocking, LongFunction<List<String>> urls,
			LongConsumer notTaken, BiConsumer<Long, PeerRefusal> refusals, ClusterMetrics metrics) {
		this.self = self.identity();
		this.version = self.version();
		this.format = self.format();
		this.process = process;
		this.clock = self.clock();
		this.blocking = blocking;
		this.loadedNanos = this.clock.nanoTime();
		this.urls = (id) -> this.isolated ? List.of()
				: Stream.concat(urls.apply(id).stream(), this.announced.getOrDefault(id, List.of()).stream())
					.distinct()
					.toList();
		this.credentials = new PeerCredentials(self.tls());
		this.options = self.peers();
		this.sentBytes = self.sentBytes();
		this.minSentBytes = 2L * self.limits().maxRequestBytes();
		this.electionNanos = this.options.electionTimeout().toNanos();
		this.metrics = metrics;
		this.notTaken = notTaken;
		this.refusals = refusals;
		this.notices = new CommitNotifier(this.self, this.thread, this.links,
				this.options.heartbeatInterval().toNanos());
	}

	/** Returns the link to a member, which connects when it is used. */
	public PeerLink link(long memberId) {
		PeerLink link = this.links.computeIfAbsent(memberId,
				(id) -> new PeerLink(new PeerLink.Settings(id, () -> this.urls.apply(id),
						PeerMethods.headers(this.self, this.version, this.format.build(), this.process, id),
						this.credentials, this.blocking, this.electionNanos, this.notTaken,
						(reason) -> this.refusals.accept(id, reason), () -> this.receiver, this.metrics.peer(id),
						() -> Math.max(this.minSentBytes, this.sentBytes / this.connected))));
		if (this.closed) {
			link.close();
		}
		return link;
	}

	/**
	 * Sets the handlers for members that cannot connect to this one, and ask it to call
	 * back.
	 * @param handlers the handlers; {@code null} while this member takes no requests
	 */
	public void serve(@Nullable PeerReceiver handlers) {
		this.receiver = handlers;
	}

	MemberIdentity self() {
		return this.self;
	}

	/** Returns the response headers with which this member accepts a call. */
	Metadata accepted() {
		Metadata headers = new Metadata();
		headers.put(PeerMethods.VERSION, this.version);
		headers.put(PeerMethods.BUILD, this.format.build().encode());
		headers.put(PeerMethods.PROCESS, Long.toHexString(this.process));
		return headers;
	}

	/** The longest recent round trip to another member, at most an election timeout. */
	int roundTripMillis() {
		long nanos = 0;
		for (PeerLink link : this.links.values()) {
			nanos = Math.max(nanos, link.roundTripNanos());
		}
		return (int) TimeUnit.NANOSECONDS.toMillis(nanos);
	}

	/**
	 * Notifies the other members that entries are committed. Called by the leader.
	 * @param entries the entries, of which the last one is of the term in which this
	 * member leads
	 */
	public void committed(List<LogEntry> entries) {
		this.notices.committed(entries);
	}

	/** Called before entries of this size are sent to a member. */
	void sendingEntries(int bytes) {
		int before = this.messageBytes;
		this.messageBytes = Math.max(bytes, before - before / 16);
	}

	/** How many messages of the recent size fit into the memory for one member. */
	long messagesThatFit() {
		return this.sentBytes / this.connected / Math.max(1, this.messageBytes);
	}

	void announcing(long committedIndex) {
		this.announcedIndex.accumulateAndGet(committedIndex, Math::max);
	}

	/** The highest committed index that this member has sent to another one. */
	public long announcedIndex() {
		return this.announcedIndex.get();
	}

	CommitNotifier notices() {
		return this.notices;
	}

	/** Called when SOFAJRaft sends a heartbeat. */
	void heartbeat(PeerLink link, AppendEntriesRequest request) {
		if (link.isHeartbeatLate(request, 2 * this.options.heartbeatInterval().toNanos())) {
			this.metrics.lateHeartbeats().increment();
		}
	}

	/**
	 * Returns the metrics of this member.
	 * @return the metrics
	 */
	public ClusterMetrics metrics() {
		return this.metrics;
	}

	/**
	 * Sends a call to another member, usually the leader.
	 * @param memberId the id of the member
	 * @param call the kind of call
	 * @param request the request
	 * @param response receives the response or the failure
	 */
	public void call(long memberId, LeaderCall call, Message request, Completion response) {
		link(memberId).call(StreamType.CONTROL, MessageKind.ASK, PendingLeaderCall.request(call, request),
				2 * this.electionNanos, new PendingLeaderCall(call, response));
	}

	/**
	 * Returns the peer URLs of a member.
	 * @param memberId the id of the member
	 * @return the known URLs, may be empty
	 */
	public List<String> urls(long memberId) {
		return this.urls.apply(memberId);
	}

	/**
	 * Sets additional peer URLs to try for a member.
	 * @param memberId the id of the member
	 * @param current its URLs
	 */
	public void announce(long memberId, List<String> current) {
		this.announced.put(memberId, current);
	}

	public FormatLevel format() {
		return this.format;
	}

	/**
	 * Whether another process has the identity of this member, and is reached at its
	 * address. Connects to this address.
	 * @return {@code true} for a duplicate; {@code false} if there is none or that is not
	 * known yet
	 */
	public boolean isDuplicated() {
		PeerLink own = link(this.self.memberId());
		return own.isReachable() && !own.process().equals(Long.toHexString(this.process));
	}

	/**
	 * Fetches the whole state of another member over a connection of its own. Blocks.
	 * @param memberId the id of the member
	 * @return the parts in order; fails with a {@code StatusRuntimeException}
	 * @throws IOException if the member is not connected yet
	 */
	public SnapshotParts snapshot(long memberId) throws IOException {
		// Use the open connection's address, where the member has confirmed its ID.
		PeerRoute route = link(memberId).route();
		if (route == null) {
			throw new IOException("member " + Long.toHexString(memberId) + " is not connected");
		}
		return new SnapshotParts(route);
	}

	/**
	 * Closes all connections and opens no others, or allows them again.
	 * @param value whether there must not be connections
	 */
	public void isolate(boolean value) {
		this.isolated = value;
		if (value) {
			this.links.values().forEach((link) -> link.disconnect("this member is isolated"));
		}
	}

	/**
	 * Checks timeouts and restores lost connections, so that a new leader can be reached
	 * at once.
	 */
	@Override
	public int doWork() {
		long now = System.nanoTime();
		// Skip the timeout check once after this process was paused, since responses may
		// have arrived and not been read yet.
		boolean paused = now - this.polledNanos > this.electionNanos + POLL_NANOS && !this.skipped;
		this.polledNanos = now;
		this.skipped = paused;
		if (!paused) {
			this.links.values().forEach((link) -> link.expire(now));
		}
		if (now - this.connectedNanos > CONNECT_NANOS) {
			this.connectedNanos = now;
			this.connected = Math.max(1, this.links.values().stream().filter(PeerLink::isReachable).count());
		}
		long loading = this.clock.nanoTime();
		if (loading - this.loadedNanos > RELOAD_NANOS) {
			this.loadedNanos = loading;
			this.blocking.execute(this.credentials::reload);
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return POLL_NANOS;
	}

	/** Closes all connections. */
	@Override
	public void close() {
		this.closed = true;
		this.links.values().forEach(PeerLink::close);
		this.thread.shutdown();
	}

}
