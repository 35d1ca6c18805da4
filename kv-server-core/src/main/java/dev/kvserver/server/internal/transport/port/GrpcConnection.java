package dev.kvserver.server.internal.transport.port;

import javax.net.ssl.SSLSession;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.SecurityLevel;
import io.grpc.Status;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.service.rpc.EncodedMessages;
import dev.kvserver.server.internal.service.watch.grpc.ResponseParts;
import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.server.internal.transport.http.HttpOptions;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http2.Http2Connection;
import dev.kvserver.server.internal.transport.http2.Http2Head;
import dev.kvserver.server.internal.transport.http2.Http2Requests;
import dev.kvserver.server.internal.transport.http2.Http2Stream;

/**
 * Creates a stream for each request on an HTTP/2 connection. Confined to the connection's
 * event loop, except that any thread may read the attributes and limits.
 */
final class GrpcConnection implements Http2Requests {

	private final GrpcMethods methods;

	/** The maximum size of a message. */
	private final int maxMessageBytes;

	/** The attributes of each call. */
	private final Attributes attributes;

	/**
	 * Serves requests that do not have gRPC's content type. If {@code null}, these
	 * requests are rejected.
	 */
	private final @Nullable HttpRoutes routes;

	/** The options of HTTP/1 connections. */
	private final HttpOptions httpOptions;

	GrpcConnection(GrpcMethods methods, int maxMessageBytes, Attributes attributes, @Nullable HttpRoutes routes,
			HttpOptions httpOptions) {
		this.methods = methods;
		this.maxMessageBytes = maxMessageBytes;
		this.attributes = attributes;
		this.routes = routes;
		this.httpOptions = httpOptions;
	}

	int maxMessageBytes() {
		return this.maxMessageBytes;
	}

	Attributes attributes() {
		return this.attributes;
	}

	/**
	 * The attributes for a connection's calls. The session is {@code null} without TLS.
	 */
	static Attributes attributesOf(Channel channel, @Nullable SSLSession session) {
		Attributes.Builder attributes = Attributes.newBuilder()
			.set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
			.set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.localAddress())
			.set(EncodedMessages.TAKEN, true)
			.set(ResponseParts.TAKEN, true);
		if (session != null) {
			attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session);
			String commonName = TlsContext.user(channel);
			if (commonName != null) {
				attributes.set(KvPort.COMMON_NAME, commonName);
			}
		}
		return attributes.build();
	}

	SecurityLevel securityLevel() {
		boolean secure = this.attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null;
		return secure ? SecurityLevel.PRIVACY_AND_INTEGRITY : SecurityLevel.NONE;
	}

	@Override
	public Http2Stream open(Http2Connection connection, int id, Http2Head head, @Nullable String timeout) {
		GrpcHead call = (GrpcHead) head.attachment();
		if (call == null) {
			call = new GrpcHead(head, this.methods);
			if (!call.isRefusedForNow()) {
				head.setAttachment(call);
			}
		}
		if (this.routes != null && !call.hasGrpcType()) {
			return new EndpointStream(connection, id, head, this.routes, this.httpOptions);
		}
		Status refusal = call.refusal();
		if (refusal != null) {
			return new RefusedCall(connection, id, call, call.httpStatus(), refusal);
		}
		return (timeout != null) ? openLimited(connection, id, call, timeout)
				: new ServiceStream<>(connection, id, call, call.method(), this, null);
	}

	private Http2Stream openLimited(Http2Connection connection, int id, GrpcHead call, String timeout) {
		String malformed = CallTimeout.refusal(timeout);
		if (malformed != null) {
			return new RefusedCall(connection, id, call, 400, Status.INTERNAL.withDescription(malformed));
		}
		long deadline = connection.readNanos() + CallTimeout.nanos(timeout);
		if (deadline - System.nanoTime() <= 0) {
			return new RefusedCall(connection, id, call, 200, GrpcStream.DEADLINE_EXCEEDED);
		}
		Http2Stream stream = new ServiceStream<>(connection, id, call, call.method(), this, timeout);
		stream.setDeadline(deadline);
		return stream;
	}

}
