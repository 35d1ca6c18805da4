package dev.kvserver.server.internal.engine.serving;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.service.auth.CallerIdentity;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Rejects calls to etcd's services while the store's authentication is disabled. Calls
 * from the same process, calls with a trusted client certificate, and gRPC's health and
 * reflection services always pass. Immutable.
 */
public final class AuthRequirement implements NonBlockingInterceptor {

	private final Status refusal;

	public AuthRequirement(String reason) {
		this.refusal = Status.PERMISSION_DENIED.withDescription("kvserver: " + reason);
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		// A call to a service of the application has no identity.
		CallerIdentity caller = CallerIdentity.CURRENT.get();
		try {
			if (caller != null && !isExempt(call) && !caller.isAuthEnabled()) {
				return Statuses.refuse(call, this.refusal);
			}
		}
		catch (EtcdException ex) {
			return Statuses.refuse(call, ex.error().status());
		}
		return next.startCall(call, headers);
	}

	private static boolean isExempt(ServerCall<?, ?> call) {
		return call.getMethodDescriptor().getFullMethodName().startsWith("grpc.")
				|| call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress
				|| hasCertificate(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
	}

	private static boolean hasCertificate(@Nullable SSLSession session) {
		try {
			return session != null && session.getPeerCertificates().length > 0;
		}
		catch (SSLPeerUnverifiedException ex) {
			return false;
		}
	}

}
