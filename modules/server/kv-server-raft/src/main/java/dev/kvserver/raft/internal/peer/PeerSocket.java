package dev.kvserver.raft.internal.peer;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import com.google.common.base.Strings;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;

/**
 * A connection to another member with a single gRPC call, which has messages in both
 * directions. It is a blocking socket with a thread that reads, so that any thread can
 * also write to it. The channels of grpc-java pass all messages to an event loop, and
 * that handoff takes longer than the send itself.
 */
final class PeerSocket implements PeerCall {

	/** The flow-control window for messages of the other member. */
	private static final int WINDOW_BYTES = 2 * PeerMethods.MAX_MESSAGE_BYTES;

	/**
	 * The window for a snapshot. The sender's event loop can encrypt a whole window
	 * before it reads again, and its other connections wait that long.
	 */
	private static final int SNAPSHOT_WINDOW_BYTES = 2 << 20;

	/**
	 * The idle time after which a ping is sent. A member accepts at most one ping every 5
	 * seconds.
	 */
	private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(6);

	private final Target target;

	private final MethodDescriptor<byte[], byte[]> method;

	private final Listener listener;

	private final HandshakeSocket socket = new HandshakeSocket();

	private final SendWindow window = new SendWindow();

	private final PeerOutput output;

	private final DefaultHttp2HeadersDecoder headers = new DefaultHttp2HeadersDecoder();

	private final PeerMessageReader messages;

	private volatile long receivedNanos = System.nanoTime();

	/** When the last ping was sent. */
	private long pingedNanos = this.receivedNanos;

	/** The bytes received since the last window update. */
	private int unreturned;

	/**
	 * Creates the socket without connecting.
	 * @param target the other member
	 * @param method the method of the call
	 * @param blocking runs blocking work without a limit of threads
	 * @param listener is notified by the thread that reads
	 */
	PeerSocket(Target target, MethodDescriptor<byte[], byte[]> method, Executor blocking, Listener listener) {
		this.method = method;
		this.target = target;
		this.listener = listener;
		this.output = new PeerOutput(blocking, this.window, this::close);
		this.messages = new PeerMessageReader(listener);
	}

	/**
	 * Connects and reads until the connection is closed. Blocks. The TLS handshake has no
	 * timeout of its own, so the owner must close the socket if it takes too long.
	 */
	void run() {
		Status end;
		try {
			end = read(connect());
		}
		catch (Throwable ex) {
			// Includes OutOfMemoryError, since the listener must always be notified.
			end = Status.UNAVAILABLE.withCause(ex);
		}
		close();
		this.listener.ended(end);
	}

	private DataInputStream connect() throws IOException {
		URI url = this.target.url();
		InetSocketAddress named = EtcdUrl.address(url.toString()).orElseThrow();
		InetAddress[] addresses = InetAddress.getAllByName(named.getHostString());
		InetAddress address = addresses[ThreadLocalRandom.current().nextInt(addresses.length)];
		int timeout = (int) TimeUnit.NANOSECONDS.toMillis(this.target.connectNanos());
		this.socket.connect(new InetSocketAddress(address, named.getPort()), timeout);
		this.socket.setTcpNoDelay(true);
		Socket secured = this.target.credentials().secure(this.socket, url);
		if (this.method == PeerMethods.CALL_BACK) {
			this.target.credentials().requireAllowed(secured);
		}
		OutputStream out = secured.getOutputStream();
		out.write(Http2Frames.start(url.getScheme(), url.getRawAuthority(), this.method.getFullMethodName(),
				this.target.headers(), windowBytes()));
		if (this.method.getType().clientSendsOneMessage()) {
			send(new byte[0], false);
			endRequests();
		}
		this.output.open(out);
		return new DataInputStream(new BufferedInputStream(secured.getInputStream(), Http2Frames.MAX_PAYLOAD_BYTES));
	}

	/** Returns how the other member has ended the call. */
	private Status read(DataInputStream in) throws IOException, Http2Exception {
		while (true) {
			int lengthAndType = in.readInt();
			int length = lengthAndType >>> 8;
			if (length > Http2Frames.MAX_PAYLOAD_BYTES) {
				throw new IOException("the other side does not speak HTTP/2");
			}
			int flags = in.readByte();
			int stream = in.readInt();
			byte[] payload = new byte[length];
			in.readFully(payload);
			this.receivedNanos = System.nanoTime();
			switch (lengthAndType & 0xff) {
				case Http2FrameTypes.DATA -> {
					if ((flags & Http2Flags.END_STREAM) != 0) {
						throw new IOException("the call has ended without a status");
					}
					data(payload);
				}
				case Http2FrameTypes.HEADERS -> {
					Metadata metadata = metadata(payload, flags);
					if ((flags & Http2Flags.END_STREAM) != 0) {
						return status(metadata);
					}
					this.socket.accepted();
					this.listener.accepted(metadata);
				}
				case Http2FrameTypes.RST_STREAM ->
					throw new IOException("the stream was reset with code " + ByteBuffer.wrap(payload).getInt());
				case Http2FrameTypes.SETTINGS -> {
					if ((flags & Http2Flags.ACK) == 0) {
						settings(ByteBuffer.wrap(payload));
					}
				}
				case Http2FrameTypes.PING -> {
					if ((flags & Http2Flags.ACK) == 0) {
						send(Http2FrameTypes.PING, Http2Flags.ACK, payload);
					}
				}
				case Http2FrameTypes.WINDOW_UPDATE -> this.window.update(stream, ByteBuffer.wrap(payload).getInt());
				default -> {
					// Other frame types have no effect on a single stream.
				}
			}
		}
	}

