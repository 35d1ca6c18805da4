package dev.kvserver.server.internal.service.cluster;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.service.rpc.SharedStream;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.support.loop.Agent;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthGrpc;

/**
 * Rejects the calls that a member of a cluster cannot serve now (etcd-contract section
 * 3.3): calls that require a leader while there is none, and most calls on a learner.
 * Streams that require a leader are closed after some time without one.
 */
public final class LeaderInterceptor implements ServerInterceptor, Agent {

	/** With the value {@code true}, a call requires a leader. */
	public static final Metadata.Key<String> HAS_LEADER = Metadata.Key.of("hasleader",
			Metadata.ASCII_STRING_MARSHALLER);

	/**
	 * Short elections are tolerated, since a reconnect costs clients more than a failed
	 * call.
	 */
	private static final int MAX_ELECTIONS = 3;

	private static final String SNAPSHOT = MaintenanceGrpc.getSnapshotMethod().getFullMethodName();

	private final Leadership leadership;

	private final Membership membership;

	private final Clock clock;

	private final long timeoutNanos;

	private final Set<Stream<?, ?>> streams = ConcurrentHashMap.newKeySet();

	/** Whether there was no leader at the last check, and since when. */
	private boolean lost;

	private long lostNanos;

	/**
	 * Creates the interceptor.
	 * @param leadership the current leader
	 * @param membership whether this member is a learner
	 * @param clock the time
	 * @param electionNanos the maximum duration of an election in nanoseconds
	 */
	public LeaderInterceptor(Leadership leadership, Membership membership, Clock clock, long electionNanos) {
		this.leadership = leadership;
		this.membership = membership;
		this.clock = clock;
		this.timeoutNanos = MAX_ELECTIONS * electionNanos;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		MethodDescriptor<Q, A> method = call.getMethodDescriptor();
		if (HealthGrpc.SERVICE_NAME.equals(method.getServiceName())) {
			return next.startCall(call, headers);
		}
		boolean unary = method.getType() == MethodDescriptor.MethodType.UNARY;
		if (this.membership.isLearner() && !unary && !method.getFullMethodName().equals(SNAPSHOT)) {
			return Statuses.refuse(call, EtcdError.NOT_SUPPORTED_FOR_LEARNER.status());
		}
		boolean wantsLeader = "true".equals(headers.get(HAS_LEADER));
		if (wantsLeader && !this.leadership.hasLeader()) {
			return Statuses.refuse(call, EtcdError.NO_LEADER.status());
		}
		if (unary) {
			// Like a serializable range, Inspect only reads the state of this member.
			boolean checked = this.membership.isLearner() && !InspectGrpc.SERVICE_NAME.equals(method.getServiceName());
			return checked ? new LearnerCall<>(call, next.startCall(call, headers)) : next.startCall(call, headers);
		}
		return wantsLeader ? new Stream<>(call).start(next, headers) : next.startCall(call, headers);
	}

	/**
	 * Returns an interceptor that only checks streams, so that unary calls wait for an
	 * election to finish instead of being rejected.
	 */
	public ServerInterceptor forStreams() {
		return this::interceptStream;
	}

	private <Q, A> ServerCall.Listener<Q> interceptStream(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return (call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY)
				? next.startCall(call, headers) : interceptCall(call, headers, next);
	}

	@Override
	public int doWork() {
		if (this.leadership.hasLeader()) {
			this.lost = false;
			return 0;
		}
		long nowNanos = this.clock.nanoTime();
		if (!this.lost) {
			this.lost = true;
			this.lostNanos = nowNanos;
		}
		if (nowNanos - this.lostNanos >= this.timeoutNanos) {
			this.streams.forEach(Stream::end);
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return this.lost ? Math.max(TimeUnit.MILLISECONDS.toNanos(100),
				this.lostNanos + this.timeoutNanos - this.clock.nanoTime()) : Long.MAX_VALUE;
	}

	/** A unary call on a learner, which is checked when its request has been received. */
	private static final class LearnerCall<Q> extends SimpleForwardingServerCallListener<Q> {

		private final ServerCall<Q, ?> call;

		private boolean refused;

		LearnerCall(ServerCall<Q, ?> call, ServerCall.Listener<Q> delegate) {
			super(delegate);
			this.call = call;
		}

		@Override
		public void onMessage(Q message) {
			if (message instanceof StatusRequest
					|| (message instanceof RangeRequest range && range.getSerializable())) {
				super.onMessage(message);
			}
			else {
				this.refused = true;
				this.call.close(EtcdError.NOT_SUPPORTED_FOR_LEARNER.status(), new Metadata());
			}
		}

		@Override
		public void onHalfClose() {
			if (!this.refused) {
				super.onHalfClose();
			}
		}

	}

	/**
	 * A stream that is closed when there is no leader. To its service, the call looks
	 * canceled, and anything that the service sends afterwards is dropped.
	 */
	private final class Stream<Q, A> extends SharedStream<Q, A> {

		/** Whether the call was closed because there is no leader. */
		private volatile boolean ended;

		Stream(ServerCall<Q, A> call) {
			super(call);
		}

		ServerCall.Listener<Q> start(ServerCallHandler<Q, A> next, Metadata headers) {
			ServerCall.Listener<Q> listener = new SimpleForwardingServerCallListener<>(next.startCall(this, headers)) {

				@Override
				public void onCancel() {
					LeaderInterceptor.this.streams.remove(Stream.this);
					super.onCancel();
				}

				@Override
				public void onComplete() {
					LeaderInterceptor.this.streams.remove(Stream.this);
					if (Stream.this.ended) {
						super.onCancel();
					}
					else {
						super.onComplete();
					}
				}

			};
			LeaderInterceptor.this.streams.add(this);
			return listener;
		}

		/**
		 * Closes the call with {@code NO_LEADER}. The service is notified when the call
		 * is complete, since only the transport may call the listener.
		 */
		void end() {
			if (beginClose()) {
				this.ended = true;
				delegate().close(EtcdError.NO_LEADER.status(), new Metadata());
			}
		}

		@Override
		public boolean isCancelled() {
			return this.ended || super.isCancelled();
		}

	}

}
