package dev.kvserver.raft.internal.forwarding;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.proto.replicapb.LeaseKeys;
import dev.kvserver.proto.replicapb.LeaseKeysRequest;
import dev.kvserver.raft.internal.autopilot.Autopilot;
import dev.kvserver.raft.internal.autopilot.MemberRouter;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.internal.engine.serving.AddedInterceptors;
import dev.kvserver.server.internal.engine.serving.CompositeInterceptor;
import dev.kvserver.server.internal.engine.serving.FailureInterceptor;
import dev.kvserver.server.internal.engine.serving.MemberCall;
import dev.kvserver.server.internal.service.cluster.LeaderInterceptor;
import dev.kvserver.server.internal.service.guard.LeaseLookup;
import dev.kvserver.server.internal.service.interceptor.ClosedCallInterceptor;
import dev.kvserver.server.internal.service.interceptor.ExtensionThreads;
import dev.kvserver.server.internal.service.interceptor.SlowCallLogger;
import dev.kvserver.server.internal.service.interceptor.StreamRechecks;
import dev.kvserver.server.internal.service.lease.RevocationCondition;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.service.watch.grpc.JetcdWatches;
import dev.kvserver.server.internal.service.watch.grpc.ResponseParts;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Forwards client calls to another member while this replica has no member that can serve
 * them. The interceptor chain is split in two: <pre>
 * replica: the application's interceptors, its authenticator
 *            | peer port: the request, and a ReportedCaller
 * member:  leader, tokens, permissions, service
 * </pre> The first part cannot run on the member. It needs the connection and the context
 * of the call, and the member may belong to another application. Thread-safe.
 */
public final class Forwarder implements AutoCloseable {

