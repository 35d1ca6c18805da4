package dev.kvserver.server.internal.engine.serving;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.server.internal.service.guard.LeaseLookup;
import dev.kvserver.server.internal.service.interceptor.ExtensionThreads;
import dev.kvserver.server.internal.service.rpc.SharedStream;
import dev.kvserver.server.internal.shared.extension.CallStep;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/**
 * The interceptors that an application has added, as one interceptor that chooses their
 * threads. A change of threads costs more than a small read, so a call only uses the
 * {@link ExtensionThreads} for the steps in which something may block. Thread-safe.
 */
public final class AddedInterceptors implements ServerInterceptor {

	private final List<ServerInterceptor> added;

	private final ExtensionThreads threads;

	private final boolean userLookupBlocks;

	private final boolean onCallerThread;

	/** The chain for each method, by its full name. */
	private final Map<String, ServerInterceptor> chains = new ConcurrentHashMap<>();

	/**
	 * Creates the interceptor.
	 * @param added the interceptors, in the order in which a call passes them
	 * @param userLookupBlocks whether identifying a caller may block, as it does with an
	 * authenticator and on an instance that forwards its calls
	 * @param onCallerThread whether the interceptors may block the thread that delivers a
	 * unary call
	 */
	AddedInterceptors(List<ServerInterceptor> added, ExtensionThreads threads, boolean userLookupBlocks,
			boolean onCallerThread) {
		this.added = added;
		this.threads = threads;
		this.userLookupBlocks = userLookupBlocks;
		this.onCallerThread = onCallerThread;
	}

	/** Creates the interceptor for calls that are forwarded to a member. */
	public static AddedInterceptors forwarding(List<ServerInterceptor> added, ExtensionThreads threads) {
		boolean userLookupBlocks = true;
		boolean onCallerThread = false;
		return new AddedInterceptors(added, threads, userLookupBlocks, onCallerThread);
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		MethodDescriptor<Q, A> method = call.getMethodDescriptor();
		ServerInterceptor chain = this.chains.get(method.getFullMethodName());
		if (chain == null) {
			chain = new CompositeInterceptor(chainFor(method));
			this.chains.put(method.getFullMethodName(), chain);
		}
		return chain.interceptCall(method.getType().serverSendsOneMessage() ? call : new SharedStream<>(call), headers,
				next);
	}

	private List<ServerInterceptor> chainFor(MethodDescriptor<?, ?> method) {
		List<ServerInterceptor> chain = WrappedCalls.in(this.added);
		// The responses of a stream could occupy the caller's thread indefinitely.
		if (this.onCallerThread && !this.userLookupBlocks && !LeaseLookup.isNeededBy(method)
				&& method.getType() == MethodType.UNARY) {
			return this.threads.aroundResponses(chain);
		}
		Set<CallStep> blocking = blockingSteps(method);
		return blocking.isEmpty() ? chain : this.threads.around(chain, blocking);
	}

	private Set<CallStep> blockingSteps(MethodDescriptor<?, ?> method) {
		Set<CallStep> steps = EnumSet.noneOf(CallStep.class);
		for (CallStep step : CallStep.values()) {
			if (lookupMayBlock(step, method)
					|| this.added.stream().anyMatch((each) -> KvBuiltInInterceptor.mayBlock(each, step, method))) {
				steps.add(step);
			}
		}
		return steps;
	}

	/**
	 * Whether a step may wait for the user or for the keys of a lease. After the start of
	 * a call, only guards and the audit log look them up.
	 */
	private boolean lookupMayBlock(CallStep step, MethodDescriptor<?, ?> method) {
		if (step == CallStep.REQUESTS && LeaseLookup.isNeededBy(method)) {
			return true;
		}
		return this.userLookupBlocks && (step == CallStep.START || this.added.stream()
			.anyMatch((each) -> each instanceof KvBuiltInInterceptor own && own.makesLookupsIn(step, method)));
	}

}
