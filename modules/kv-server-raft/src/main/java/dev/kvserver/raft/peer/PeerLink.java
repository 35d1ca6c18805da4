package dev.kvserver.raft.peer;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.net.ssl.SSLException;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.MessageLite;
import dev.kvserver.server.flags.EtcdUrl;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * Connects to another member when necessary. Each connection uses the current URLs of the
 * member and resolves their hosts again. After a failure, the next URL is used.
 * Thread-safe; no method blocks.
 */
final class PeerLink implements PeerConnection.Listener {

	private static final long PING_SECONDS = 10;

	/** The time before another handshake, which takes much processor time. */
	private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final Supplier<List<String>> urls;

	private final Metadata headers;

	private final PeerCredentials credentials;

	private final Executor blocking;

	private final long electionNanos;

	private final LongConsumer notTaken;

	private final Consumer<String> refusals;

	/**
	 * The last reason that was reported; empty after the member has accepted this one.
	 */
	private volatile String refusal = "";

	/** Why there is no connection; empty if there is one. */
	private volatile String failure = "not connected yet";

	/** The last known version of the member; empty if unknown. */
	private volatile String version = "";

	/** The last known number of its process; empty if unknown. */
	private volatile String process = "";

	private final ClusterMetrics.Peer metrics;

	/** Only changed while this is locked. */
	private volatile @Nullable PeerConnection connection;

	/** The URL of the last connection; guarded by this. */
	private @Nullable URI connectedUrl;

	/** The number of closed connections; guarded by this. */
	private int ended;

	/** When the next connection may be opened; guarded by this. */
	private long retryNanos = System.nanoTime();

	/** Guarded by this. */
	private boolean closed;

	private volatile Matched matched = new Matched(0, 0);

	/** The last committed index that was sent to the member. */
	private volatile long sentCommit;

	/** The last committed index for which clients of the member may be waiting. */
	private volatile long awaitedCommit;

	private volatile Heartbeat heartbeat = new Heartbeat(0, 0);

	private volatile long respondedNanos;

	private volatile boolean everResponded;

	PeerLink(Supplier<List<String>> urls, Metadata headers, PeerCredentials credentials, Executor blocking,
			long electionNanos, LongConsumer notTaken, Consumer<String> refusals, ClusterMetrics.Peer metrics) {
		this.urls = urls;
		this.headers = headers;
		this.credentials = credentials;
		this.blocking = blocking;
		this.electionNanos = electionNanos;
		this.notTaken = notTaken;
		this.refusals = refusals;
		this.metrics = metrics;
	}

	void call(Lane lane, MessageKind kind, MessageLite request, long timeoutNanos, PeerCallback callback) {
		PeerConnection current = connection();
		if (current == null) {
			callback.failed(
					PeerException.unreachable(this.urls.get().isEmpty() ? "its address is not known" : this.failure));
			return;
		}
		current.call(lane, kind, request, timeoutNanos, callback);
	}

	void propose(long id, byte[] entry, boolean single) {
		PeerConnection current = connection();
		if (current == null) {
			this.notTaken.accept(id);
			return;
		}
		current.propose(id, entry, single);
	}

	/** Whether the member is connected. Starts to connect if it is not. */
	boolean isReachable() {
		PeerConnection current = connection();
		return current != null && current.reach();
	}

	private synchronized @Nullable PeerConnection connection() {
		if (this.connection == null && !this.closed && System.nanoTime() - this.retryNanos >= 0) {
			URI url = url();
			if (url != null) {
				this.connectedUrl = url;
				this.connection = connect(url);
			}
		}
		return this.connection;
	}