	private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);

	/** The member-specific methods outside the Maintenance service. */
	private static final Set<String> MEMBER_METHODS = Set.of(InspectGrpc.SERVICE_NAME + "/Overview",
			InspectGrpc.SERVICE_NAME + "/Load");

	/** The method that only the leader executes. */
	private static final String LEADER_METHOD = InspectGrpc.SERVICE_NAME + "/BackUp";

	private final Autopilot autopilot;

	private final Supplier<MemoryBudget> memory;

	private final List<ServerInterceptor> added;

	private final RemoteAuth auth;

	/** A separate pool, since interceptors here can block while waiting for a member. */
	private final ExtensionThreads threads = new ExtensionThreads();

	private final StreamRechecks rechecks;

	private final boolean hasAuthenticator;

	private final SlowCallLogger slowCalls;

	private final ServerInterceptor chain;

	/** The open streams, which have to be closed on shutdown. */
	private final Set<ForwardedCall<?, ?>> streams = ConcurrentHashMap.newKeySet();

	private volatile boolean drained;

	private volatile boolean closed;

	/**
	 * Creates an instance for one gRPC server.
	 * @param options the options
	 * @param autopilot knows the members
	 * @param memory returns the budget for the large responses of a call
	 * @param added the interceptors of the application
	 * @param authenticator its authenticator, {@code null} for none
	 */
	public Forwarder(KvServerOptions options, Autopilot autopilot, Supplier<MemoryBudget> memory,
			List<ServerInterceptor> added, @Nullable KvAuthenticator authenticator) {
		this.autopilot = autopilot;
		this.memory = memory;
		this.added = added;
		this.rechecks = new StreamRechecks(options.auth().recheckInterval(), options.clock());
		KvAuthenticator rechecked = this.rechecks.including(authenticator);
		this.auth = new RemoteAuth((call) -> call.getAttributes().get(KvPort.COMMON_NAME),
				(call, headers) -> (rechecked != null) ? rechecked.user(call, headers) : null, this::identify);
		this.hasAuthenticator = authenticator != null;
		this.slowCalls = new SlowCallLogger(options.slowCall());
		this.chain = interceptor(List.of());
	}

	private CompletableFuture<String> identify(ReportedCaller caller) {
		return this.autopilot.routes()
			.send(MemberRouter.ANY,
					new MemberCall<>(ReportedCaller.IDENTIFY, Empty.getDefaultInstance(), caller::headers,
							LOOKUP_TIMEOUT))
			.thenApply(StringValue::getValue);
	}

	private CompletableFuture<LeaseKeys> leaseKeys(LeaseKeysRequest request) {
		return this.autopilot.routes()
			.send(MemberRouter.ANY, new MemberCall<>(LeaseLookup.METHOD, request, Metadata::new, LOOKUP_TIMEOUT));
	}

	/**
	 * Returns a composite of the interceptors that precede {@link #forward}.
	 * @param more interceptors that follow those of the application
	 */
	ServerInterceptor interceptor(List<ServerInterceptor> more) {
		List<ServerInterceptor> all = Stream.concat(this.added.stream(), more.stream()).toList();
		List<ServerInterceptor> interceptors = new ArrayList<>();
		if (!all.isEmpty() || this.hasAuthenticator) {
			interceptors.add(this.auth.first());
			interceptors.add(new LeaseLookup(this::leaseKeys));
			interceptors.add(AddedInterceptors.forwarding(all, this.threads));
			interceptors.add(this.rechecks);
			interceptors.add(new ClosedCallInterceptor());
		}
		interceptors.add(this.slowCalls);
		return new CompositeInterceptor(interceptors);
	}

	/**
	 * Returns the engine's interceptors, preceded by an interceptor that forwards the
	 * calls that the engine cannot serve. Member-specific calls, such as Status, are not
	 * forwarded.
	 * @param more interceptors that follow those of the application
	 * @param engineInterceptors the interceptors of the engine
	 */
	List<ServerInterceptor> before(List<ServerInterceptor> more, List<ServerInterceptor> engineInterceptors) {
		return Stream.concat(Stream.of(diverting(more)), engineInterceptors.stream()).toList();
	}

	private ServerInterceptor diverting(List<ServerInterceptor> more) {
		ServerInterceptor before = interceptor(more);
		return new ServerInterceptor() {

			@Override
			public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
					ServerCallHandler<Q, A> next) {
				return isDiverted(call.getMethodDescriptor().getFullMethodName()) ? start(before, call, headers)
						: next.startCall(call, headers);
			}
		};
	}

	private boolean isDiverted(String method) {
		if (method.equals(LEADER_METHOD) && hasRemoteLeader()) {
			// The routes prefer the leader.
			return true;
		}
		return this.autopilot.forwards() && !method.startsWith("grpc.") && !MEMBER_METHODS.contains(method)
				&& !method.startsWith(MaintenanceGrpc.SERVICE_NAME);
	}

	private boolean hasRemoteLeader() {
		long leaderId = this.autopilot.status().leaderId();
		return leaderId != 0 && this.autopilot.routes().find(leaderId) != null;
	}

	/** Passes a call through the interceptors to a member. */
	<Q, A> ServerCall.Listener<Q> start(ServerCall<Q, A> call, Metadata headers) {
		return start(this.chain, call, headers);
	}

	private <Q, A> ServerCall.Listener<Q> start(ServerInterceptor before, ServerCall<Q, A> call, Metadata headers) {
		return this.closed ? FailureInterceptor.reject(call) : before.interceptCall(call, headers, this::forward);
	}

	/** Passes a call to a member, after the interceptors. */
	<Q, A> ServerCall.Listener<Q> forward(ServerCall<Q, A> call, Metadata headers) {
		MemberRouter routes = this.autopilot.routes();
		boolean wantsLeader = "true".equals(headers.get(LeaderInterceptor.HAS_LEADER));
		if (wantsLeader && routes.find(MemberRouter.ANY) == null) {
			return Statuses.refuse(call, EtcdError.NO_LEADER.status());
		}
		ReportedCaller caller = this.auth.report(call, headers);
		RevocationCondition condition = RevocationCondition.current();
		ForwardedCall<Q, A> forwarded = new ForwardedCall<>(call, () -> {
			Metadata sent = caller.headers();
			condition.addTo(sent);
			sent.put(LeaderInterceptor.HAS_LEADER, Boolean.toString(wantsLeader));
			if (ResponseParts.areSupportedBy(call)) {
				sent.put(ResponseParts.WRAPPED, "true");
			}
			JetcdWatches.forward(headers, sent);
			return sent;
		}, routes, this.memory.get(), this.streams::remove);
		if (!KvPort.isShortLived(call.getMethodDescriptor())) {
			this.streams.add(forwarded);
			if (this.drained) {
				forwarded.stop();
			}
		}
		forwarded.start();
		return forwarded;
	}

	/** Whether the cluster requires a login, as far as known. */
	boolean requiresLogin() {
		return this.auth.isEnabled();
	}

	void noteLogin(String token, MemoryAccount account) {
		this.auth.noteLogin(ReportedCaller.of(Credentials.of(token, null)), account);
	}

	/** Ends all open streams. Later streams are ended as soon as they start. */
	void endStreams() {
		this.drained = true;
		this.streams.forEach(ForwardedCall::stop);
	}

	/** Accepts streams again. */
	void resume() {
		this.drained = false;
	}

	/** Ends all streams, and rejects later calls. */
	@Override
	public void close() {
		this.closed = true;
		endStreams();
		this.rechecks.close();
		this.threads.close();
	}

}
