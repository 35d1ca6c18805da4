package dev.kvserver.raft.internal.peer;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import dev.kvserver.api.internal.Reasons;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another member, with a stream for each type that is used. It is never
 * repaired: when a stream fails, the whole connection is closed, and the next message
 * opens a new one.
 */
final class PeerConnection {

	/**
	 * The maximum number of in-flight bytes at which the calling thread still writes to
	 * the socket directly. This many bytes always fit into the socket buffer.
	 */
	private static final int MAX_DIRECT_BYTES = Http2Frames.MAX_PAYLOAD_BYTES - Http2Frames.MESSAGE_HEAD_BYTES;

	/** The maximum interval between probes, as long as they are answered. */
	private static final long MAX_PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

	private final PeerRoute route;

	private final PeerLink.Settings peer;

	private final PeerLink link;

	private final ClusterMetrics.Peer metrics;

	/** Guarded by itself. */
	private final Map<StreamType, PeerStream> streams = new EnumMap<>(StreamType.class);

	private final Map<Long, Call> calls = new ConcurrentHashMap<>();

	/**
	 * The connections opened at the other member's request; guarded by {@link #streams}.
	 */
	private final List<ReverseConnection> callBacks = new ArrayList<>();

	private final AtomicLong lastId = new AtomicLong();

	private final AtomicLong bytes = new AtomicLong();

	/** The number of the other process; {@code null} until it has accepted a stream. */
	private volatile @Nullable String process;

	private volatile @Nullable PeerException end;

	private final Probe probe = new Probe();

	/** The estimated round-trip time, which rises at once and decays slowly. */
	private volatile long roundTripNanos;

	/**
	 * Creates the connection. The first message starts to connect.
	 * @param route how the other member is reached
	 * @param peer the other member
	 * @param link is notified of the state of the connection
	 */
	PeerConnection(PeerRoute route, PeerLink.Settings peer, PeerLink link) {
		this.route = route;
		this.peer = peer;
		this.link = link;
		this.metrics = peer.metrics();
	}

	/** Sends a request. */
	void call(StreamType streamType, MessageKind kind, MessageLite request, long timeoutNanos, PeerCallback callback) {
		long id = this.lastId.incrementAndGet();
		byte[] message = PeerMessage.encode(kind, id, request);
		long before = this.bytes.getAndAdd(message.length);
		// Check the size without this message. Otherwise, a message larger than the limit
		// could never be sent.
		if (streamType == StreamType.ENTRIES && before > this.peer.maxBytes().getAsLong()) {
			this.bytes.addAndGet(-message.length);
			this.metrics.sendFailures().increment();
			callback.failed(PeerException.unreachable("too many requests are pending"));
			return;
		}
		long now = System.nanoTime();
		PeerStream stream;
		try {
			stream = stream(streamType);
		}
		catch (Throwable ex) {
			// There may be no memory for another thread.
			this.bytes.addAndGet(-message.length);
			callback.failed(PeerException.unreachable(Reasons.of(ex)));
			return;
		}
		boolean prompt = streamType == StreamType.CONTROL && (kind == MessageKind.PROBE || kind == MessageKind.APPEND)
				&& stream.isAccepted();
		this.calls.put(id, new Call(callback, stream, streamType, prompt, message.length, now, timeoutNanos));
		stream.send(message, before + message.length <= MAX_DIRECT_BYTES);
		PeerException ended = this.end;
		if (ended != null) {
			fail(id, ended);
		}
	}

	/**
	 * Sends a proposal. There is only a response if it was not appended.
	 * @param id the id of the proposal
	 * @param entry the entry as it is logged
	 * @param term the only term in which it may be appended
	 * @param single whether the other member has received all earlier ones
	 */
	void propose(long id, byte[] entry, long term, boolean single) {
		byte[] message = PeerMessage.encode(MessageKind.PROPOSAL, id, entry);
		stream(StreamType.PROPOSALS).propose(message, term, single && message.length <= MAX_DIRECT_BYTES);
	}

	/** Sends a message without a response. */
	void notify(MessageKind kind, MessageLite message) {
		byte[] encoded = PeerMessage.encode(kind, 0, message);
		stream(StreamType.CONTROL).send(encoded, this.bytes.get() + encoded.length <= MAX_DIRECT_BYTES);
	}

	private PeerStream stream(StreamType streamType) {
		PeerStream stream;
		synchronized (this.streams) {
			stream = this.streams.computeIfAbsent(streamType,
					(any) -> new PeerStream(this, this.route, this.peer.notTaken()));
		}
		if (this.end != null) {
			stream.close();
		}
		return stream;
	}

	/**
	 * Called when the other member has accepted a stream. Returns whether the stream can
	 * be used, which requires that all streams lead to the same process.
	 */
	boolean opened(Metadata headers) {
		String number = String.valueOf(headers.get(PeerMethods.PROCESS));
		boolean first;
		synchronized (this.streams) {
			first = this.process == null && this.end == null;
			if (first) {
				this.link.accepted(headers);
				this.process = number;
				this.metrics.connected().increment();
			}
		}
		if (!number.equals(this.process)) {
			end("the member was started again");
			return false;
		}
		if (first) {
			this.probe.send(System.nanoTime());
		}
		return true;
	}

	/** Whether the other member has ever accepted a stream. */
	boolean wasOpen() {
		return this.process != null;
	}

	boolean isOpen() {
		return this.process != null && this.end == null;
	}

	/** Whether the other member has accepted a stream. Opens one if there is none. */
	boolean reach() {
		stream(StreamType.CONTROL);
		return isOpen();
	}

	PeerRoute route() {
		return this.route;
	}

