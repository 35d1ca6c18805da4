package dev.kvserver.server.internal.transport.http;

import java.net.InetSocketAddress;

import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.server.options.HttpAccess;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ssl.SslHandler;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests of a connection are served. Immutable.
 */
public final class RequestFilter {

	private final HttpRoutes routes;

	private final AccessCheck access;

	private final AccessCheck pageAccess;

	/** Whether the connection uses TLS. */
	private final boolean secure;

	private final boolean loopback;

	/**
	 * The common name of the client's certificate, {@code null} unless it names a user.
	 */
	private final @Nullable String commonName;

	/**
	 * Creates the filter of a connection.
	 * @param channel the connection, after its TLS handshake
	 * @param routes the routes
	 * @param access the hosts and origins that are allowed
	 */
	public RequestFilter(Channel channel, HttpRoutes routes, HttpAccess access) {
		this.routes = routes;
		this.access = new AccessCheck(access, false);
		this.pageAccess = new AccessCheck(access, true);
		this.secure = channel.pipeline().get(SslHandler.class) != null;
		this.loopback = channel.localAddress() instanceof InetSocketAddress local
				&& local.getAddress().isLoopbackAddress();
		this.commonName = TlsContext.user(channel);
	}

	/** The route of a request that is accepted. */
	HttpRoute route(HttpRequest head, RequestTarget target) {
		return this.routes.find(head.method().name(), target);
	}

	/** See {@link HttpRoutes#noteLogin}. */
	void noteLogin(HttpRequest head, MemoryAccount account) {
		this.routes.noteLogin(WebSocketUpgrade.isRequested(head) ? new WebSocketUpgrade(head).authorization()
				: head.headers().get(HttpHeaderNames.AUTHORIZATION), account);
	}

	/** The response to a rejected request, {@code null} if the request is accepted. */
	@Nullable KvHttpResponse refusal(HttpRequest head, RequestTarget target) {
		if (!this.routes.allowsBrowsers()) {
			return this.secure ? null : checkDnsRebinding(head, target);
		}
		KvHttpResponse refused = this.secure ? this.routes.refusal(target, this.commonName)
				: this.access.checkHost(head);
		if (refused == null && !this.secure) {
			refused = checkDnsRebinding(head, target);
		}
		return (refused != null) ? refused : access(target).crossOrigin(head, this.secure);
	}

	private @Nullable KvHttpResponse checkDnsRebinding(HttpRequest head, RequestTarget target) {
		// Scrapers use any name, also through a proxy on this machine.
		return this.routes.isHiddenFromRebinding(target) ? this.access.checkDnsRebinding(head, false, (host) -> true)
				: this.access.checkDnsRebinding(head, this.loopback, (host) -> this.routes.checksHost(target, host));
	}

	/** The value of {@code Access-Control-Allow-Origin}, {@code null} for none. */
	@Nullable String origin(HttpRequest head, RequestTarget target) {
		return this.routes.allowsBrowsers() ? access(target).allowedOrigin(head) : null;
	}

	/** Adds the headers that every response for a target has. */
	KvHttpResponse complete(RequestTarget target, KvHttpResponse reply) {
		return this.routes.isPageRequest(target) ? WebPages.protect(reply) : reply;
	}

	private AccessCheck access(RequestTarget target) {
		return this.routes.isPageRequest(target) ? this.pageAccess : this.access;
	}

}
