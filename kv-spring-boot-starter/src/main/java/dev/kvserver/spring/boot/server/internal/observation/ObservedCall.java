package dev.kvserver.spring.boot.server.internal.observation;

import java.util.concurrent.atomic.AtomicBoolean;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import dev.kvserver.spring.boot.internal.support.ObservationKey;
import dev.kvserver.spring.boot.server.observation.KvServerObservationContext;

/**
 * A call with an observation. Another thread may send the response while the request is
 * still being processed.
 */
final class ObservedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

	private static final Log logger = LogFactory.getLog(ObservedCall.class);

	private final Observation observation;

	private final KvServerObservationContext context;

	/**
	 * The registry that observes how long the call waits for its log entry to become
	 * durable. It is a no-op registry for calls that do not wait.
	 */
	private final ObservationRegistry waits;

	private final AtomicBoolean stopped = new AtomicBoolean();

	private final Object lock = new Object();

	/** Guarded by the lock. */
	private boolean responded;

	/** Guarded by the lock. */
	private @Nullable Observation wait;

	/** The thread that has passed the request to the service. */
	private volatile @Nullable Thread requestThread;

	ObservedCall(ServerCall<Q, A> call, Observation observation, KvServerObservationContext context,
			ObservationRegistry waits) {
		super(call);
		this.observation = observation;
		this.context = context;
		this.waits = waits;
	}

	@Override
	public void sendMessage(A message) {
		endWait();
		super.sendMessage(message);
	}

	@Override
	public void close(Status status, Metadata trailers) {
		endWait();
		// Stop the observation first, so that it is complete when the client receives the
		// status.
		stop(status);
		super.close(status, trailers);
	}

	/**
	 * Stops the observation, unless it was stopped before.
	 * @param status how the call ended
	 */
	void stop(Status status) {
		if (this.stopped.compareAndSet(false, true)) {
			this.context.setStatus(status);
			if (status.getCause() != null) {
				stop(this.observation, status.getCause());
			}
			else {
				// CANCELLED is not an error, since clients end watches that way.
				boolean failed = !status.isOk() && status.getCode() != Status.Code.CANCELLED;
				stop(this.observation, failed ? status.asRuntimeException() : null);
			}
		}
	}

	/**
	 * Logs the exception of a handler, since the current thread may be the one that
	 * applies all writes or sends all events.
	 */
	private static void stop(Observation observation, @Nullable Throwable error) {
		try {
			if (error != null) {
				observation.error(error);
			}
			observation.stop();
		}
		catch (RuntimeException ex) {
			logger.error("An observation handler has failed", ex);
		}
	}

	/** Called after the complete request was processed. */
	private void beginWait() {
		if (this.waits.isNoop()) {
			return;
		}
		synchronized (this.lock) {
			if (!this.responded && this.wait == null) {
				this.wait = Observation.createNotStarted("kv.server.log.wait", this.waits)
					.parentObservation(this.observation)
					.lowCardinalityKeyValue(
							ObservationKey.METHOD.withValue(String.valueOf(getMethodDescriptor().getBareMethodName())))
					.start();
			}
		}
	}

	private void endWait() {
		if (this.waits.isNoop()) {
			return;
		}
		synchronized (this.lock) {
			if (this.requestThread != null && !Thread.currentThread().equals(this.requestThread)) {
				// The log can respond before the thread of the request has begun the
				// wait.
				beginWait();
			}
			this.responded = true;
			if (this.wait != null) {
				stop(this.wait, null);
				this.wait = null;
			}
		}
	}

	/**
	 * Runs a handler in the observation's scope. Stops the observation if the handler
	 * throws, since gRPC then ends the call without invoking {@link #close}.
	 */
	@SuppressWarnings("try")
	private void observed(Runnable handler) {
		try (Observation.Scope scope = this.observation.openScope()) {
			handler.run();
		}
		catch (RuntimeException ex) {
			stop(Status.UNKNOWN.withCause(ex));
			throw ex;
		}
	}

	/** Returns a listener that calls the delegate within the scope of the observation. */
	ServerCall.Listener<Q> listening(ServerCall.Listener<Q> delegate) {
		return new SimpleForwardingServerCallListener<>(delegate) {

			@Override
			public void onMessage(Q message) {
				observed(() -> super.onMessage(message));
			}

			@Override
			public void onHalfClose() {
				ObservedCall.this.requestThread = Thread.currentThread();
				observed(() -> {
					super.onHalfClose();
					beginWait();
				});
			}

			@Override
			public void onReady() {
				observed(super::onReady);
			}

			/**
			 * Stops the observation if gRPC, rather than the handler, has closed the
			 * call.
			 */
			@Override
			public void onComplete() {
				endWait();
				stop(Status.UNKNOWN);
				super.onComplete();
			}

			@Override
			public void onCancel() {
				endWait();
				stop(Status.CANCELLED);
				super.onCancel();
			}

		};
	}

}
