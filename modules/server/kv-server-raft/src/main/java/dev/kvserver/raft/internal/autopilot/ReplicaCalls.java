package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.service.watch.grpc.ResponseParts;
import dev.kvserver.server.internal.transport.port.KvPort;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Admits the calls that other replicas pass to this member. A rejected call was not
 * executed, so the forwarding replica can send it elsewhere. Thread-safe.
 */
final class ReplicaCalls implements ServerInterceptor {

	static final String NOT_SERVING = "kvserver: this replica does not serve calls now";

	private static final Status NO_REPLICA = Status.PERMISSION_DENIED
		.withDescription("kvserver: this is the port for other members; use the client port");

	private final BooleanSupplier serving;

	/** The number of active calls that a drain waits for. Guarded by this. */
	private int active;

	private volatile boolean draining;

	ReplicaCalls(BooleanSupplier serving) {
		this.serving = serving;
	}

	boolean isServing() {
		return !this.draining && this.serving.getAsBoolean();
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (!headers.containsKey(ResponseParts.REPLICA_HEADER)) {
			return Statuses.refuse(call, NO_REPLICA);
		}
		CallMemoryTracker.CURRENT.get().account().logIn();
		boolean counted = KvPort.isShortLived(call.getMethodDescriptor());
		if (!admit(counted)) {
			return Statuses.refuse(call, Status.UNAVAILABLE.withDescription(NOT_SERVING));
		}
		if (!counted) {
			return next.startCall(call, headers);
		}
		try {
			return new Counted<>(next.startCall(call, headers));
		}
		catch (Throwable ex) {
			end();
			throw ex;
		}
	}

	private synchronized boolean admit(boolean counted) {
		boolean admitted = isServing();
		if (admitted && counted) {
			this.active++;
		}
		return admitted;
	}

	private synchronized void end() {
		if (--this.active == 0) {
			notifyAll();
		}
	}

	/** Rejects new calls and waits for active ones, except for open-ended streams. */
	synchronized void drain(Duration grace) throws InterruptedException {
		this.draining = true;
		long deadline = System.nanoTime() + grace.toNanos();
		while (this.active > 0 && deadline - System.nanoTime() > 0) {
			TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
		}
	}

	private final class Counted<Q> extends SimpleForwardingServerCallListener<Q> {

		Counted(ServerCall.Listener<Q> delegate) {
			super(delegate);
		}

		@Override
		public void onCancel() {
			end();
			super.onCancel();
		}

		@Override
		public void onComplete() {
			end();
			super.onComplete();
		}

	}

}
