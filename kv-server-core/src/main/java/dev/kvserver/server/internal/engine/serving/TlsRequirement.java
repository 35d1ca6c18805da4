package dev.kvserver.server.internal.engine.serving;

import javax.net.ssl.SSLSession;

import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsVersion;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a call on another gRPC server if the client port would have rejected its
 * connection. In-process calls have no connection and always pass. Immutable.
 */
public final class TlsRequirement implements NonBlockingInterceptor {

	private final TlsOptions demanded;

	public TlsRequirement(TlsOptions demanded) {
		this.demanded = demanded;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		String missing = missing(call.getAttributes());
		if (missing == null) {
			return next.startCall(call, headers);
		}
		return Statuses.refuse(call, Status.PERMISSION_DENIED
			.withDescription("kvserver: the TLS settings of the server require " + missing));
	}

	private @Nullable String missing(Attributes connection) {
		if (connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress) {
			return null;
		}
		SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
		if (session == null) {
			return "a connection with TLS";
		}
		if (this.demanded.minVersion() == TlsVersion.TLS1_3
				&& !session.getProtocol().equals(TlsVersion.TLS1_3.protocol())) {
			return "TLS 1.3";
		}
		boolean certified = connection.get(OtherServerInterceptor.CERTIFIED) != null;
		return (certified || this.demanded.clientAuth() != ClientAuthentication.REQUIRE) ? null
				: "an accepted client certificate";
	}

}
