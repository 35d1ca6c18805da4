package dev.kvserver.server.internal.transport.port;

import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLSession;

import dev.kvserver.server.internal.support.tls.RejectedConnections;
import dev.kvserver.server.internal.support.tls.TlsContext;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the end of a connection's TLS handshake. A failed handshake is logged in one
 * line, and not reported to later handlers. Confined to the connection's event loop.
 * <p>
 * After the handshake, the client's certificate is checked on the handshake threads,
 * because the check may read a file. Input that arrives during the check is buffered.
 * Auto-read is off during the check, so at most one read is buffered.
 */
@SuppressWarnings("FutureReturnValueIgnored") // closing is asynchronous
final class TlsHandshakeHandler extends ChannelInboundHandlerAdapter {

	private final SslHandler handler;

	private final TlsContext tls;

	private final RejectedConnections rejected;

	private final Secured next;

	private final Executor checks;

	private final long checkNanos;

	/** The events that have arrived during the certificate check, in order. */
	private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

	/** The timeout of the check; {@code null} if no check is running. */
	private @Nullable Future<?> checking;

	private boolean ended;

	/**
	 * Creates the handler for a connection.
	 * @param handler the TLS handler that precedes this handler
	 * @param tls checks the certificates of clients
	 * @param rejected logs rejected connections
	 * @param next takes over the connection after the handshake
	 * @param checks runs the certificate checks, which may block
	 * @param checkNanos how long a check may take
	 */
	TlsHandshakeHandler(SslHandler handler, TlsContext tls, RejectedConnections rejected, Secured next, Executor checks,
			long checkNanos) {
		this.handler = handler;
		this.tls = tls;
		this.rejected = rejected;
		this.next = next;
		this.checks = checks;
		this.checkNanos = checkNanos;
	}

	@Override
	public void userEventTriggered(ChannelHandlerContext context, Object event) {
		if (!(event instanceof SslHandshakeCompletionEvent completion)) {
			passOrKeep(() -> context.fireUserEventTriggered(event), event);
		}
		else if (!completion.isSuccess()) {
			reject(context, completion.cause());
		}
		else if (!this.ended) {
			check(context);
		}
	}

	@Override
	public void channelRead(ChannelHandlerContext context, Object message) {
		passOrKeep(() -> context.fireChannelRead(message), message);
	}

	@Override
	public void channelReadComplete(ChannelHandlerContext context) {
		passOrKeep(context::fireChannelReadComplete, this);
	}

	private void passOrKeep(Runnable pass, Object what) {
		if (this.checking == null) {
			pass.run();
		}
		else {
			this.waiting.add(new Waiting(pass, what));
		}
	}

	private void check(ChannelHandlerContext context) {
		SSLSession session = this.handler.engine().getSession();
		if (!this.tls.mustCheck(session)) {
			accept(context, session);
			return;
		}
		context.channel().config().setAutoRead(false);
		this.checking = context.executor()
			.schedule(() -> reject(context, tooLong()), this.checkNanos, TimeUnit.NANOSECONDS);
		try {
			this.checks.execute(() -> {
				CertificateException failure = failureOf(session, context.channel().remoteAddress());
				context.executor().execute(() -> checked(context, session, failure));
			});
		}
		catch (RejectedExecutionException ex) {
			reject(context, ex);
		}
	}

	private static CertificateException tooLong() {
		return new CertificateException("the client's certificate could not be checked in time");
	}

	private @Nullable CertificateException failureOf(SSLSession session, SocketAddress remote) {
		try {
			this.tls.check(session, remote);
			return null;
		}
		catch (CertificateException ex) {
			return ex;
		}
	}

	private void checked(ChannelHandlerContext context, SSLSession session, @Nullable CertificateException failure) {
		if (this.ended || context.isRemoved()) {
			return;
		}
		if (failure != null) {
			reject(context, failure);
			return;
		}
		context.channel().config().setAutoRead(true);
		accept(context, session);
	}

	private void accept(ChannelHandlerContext context, SSLSession session) {
		this.ended = true;
		this.tls.identify(context.channel(), session);
		this.next.secured(context, session, ApplicationProtocolNames.HTTP_2.equals(this.handler.applicationProtocol()));
	}

	/**
	 * Passes the buffered events to the next handlers, which have been added by now. If
	 * the connection was rejected or closed, releases the events instead.
	 */
	@Override
	public void handlerRemoved(ChannelHandlerContext context) {
		if (this.checking != null) {
			this.checking.cancel(false);
			this.checking = null;
		}
		boolean proceeds = this.ended && context.channel().isActive();
		for (Waiting kept = this.waiting.poll(); kept != null; kept = this.waiting.poll()) {
			if (proceeds) {
				kept.pass().run();
			}
			else {
				ReferenceCountUtil.release(kept.what());
			}
		}
	}

	/**
	 * Closes the connection, and logs only the first failure. Netty reports a failure
	 * twice: as the handshake's completion event, and as an exception.
	 */
	private void reject(ChannelHandlerContext context, Throwable failure) {
		if (!this.ended) {
			this.ended = true;
			this.rejected.report(context.channel().remoteAddress(), failure);
		}
		context.close();
	}

	@Override
	public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
		reject(context, failure);
	}

	/**
	 * An event for the next handlers.
	 *
	 * @param pass passes the event on
	 * @param what the object to release if the event is dropped
	 */
	private record Waiting(Runnable pass, Object what) {

	}

	/**
	 * Takes over a connection after the handshake.
	 */
	@FunctionalInterface
	interface Secured {

		/**
		 * Adds the next handlers.
		 * @param context the context of the calling handler. The implementation must
		 * remove that handler from the pipeline
		 * @param session the TLS session
		 * @param http2 whether HTTP/2 was negotiated; otherwise HTTP/1 is used
		 */
		void secured(ChannelHandlerContext context, SSLSession session, boolean http2);

	}

}