	/** The recent round-trip time; 0 if it is not known. */
	long roundTripNanos() {
		return this.roundTripNanos;
	}

	void sending(byte[] message) {
		this.metrics.sentBytes().add(message.length);
	}

	/** Processes a message of the other member. */
	void received(byte[] message) {
		this.metrics.receivedBytes().add(message.length);
		MessageKind kind = PeerMessage.kind(message);
		if (kind == MessageKind.PROPOSAL) {
			this.peer.notTaken().accept(PeerMessage.id(message));
		}
		else if (kind == MessageKind.CALL_BACK || kind == MessageKind.CALL_BACK_WITH_SNAPSHOT) {
			callBack(message);
		}
		else {
			responded(message);
		}
	}

	private void callBack(byte[] request) {
		PeerSocket.Target target = this.route.target();
		if (target == null || !this.peer.allowsCallBacks()) {
			return;
		}
		ReverseConnection callBack = new ReverseConnection(target, request, this.peer);
		synchronized (this.streams) {
			if (this.end == null) {
				this.callBacks.add(callBack);
				callBack.start();
			}
		}
	}

	private void responded(byte[] message) {
		Call call = this.calls.remove(PeerMessage.id(message));
		if (call != null) {
			this.bytes.addAndGet(-call.bytes);
			if (call.streamType == StreamType.CONTROL) {
				this.metrics.roundTrips().end(call.sinceNanos);
			}
			if (call.prompt) {
				long before = this.roundTripNanos;
				long now = System.nanoTime();
				this.roundTripNanos = Math.max(now - call.sinceNanos, before - before / 8);
				this.route.timeout().responded(now - call.sinceNanos, now);
			}
			call.callback.responded(message);
		}
	}

	private void fail(long id, PeerException failure) {
		Call call = this.calls.remove(id);
		if (call != null) {
			this.bytes.addAndGet(-call.bytes);
			this.metrics.sendFailures().increment();
			call.callback.failed(failure);
		}
	}

	/**
	 * Fails calls that have timed out, and sends a probe. Closes the connection if there
	 * is no response at all on one of its streams. Requests with entries do not time out
	 * while responses to earlier requests keep arriving, since they would only be resent.
	 */
	void expire(long nowNanos) {
		long limit = this.route.timeout().nanos();
		boolean silent = false;
		for (Map.Entry<Long, Call> entry : this.calls.entrySet()) {
			Call call = entry.getValue();
			long silentNanos = call.stream.silentNanos(call.sinceNanos, nowNanos);
			if (call.streamType == StreamType.ENTRIES) {
				silent |= silentNanos > Math.max(call.timeoutNanos, limit);
			}
			else if (call.callback == this.probe) {
				silent |= silentNanos > limit || (silentNanos > limit / 2 && isBrokenOneWay(nowNanos - limit / 4));
			}
			else if (nowNanos - call.sinceNanos >= call.timeoutNanos) {
				fail(entry.getKey(), PeerException.timeout());
			}
		}
		List<PeerStream> current;
		synchronized (this.streams) {
			current = List.copyOf(this.streams.values());
			this.callBacks.removeIf((callBack) -> callBack.expire(nowNanos, limit));
		}
		if (silent || current.stream().anyMatch((stream) -> stream.isSilent(nowNanos))) {
			this.route.timeout().needed(limit, nowNanos);
			end(PeerRoute.NO_RESPONSE);
		}
		else if (isOpen()) {
			this.probe.repeat(nowNanos);
		}
	}

	/**
	 * Whether the unresponsive member's probes still arrive. If they do, later attempts
	 * prefer call backs.
	 */
	private boolean isBrokenOneWay(long sinceNanos) {
		InboundConnections inbound = this.route.inbound();
		boolean running = inbound.hasProbed(inbound.current(sinceNanos), sinceNanos);
		if (running) {
			inbound.prefer();
		}
		return running;
	}

	/** Closes the connection. Can be called by any thread, and repeatedly. */
	void end(String reason) {
		PeerException failure = PeerException.unreachable(reason);
		List<PeerStream> last;
		synchronized (this.streams) {
			if (this.end != null) {
				return;
			}
			this.end = failure;
			last = List.copyOf(this.streams.values());
			this.callBacks.forEach(ReverseConnection::close);
			if (this.process != null) {
				this.metrics.disconnected().increment();
			}
		}
		this.link.ended(this, reason);
		last.forEach(PeerStream::close);
		this.calls.keySet().forEach((id) -> fail(id, failure));
	}

	/** Tests the connection, with one request at a time. */
	private final class Probe implements PeerCallback {

		private volatile boolean answered;

		private volatile long sentNanos;

		void repeat(long nowNanos) {
			long interval = Math.min(MAX_PROBE_NANOS, PeerConnection.this.peer.electionNanos() / 4);
			if (this.answered && nowNanos - this.sentNanos >= interval) {
				send(nowNanos);
			}
		}

		void send(long nowNanos) {
			this.answered = false;
			this.sentNanos = nowNanos;
			call(StreamType.CONTROL, MessageKind.PROBE, Empty.getDefaultInstance(), Long.MAX_VALUE, this);
		}

		@Override
		public void responded(byte[] message) {
			this.answered = true;
		}

		@Override
		public void failed(PeerException failure) {
			this.answered = true;
		}

	}

	/**
	 * A request that is waiting for its response.
	 *
	 * @param prompt whether the receiver responds at once, so that the response time
	 * measures the round trip
	 */
	private record Call(PeerCallback callback, PeerStream stream, StreamType streamType, boolean prompt, int bytes,
			long sinceNanos, long timeoutNanos) {
	}

}
