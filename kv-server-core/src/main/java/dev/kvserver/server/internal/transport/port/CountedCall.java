package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.service.rpc.EncodedMessages;
import dev.kvserver.server.internal.service.watch.ResponsePart;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.support.metrics.Histogram;

/**
 * A call that updates the metrics in the same way as etcd does:
 * <ul>
 * <li>A unary call starts when its request arrives. The call is not counted if the
 * request is missing, malformed or too large. A counted call has one message in each
 * direction, regardless of the result.</li>
 * <li>A streaming call starts when its headers arrive. If the client may send several
 * messages, the end of the client's stream counts as one more message, even if the call
 * is cancelled.</li>
 * </ul>
 * The end of a call and its cancellation may be reported by different threads; only the
 * first report is counted.
 *
 * @param <Q> the request
 * @param <S> the response
 */
class CountedCall<Q, S> extends ForwardingServerCall.SimpleForwardingServerCall<Q, S> {

	private static final int NEW = 0;

	private static final int STARTED = 1;

	private static final int ENDED = 2;

	@SuppressWarnings("rawtypes") // a class literal has no type arguments
	private static final AtomicIntegerFieldUpdater<CountedCall> STATE = AtomicIntegerFieldUpdater
		.newUpdater(CountedCall.class, "state");

	private final CallCounters counters;

	private final CallMetrics.ClientVersion version;

	private volatile int state = NEW;

	private long begin;

	/**
	 * Whether a request message has been counted for this streaming call. Confined to the
	 * event loop.
	 */
	private boolean messageCounted;

	/**
	 * Whether the end of the client's stream has been counted. Confined to the event
	 * loop.
	 */
	private boolean endCounted;

	CountedCall(ServerCall<Q, S> call, CallCounters counters, CallMetrics.ClientVersion version) {
		super(call);
		this.counters = counters;
		this.version = version;
	}

	/** Counts the start of the call, unless it was counted before. */
	final void begin() {
		if (STATE.compareAndSet(this, NEW, STARTED)) {
			if (this.counters.method().isTimed()) {
				this.begin = Histogram.begin();
			}
			this.counters.method().started();
			this.version.called(this.counters.isUnary());
			if (this.counters.isUnary()) {
				this.counters.method().received();
			}
		}
	}

	/** Counts a request. */
	final void received(@Nullable Object message) {
		this.counters.calls().received(size(message));
		if (this.counters.isUnary()) {
			begin();
		}
		else {
			this.messageCounted = true;
			this.counters.method().received();
		}
	}

	/** Counts a malformed request. */
	final void receivedUnreadable(int bytes) {
		this.counters.calls().received(bytes);
	}

	/** Counts the end of the client's stream, unless it has already been counted. */
	final void receivedAll() {
		if (this.counters.takesStream() && !this.endCounted) {
			this.endCounted = true;
			this.counters.method().received();
		}
	}

	/**
	 * Counts the end of a call that the client has cancelled or the transport has ended.
	 * A rejected message is counted as received. If the transport rejects a
	 * client-streaming call, etcd records a cancellation instead of the actual status.
	 * @param why the status from the server; {@code null} if the client has cancelled the
	 * call
	 */
	final void cancelled(@Nullable Status why) {
		if (this.state == NEW) {
			return;
		}
		receivedAll();
		if (why == null) {
			ended(reason());
			return;
		}
		boolean ourFault = why.getCode() == Status.Code.UNKNOWN;
		if (ourFault) {
			this.counters.method().receiveFailed();
		}
		else if (!this.counters.takesStream() && !this.messageCounted) {
			this.counters.method().received();
		}
		ended((this.counters.takesStream() && !ourFault) ? Status.Code.CANCELLED : why.getCode());
	}

	private static Status.Code reason() {
		boolean late = Context.current().cancellationCause() instanceof TimeoutException;
		return late ? Status.Code.DEADLINE_EXCEEDED : Status.Code.CANCELLED;
	}

	private void ended(Status.Code code) {
		if (STATE.compareAndSet(this, STARTED, ENDED)) {
			if (this.counters.isUnary()) {
				this.counters.method().sent(1);
			}
			this.counters.method().handled(code.value(), this.begin);
		}
	}

	@Override
	public void sendMessage(S message) {
		if (message instanceof EncodedMessages many) {
			this.counters.calls().sent(many.bytes().length - (long) many.count() * EncodedMessages.PREFIX_BYTES);
			this.counters.method().sent(many.count());
			delegate().sendMessage(message);
			return;
		}
		this.counters.calls().sent(size(message));
		if (!this.counters.isUnary() && !(message instanceof ResponsePart part && !part.isLast())) {
			this.counters.method().sent(1);
		}
		delegate().sendMessage(message);
	}

	@Override
	public void close(Status status, Metadata trailers) {
		begin();
		ended(status.getCode());
		delegate().close(status, trailers);
	}

	/** The encoded size, which protobuf computes only once. */
	private static int size(@Nullable Object message) {
		if (message instanceof MessageLite known) {
			return known.getSerializedSize();
		}
		try {
			return (message instanceof InputStream bytes) ? bytes.available() : 0;
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Unexpected failure of an in-memory stream", ex);
		}
	}

}
