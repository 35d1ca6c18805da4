package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.function.Predicate;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.internal.shared.extension.CallStep;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.access.AccessDeniedException;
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
	 * Returns the interceptors that follow Spring Security's in a chain.
	 * @param applied the application's interceptors that precede them
	 * @param own whether an interceptor is the application's own, and so may wrap Spring
	 * Security's
	 */
	static List<ServerInterceptor> methodRules(List<ServerInterceptor> applied, Predicate<ServerInterceptor> own) {
		boolean recognized = applied.stream().filter(own).anyMatch(GrpcLibraries::isSpringSecurity);
		List<ServerInterceptor> deciding = applied.stream()
			.filter((each) -> GrpcLibraries.isSpringSecurity(each) || (!recognized && own.test(each)))
			.toList();
		return deciding.isEmpty() ? List.of() : List.of(new KvMethodRules(deciding));
	}

	/**
	 * Locks, elections and the console can access any key, but a rule for
	 * {@code etcdserverpb.*} does not match their methods. Their callers therefore also
	 * need permission for the equivalent method of the KV service: Range for reads, and
	 * Txn otherwise. A wrapper hides the type of Spring Security's interceptor, so the
	 * security context of a call shows whether there is one.
	 */
	private static final class KvMethodRules implements KvServerInterceptor, KvBuiltInInterceptor {

		private final List<ServerInterceptor> deciding;

		KvMethodRules(List<ServerInterceptor> deciding) {
			this.deciding = deciding;
		}

		@Override
		public boolean isNonBlocking() {
			return this.deciding.stream().noneMatch(KvServerInterceptor::mayBlock);
		}

		@Override
		public boolean mayBlockIn(CallStep step, MethodDescriptor<?, ?> method) {
			return makesLookupsIn(step, method) && !isNonBlocking();
		}

		@Override
		public boolean makesLookupsIn(CallStep step, MethodDescriptor<?, ?> method) {
			return step == CallStep.REQUESTS && needsRules(method.getFullMethodName());
		}

		private static boolean needsRules(String method) {
			return !method.startsWith("etcdserverpb.");
		}

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			SecurityContext context = GrpcSecurity.SECURITY_CONTEXT_KEY.get();
			String method = call.getMethodDescriptor().getFullMethodName();
			if (!needsRules(method)
					|| (context == null && this.deciding.stream().noneMatch(GrpcLibraries::isSpringSecurity))) {
				return next.startCall(call, headers);
			}
			KvGuard rules = withCaller((effect) -> {
				try {
					return !(effect.isAdministrative() || effect.writes("") || effect.reads("")) || admits(call,
							headers, effect.isReadOnly() ? KVGrpc.getRangeMethod() : KVGrpc.getTxnMethod());
				}
				catch (AuthenticationException ex) {
					// The console's overview omits what the caller may not see, instead
					// of failing.
					if (method.equals(InspectGrpc.getOverviewMethod().getFullMethodName())) {
						return false;
					}
					throw ex;
				}
			});
			// Plain interceptors are not run again for an open stream.
			boolean repeatable = this.deciding.stream().allMatch(GrpcLibraries::isSpringSecurity);
			return (repeatable ? KvInterceptors.guard(rules) : SecurityInterceptors.guardWithoutRechecks(rules))
				.interceptCall(call, headers, next);
		}

		/** Whether each interceptor passes on a call of another method. */
		private boolean admits(ServerCall<?, ?> call, Metadata headers, MethodDescriptor<?, ?> method) {
			return new DryRun<>(call, method.getFullMethodName()).passes(this.deciding, headers, () -> true);
		}

	}

}