	/** The URL for the next connection; {@code null} if there is none. */
	private synchronized @Nullable URI url() {
		List<URI> usable = this.urls.get().stream().flatMap(PeerLink::usable).toList();
		return usable.isEmpty() ? null : usable.get(this.ended % usable.size());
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

	private PeerConnection connect(URI url) {
		PeerSocket.Target target = new PeerSocket.Target(url, this.headers, this.credentials, 2 * this.electionNanos);
		return new PeerConnection(target, this.blocking, 2 * this.electionNanos, this.notTaken, this, this.metrics);
	}

	/**
	 * Creates a separate connection for large transfers; {@code null} if there is no
	 * address. Blocks on DNS. The caller must close it.
	 */
	@Nullable ManagedChannel separate(EventLoopGroup thread) {
		URI url = separateUrl();
		InetSocketAddress address = (url != null) ? withoutName(url) : null;
		return (url == null || address == null) ? null
				: NettyChannelBuilder.forAddress(address, this.credentials.of(url))
					.overrideAuthority(url.getAuthority())
					.eventLoopGroup(thread)
					.channelType(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
					.directExecutor()
					.disableRetry()
					.proxyDetector((server) -> null)
					.maxInboundMessageSize(PeerMethods.MESSAGE_BYTES_MAX)
					.keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
					.keepAliveTimeout(2 * this.electionNanos, TimeUnit.NANOSECONDS)
					.build();
	}

	private synchronized @Nullable URI separateUrl() {
		return this.closed ? null : (this.connection != null) ? this.connectedUrl : url();
	}

	/** gRPC refuses addresses with an underscore in their name. */
	private static @Nullable InetSocketAddress withoutName(URI url) {
		InetSocketAddress named = EtcdUrl.address(url.toString()).orElseThrow();
		try {
			InetAddress[] all = InetAddress.getAllByName(named.getHostString());
			InetAddress any = all[ThreadLocalRandom.current().nextInt(all.length)];
			return new InetSocketAddress(InetAddress.getByName(any.getHostAddress()), named.getPort());
		}
		catch (UnknownHostException ex) {
			return null;
		}
	}

	Metadata headers() {
		return this.headers;
	}

	@Override
	public synchronized void ended(PeerConnection old, String reason) {
		if (this.connection == old) {
			this.connection = null;
			this.ended++;
			this.failure = reason;
		}
	}

	@Override
	public synchronized void failed(Throwable cause) {
		if (cause instanceof SSLException) {
			this.retryNanos = System.nanoTime() + HANDSHAKE_NANOS;
		}
	}

	@Override
	public void accepted(Metadata response) {
		this.refusal = "";
		this.failure = "";
		this.version = String.valueOf(response.get(PeerMethods.VERSION));
		this.process = String.valueOf(response.get(PeerMethods.PROCESS));
	}

	/** Each connection is rejected again, but only the first one is worth a report. */
	@Override
	public void refused(String reason) {
		if (!reason.equals(this.refusal)) {
			this.refusal = reason;
			this.refusals.accept(reason);
		}
	}

	/** Why the member is not connected; empty if it is. */
	String failure() {
		return this.failure;
	}

	String version() {
		return this.version;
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
	long matchIndex(long term) {
		Matched known = this.matched;
		return (known.term == term) ? known.index : 0;
	}

	/** Called when the member has proposed an entry up to a committed index. */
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
	 * Whether the leader of a term sends a heartbeat much later than planned. A member
	 * that does not respond gets fewer heartbeats, which is not counted.
	 */
	boolean isHeartbeatLate(long term, long limitNanos) {
		Heartbeat before = this.heartbeat;
		Heartbeat now = new Heartbeat(term, System.nanoTime());
		this.heartbeat = now;
		return before.term == term && now.nanos - before.nanos > limitNanos && this.respondedNanos - before.nanos >= 0;
	}

	/** Called when the member has responded. */
	void responded() {
		this.respondedNanos = System.nanoTime();
		this.everResponded = true;
	}

	/** Whether the member has responded within the last election timeout. */
	boolean isActive() {
		return this.everResponded && System.nanoTime() - this.respondedNanos < this.electionNanos;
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

	private record Heartbeat(long term, long nanos) {
	}

	private record Matched(long term, long index) {
	}

}
