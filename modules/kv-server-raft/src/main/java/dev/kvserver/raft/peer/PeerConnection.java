package dev.kvserver.raft.peer;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

import com.google.protobuf.MessageLite;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another member, with a stream for each used lane. It is never repaired:
 * when a stream fails, the whole connection is closed, and the next message opens a new
 * one.
 */
final class PeerConnection {

	/** Limits the memory for requests to a member that does not read them. */
	private static final long BYTES_MAX = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 8);

	/**
	 * Up to so many bytes may be on their way when a thread writes to a socket itself, so
	 * that they always fit into its buffer.
	 */
	private static final int DIRECT_BYTES_MAX = Http2Frames.PAYLOAD_BYTES_MAX - Http2Frames.MESSAGE_HEAD_BYTES;

	private final PeerSocket.Target target;

	private final Executor blocking;

	private final long silenceNanos;

	/** Receives the ids of proposals that the other member has certainly not appended. */
	private final LongConsumer notTaken;

	private final Listener listener;

	private final ClusterMetrics.Peer metrics;

	/** Guarded by itself. */
	private final Map<Lane, PeerStream> streams = new EnumMap<>(Lane.class);

	private final Map<Long, Call> calls = new ConcurrentHashMap<>();

	private final AtomicLong lastId = new AtomicLong();

	private final AtomicLong bytes = new AtomicLong();

	private volatile boolean open;

	private volatile @Nullable PeerException end;

	/**
	 * Starts to connect.
	 * @param target the other member
	 * @param blocking runs blocking work without a limit of threads
	 * @param silenceNanos the time without a response after which the connection is
	 * closed
	 * @param notTaken receives the ids of proposals that were not appended
	 * @param listener is notified of the state of the connection
	 * @param metrics the metrics of the other member
	 */
	PeerConnection(PeerSocket.Target target, Executor blocking, long silenceNanos, LongConsumer notTaken,
			Listener listener, ClusterMetrics.Peer metrics) {
		this.target = target;
		this.blocking = blocking;
		this.silenceNanos = silenceNanos;
		this.notTaken = notTaken;
		this.listener = listener;
		this.metrics = metrics;
	}

	/** Sends a request. */
	void call(Lane lane, MessageKind kind, MessageLite request, long timeoutNanos, PeerCallback callback) {
		long id = this.lastId.incrementAndGet();
		byte[] message = PeerMessage.encode(kind, id, request);
		long before = this.bytes.getAndAdd(message.length);
		// A single message may exceed the limit, since it could never be sent otherwise.
		if (before > 0 && before + message.length > BYTES_MAX) {
			this.bytes.addAndGet(-message.length);
			this.metrics.sendFailures().increment();
			callback.failed(PeerException.unreachable("too many requests are pending"));
			return;
		}
		long now = System.nanoTime();
		PeerStream stream;
		try {
			stream = stream(lane);
		}
		catch (Throwable ex) {
			// There may be no memory for another thread.
			this.bytes.addAndGet(-message.length);
			callback.failed(PeerException.unreachable(ex.toString()));
			return;
		}
		boolean prompt = lane != Lane.ENTRIES && kind != MessageKind.ASK && kind != MessageKind.INSTALL_SNAPSHOT;
		this.calls.put(id, new Call(callback, stream, lane, prompt, message.length, now, now + timeoutNanos));
		stream.send(message, before + message.length <= DIRECT_BYTES_MAX);
		PeerException ended = this.end;
		if (ended != null) {
			fail(id, ended);
		}
	}

	/**
	 * Sends a proposal. There is only a response if it was not appended.
	 * @param id the id of the proposal
	 * @param entry the entry as it is logged
	 * @param single whether the other member has received all earlier ones
	 */
	void propose(long id, byte[] entry, boolean single) {
		byte[] message = PeerMessage.encode(MessageKind.PROPOSAL, id, entry);
		stream(Lane.PROPOSALS).propose(message, single && message.length <= DIRECT_BYTES_MAX);
	}

	/** Sends a message without a response. */
	void notify(MessageKind kind, MessageLite message) {
		byte[] encoded = PeerMessage.encode(kind, 0, message);
		stream(Lane.CONTROL).send(encoded, this.bytes.get() + encoded.length <= DIRECT_BYTES_MAX);
	}

	private PeerStream stream(Lane lane) {
		synchronized (this.streams) {
			PeerStream stream = this.streams.get(lane);
			if (stream == null) {
				stream = new PeerStream(this, this.target, this.blocking,
						(lane == Lane.PROPOSALS) ? this.notTaken : this::unexpected);
				this.streams.put(lane, stream);
				if (this.end != null) {
					stream.close();
				}
			}
			return stream;
		}
	}

	private void unexpected(long id) {
		throw new IllegalStateException("message " + id + " is no proposal");
	}

	/** Called when the other member has accepted a stream. */
	void opened(Metadata headers) {
		this.listener.accepted(headers);
		synchronized (this.streams) {
			if (!this.open && this.end == null) {
				this.open = true;
				this.metrics.connected().increment();
			}
		}
	}

	/** Called when the other member has rejected this one. */
	void refused(String reason) {
		this.listener.refused(reason);
	}

	/** Called for each cause of the end of a stream. */
	void failed(Throwable cause) {
		if (!this.open) {
			this.listener.failed(cause);
		}
	}

	/** Whether the other member has accepted a stream. Opens one if there is none. */
	boolean reach() {
		stream(Lane.CONTROL);
		return this.open && this.end == null;
	}

	/** Called for each message that is sent. */
	void sending(byte[] message) {
		this.metrics.sentBytes().add(message.length);
	}

	/** Called for each message that is received. */
	void receiving(byte[] message) {
		this.metrics.receivedBytes().add(message.length);
	}

	/** Processes a response. */
	void received(byte[] message) {
		Call call = this.calls.remove(PeerMessage.id(message));
		if (call != null) {
			this.bytes.addAndGet(-call.bytes);
			if (call.lane == Lane.CONTROL) {
				this.metrics.roundTrips().end(call.sinceNanos);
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
	 * Fails calls that have timed out. Closes the connection if there is no response at
	 * all on one of its streams, or none to entries.
	 */
	void expire(long nowNanos) {
		boolean stuck = false;
		for (Map.Entry<Long, Call> entry : this.calls.entrySet()) {
			Call call = entry.getValue();
			long answered = call.stream.answeredNanos();
			if (call.prompt && this.calls.containsKey(entry.getKey())) {
				call.stream.waiting(Math.max(call.sinceNanos, answered + 1));
			}
			if (nowNanos - call.deadlineNanos >= 0) {
				fail(entry.getKey(), PeerException.timeout());
				stuck |= call.lane == Lane.ENTRIES;
			}
		}
		List<PeerStream> current;
		synchronized (this.streams) {
			current = List.copyOf(this.streams.values());
		}
		if (stuck || current.stream().anyMatch((stream) -> stream.isSilent(nowNanos, this.silenceNanos))) {
			end("there was no response in time");
		}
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
			if (this.open) {
				this.metrics.disconnected().increment();
			}
		}
		this.listener.ended(this, reason);
		last.forEach(PeerStream::close);
		this.calls.keySet().forEach((id) -> fail(id, failure));
	}

	/** Is notified by any thread, and must not block. */
	interface Listener {

		/** The other member has accepted a stream, with these headers. */
		void accepted(Metadata headers);

		/** The other member has rejected this one. */
		void refused(String reason);

		/** No connection was possible for this reason. It ends afterwards. */
		void failed(Throwable cause);

		/** The connection has ended. */
		void ended(PeerConnection connection, String reason);

	}

	/**
	 * A request without a response.
	 *
	 * @param prompt whether the response never has to wait for long
	 */
	private record Call(PeerCallback callback, PeerStream stream, Lane lane, boolean prompt, int bytes, long sinceNanos,
			long deadlineNanos) {
	}

}
