package dev.kvserver.server.internal.transport.port;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.support.tls.RejectedConnections;
import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.server.tls.TlsOptions;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS state of a port: the current keys, and a thread pool for handshakes. The pool
 * keeps a burst of handshakes from delaying open connections. Its queue holds at most one
 * task per connection. Thread-safe.
 */
final class PortTls implements AutoCloseable {

	/** The first byte of a TLS handshake. No plaintext request starts with this byte. */
	static final byte HANDSHAKE_RECORD = 0x16;

	private static final Logger logger = LoggerFactory.getLogger(PortTls.class);

	private static final int IDLE_SECONDS = 10;

	private volatile TlsOptions options;

	private final long handshakeNanos;

	private final RejectedConnections rejected;

	private final ThreadPoolExecutor handshakes;

	/**
	 * Replaced when keys are reloaded; open connections keep using the previous context.
	 */
	private volatile TlsContext context;

	/**
	 * Loads keys and certificates. Blocks.
	 * @param options the TLS options
	 * @param handshakeNanos how long a handshake may take
	 * @param use the role of the port
	 * @throws TlsException if the keys or certificates cannot be used
	 */
	PortTls(TlsOptions options, long handshakeNanos, PortRole use) {
		this.rejected = new RejectedConnections(use.endpoint(), System::nanoTime);
		this.options = options;
		this.handshakeNanos = handshakeNanos;
		this.context = TlsContext.open(options);
		// Use several threads: on a busy machine, a single thread gets too little CPU
		// time when all clients reconnect.
		int threads = Math.max(4, Runtime.getRuntime().availableProcessors() / 2);
		this.handshakes = new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS,
				new LinkedBlockingQueue<>(), new DefaultThreadFactory("kv-handshake", true));
		this.handshakes.allowCoreThreadTimeOut(true);
	}

	/**
	 * Reloads keys and certificates for new connections. Blocks.
	 * @throws TlsException if they cannot be used; the previous ones are kept
	 */
	void reload() {
		this.context = TlsContext.open(this.options);
		logger.info("Keys and certificates were reloaded");
	}

	/** Replaces the options from which keys and certificates are reloaded. */
	void replaceOptions(TlsOptions same) {
		this.options = same;
	}

	/**
	 * Adds the handlers for TLS to a connection. Called on its event loop.
	 * @param before the handler that precedes the new handlers in the pipeline
	 * @param protocols the protocols that are offered to the client
	 * @param next called after the handshake
	 */
	void addAfter(ChannelHandlerContext before, TlsContext.Protocols protocols, TlsHandshakeHandler.Secured next) {
		TlsContext current = this.context;
		Executor tasks = untilClosed(before.channel(), this.handshakes);
		SslHandler handler = new CountedSslHandler(current.netty(protocols).newEngine(before.alloc()), tasks,
				Connections.account(before.channel()));
		handler.setHandshakeTimeout(this.handshakeNanos, TimeUnit.NANOSECONDS);
		TlsHandshakeHandler stage = new TlsHandshakeHandler(handler, current, this.rejected, next, tasks,
				this.handshakeNanos);
		before.pipeline().addAfter(before.name(), null, stage);
		before.pipeline().addAfter(before.name(), null, new TlsClose(handler));
		before.pipeline().addAfter(before.name(), null, handler);
	}

	/**
	 * Returns an executor that drops the waiting tasks of a connection when the
	 * connection is closed. These tasks reference the connection's whole state, whose
	 * memory is no longer counted after the close.
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // only the listener matters
	static Executor untilClosed(Channel channel, Executor threads) {
		Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
		channel.closeFuture().addListener((closed) -> waiting.clear());
		return (task) -> {
			waiting.add(task);
			threads.execute(() -> {
				Runnable next = waiting.poll();
				if (next != null) {
					next.run();
				}
			});
		};
	}

	/** Ends the threads. No handshake can complete after that. */
	@Override
	public void close() {
		this.handshakes.shutdownNow();
	}

}