	private int windowBytes() {
		return (this.method == PeerMethods.SNAPSHOT) ? SNAPSHOT_WINDOW_BYTES : WINDOW_BYTES;
	}

	private void data(byte[] payload) throws IOException {
		this.messages.read(ByteBuffer.wrap(payload));
		this.unreturned += payload.length;
		if (this.unreturned >= windowBytes() / 2) {
			this.output.send(Http2Frames.windowUpdate(Http2Frames.CONNECTION, this.unreturned), false);
			this.output.send(Http2Frames.windowUpdate(Http2Frames.STREAM, this.unreturned), false);
			this.unreturned = 0;
		}
	}

	private Metadata metadata(byte[] block, int flags) throws IOException, Http2Exception {
		if ((flags & Http2Flags.END_HEADERS) == 0) {
			throw new IOException("the headers are too large");
		}
		Http2Headers fields = this.headers.decodeHeaders(Http2Frames.STREAM, Unpooled.wrappedBuffer(block));
		CharSequence status = fields.status();
		if (status != null && !"200".contentEquals(status)) {
			throw new IOException("the response has the HTTP status " + status);
		}
		Metadata metadata = new Metadata();
		fields.forEach((field) -> {
			String name = field.getKey().toString();
			if (!name.startsWith(":") && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
				metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), field.getValue().toString());
			}
		});
		return metadata;
	}

	private static Status status(Metadata trailers) {
		String code = trailers.get(Metadata.Key.of("grpc-status", Metadata.ASCII_STRING_MARSHALLER));
		String message = Strings
			.emptyToNull(trailers.get(Metadata.Key.of("grpc-message", Metadata.ASCII_STRING_MARSHALLER)));
		Status status = Status.fromCodeValue((code != null) ? Integer.parseInt(code) : Status.Code.UNKNOWN.value())
			.withDescription(message);
		return (status.getCode() == Status.Code.FAILED_PRECONDITION)
				? status.withCause(PeerRefusal.read(trailers, message)) : status;
	}

	private void settings(ByteBuffer settings) {
		while (settings.hasRemaining()) {
			int name = settings.getShort();
			int value = settings.getInt();
			if (name == Http2Frames.INITIAL_WINDOW_SIZE) {
				this.window.resize(value);
			}
		}
		send(Http2FrameTypes.SETTINGS, Http2Flags.ACK, new byte[0]);
	}

	private void send(int type, int flags, byte[] payload) {
		this.output.send(Http2Frames.frame(type, flags, Http2Frames.CONNECTION, payload), false);
	}

	@Override
	public void send(byte[] message, boolean direct) {
		this.output.send(Http2Frames.message(message), direct);
	}

	/** See {@link PeerOutput#awaitWritten}. */
	boolean awaitWritten(long timeoutNanos) throws InterruptedException, IOException {
		return this.output.awaitWritten(timeoutNanos);
	}

	/** Tells the other member that no message follows. */
	void endRequests() {
		this.output.send(
				Http2Frames.frame(Http2FrameTypes.DATA, Http2Flags.END_STREAM, Http2Frames.STREAM, new byte[0]), false);
	}

	/** Sends a ping if nothing was received for a while, and waits for its response. */
	@Override
	public boolean isSilent(long nowNanos, long limitNanos) {
		long received = this.receivedNanos;
		if (this.pingedNanos - received > 0) {
			return nowNanos - this.pingedNanos > limitNanos;
		}
		if (nowNanos - received > PING_NANOS) {
			this.pingedNanos = nowNanos;
			send(Http2FrameTypes.PING, 0, new byte[Long.BYTES]);
		}
		return false;
	}

	/** Closes the connection, which also ends the threads that use it. Any thread. */
	@Override
	public void close() {
		try {
			this.socket.close();
		}
		catch (IOException ex) {
			// It is closed anyway.
		}
		this.output.close();
	}

	/**
	 * How to connect to a member.
	 *
	 * @param url a URL with a host and a port
	 * @param headers the headers of the call
	 * @param credentials the credentials of this member
	 * @param connectNanos the maximum time to connect, without the TLS handshake
	 */
	record Target(URI url, Metadata headers, PeerCredentials credentials, long connectNanos) {
	}

}
