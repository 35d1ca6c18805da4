package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.Objects;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextHolder;

/** Connects guards with Spring Security, which has to be on the class path. */
final class SecurityGuards {

	private SecurityGuards() {
	}

	/**
	 * Wraps a guard so that it finds the caller in the {@link SecurityContextHolder},
	 * whichever thread it runs on. An {@link AccessDeniedException} from method security
	 * counts as a rejection.
	 */
	static KvGuard withCaller(KvGuard guard) {
		return (effect) -> {
			SecurityContext before = SecurityContextHolder.getContext();
			SecurityContext caller = GrpcSecurity.SECURITY_CONTEXT_KEY.get();
			SecurityContextHolder.setContext((caller != null) ? caller : before);
			try {
				return guard.allows(effect);
			}
			catch (AccessDeniedException ex) {
				return false;
			}
			finally {
				SecurityContextHolder.setContext(before);
			}
		};
	}

	/**
	 * Returns two interceptors. The first passes the principal to the audit log. The
	 * second extends Spring Security's rules to all services that access keys.
	 */
	static List<ServerInterceptor> methodRules(ServerInterceptor security) {
		return List.of((KvBuiltInInterceptor) SecurityGuards::notePrincipal, new KvMethodRules(security));
	}

	private static <Q, A> ServerCall.Listener<Q> notePrincipal(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		SecurityContext context = GrpcSecurity.SECURITY_CONTEXT_KEY.get();
		Authentication principal = (context != null) ? context.getAuthentication() : null;
		if (principal != null) {
			// A JSON Web Token need not have a subject.
			KvInterceptors.auditPrincipal(Objects.toString(principal.getName(), ""));
		}
		return next.startCall(call, headers);
	}

	/**
	 * Locks, elections and the console can access any key, but a rule for
	 * {@code etcdserverpb.*} does not match their methods. Their callers therefore also
	 * need permission for the equivalent method of the KV service: Range for reads, and
	 * Txn otherwise.
	 */
	private static final class KvMethodRules implements KvBuiltInInterceptor {

		private final ServerInterceptor security;

		KvMethodRules(ServerInterceptor security) {
			this.security = security;
		}

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			String method = call.getMethodDescriptor().getFullMethodName();
			if (method.startsWith("etcdserverpb.")) {
				return next.startCall(call, headers);
			}
			return KvInterceptors.guard(withCaller((effect) -> {
				try {
					if (effect.isAdministrative() || effect.writes("") || effect.reads("")) {
						authorize(call, headers, effect.isReadOnly() ? KVGrpc.getRangeMethod() : KVGrpc.getTxnMethod());
					}
					return true;
				}
				catch (AuthenticationException ex) {
					// The console's overview omits what the caller may not see, instead
					// of failing.
					if (method.equals(InspectGrpc.getOverviewMethod().getFullMethodName())) {
						return false;
					}
					throw ex;
				}
			})).interceptCall(call, headers, next);
		}

		/**
		 * Throws Spring Security's exception if the caller may not call a method.
		 */
		private <Q, A> void authorize(ServerCall<Q, A> call, Metadata headers, MethodDescriptor<?, ?> method) {
			ServerCall<Q, A> renamed = new SimpleForwardingServerCall<>(call) {
				@Override
				public MethodDescriptor<Q, A> getMethodDescriptor() {
					return call.getMethodDescriptor().toBuilder().setFullMethodName(method.getFullMethodName()).build();
				}
			};
			this.security.interceptCall(renamed, headers, (allowed, same) -> new ServerCall.Listener<>() {
			});
		}

	}

}
