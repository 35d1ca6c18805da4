package dev.kvserver.server.internal.transport.port;

import java.util.Arrays;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.service.rpc.KvRequests;
import dev.kvserver.server.internal.service.rpc.SlowCalls;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.MethodMetrics;
import dev.kvserver.server.internal.transport.http2.Http2Connection;
import dev.kvserver.server.internal.transport.http2.Http2Error;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A unary KV call without interceptors. A single object is the stream, the callback of
 * the store, and the task that returns to the event loop.
 */
final class DirectCall extends GrpcStream implements Completion {

	private static final byte[] NONE = {};

	private final GrpcMethod<?, ?> method;

	private final DirectRequests direct;

	private final int messageBytesMax;

	/** Only used if the request arrives in several parts. */
	private @Nullable MessageReader reader;

	private int readerBytes;

	/** The request while it waits for memory, otherwise empty. */
	private byte[] request = NONE;

	/** Whether the request has arrived. */
	private boolean started;

	/** The request, as long as the call is running. */
	private @Nullable Message message;

	private long takenNanos;

	/** For the metrics. */
	private long beginNanos;

	/* The response, if another thread provides it. */

	private @Nullable Message response;

	private @Nullable Throwable failure;

	/**
	 * The memory of the response in addition to its encoded size, which is counted by
	 * {@link #hold}.
	 */
	private @Nullable ResponseMemory responseMemory;

	DirectCall(Http2Connection connection, int id, GrpcHead head, DirectRequests direct, int messageBytesMax) {
		super(connection, id, head);
		this.method = head.method();
		this.direct = direct;
		this.messageBytesMax = messageBytesMax;
	}

	@Override
	protected void onOpen() {
		// The request comes next.
	}

	/** Like grpc-go, ignores what follows the first message. */
	@Override
	protected void onData(byte[] in, int from, int length) {
		if (this.started) {
			return;
		}
		if (this.reader == null && isOneMessage(in, from, length)) {
			receive(in, from + MessageReader.PREFIX_BYTES, length - MessageReader.PREFIX_BYTES);
			return;
		}
		if (this.reader == null) {
			this.reader = new MessageReader(head(), this.messageBytesMax);
		}
		this.reader.add(in, from, length);
		if (this.reader.hasNext()) {
			hold(-this.readerBytes);
			if (this.reader.next()) {
				receive(this.reader.message(), this.reader.start(), this.reader.length());
			}
			else {
				refuse(this.reader.refusal());
			}
			this.reader = null;
			return;
		}
		int bytes = this.reader.keep();
		hold(bytes - this.readerBytes);
		this.readerBytes = bytes;
	}

	@Override
	protected @Nullable Http2Error incomplete() {
		return (this.reader != null) ? Http2Error.REFUSED_STREAM : null;
	}

	private boolean isOneMessage(byte[] in, int from, int length) {
		int bytes = length - MessageReader.PREFIX_BYTES;
		return bytes >= 0 && bytes <= this.messageBytesMax && in[from] == 0 && bytes == (((in[from + 1] & 0xff) << 24)
				| ((in[from + 2] & 0xff) << 16) | ((in[from + 3] & 0xff) << 8) | (in[from + 4] & 0xff));
	}

	private void receive(byte[] in, int from, int length) {
		this.started = true;
		boolean admitted = isAdmitted();
		hold(length);
		if (admitted) {
			begin(in, from, length);
		}
		else {
			this.request = Arrays.copyOfRange(in, from, from + length);
		}
	}

	@Override
	protected void onAdmitted() {
		byte[] waiting = this.request;
		this.request = NONE;
		begin(waiting, 0, waiting.length);
	}

	private void begin(byte[] in, int from, int length) {
		MethodMetrics metrics = this.method.counters().method();
		this.method.counters().calls().received(length);
		KvRequests requests = this.direct.requests();
		try {
			switch (this.method.direct()) {
				case RANGE -> {
					RangeRequest range = RangeRequest.parser().parseFrom(in, from, length);
					count(metrics, range);
					requests.range(range, this);
				}
				case PUT -> {
					PutRequest put = PutRequest.parser().parseFrom(in, from, length);
					count(metrics, put);
					requests.put(put, this);
				}
				case TXN -> {
					TxnRequest txn = TxnRequest.parser().parseFrom(in, from, length);
					count(metrics, txn);
					requests.txn(txn, this);
				}
				case DELETE_RANGE -> {
					DeleteRangeRequest delete = DeleteRangeRequest.parser().parseFrom(in, from, length);
					count(metrics, delete);
					requests.deleteRange(delete, this);
				}
				case NO -> throw new IllegalStateException(this.method.descriptor().getFullMethodName());
			}
		}
		catch (InvalidProtocolBufferException ex) {
			refuse(UnreadableMessage.status(true, ex));
		}
	}

	private void count(MethodMetrics metrics, Message message) {
		this.message = message;
		this.takenNanos = System.nanoTime();
		this.beginNanos = metrics.isTimed() ? Histogram.begin() : 0;
		metrics.started();
		head().version().called(true);
		metrics.received();
	}

	private void countEnd(Status.Code code, @Nullable Message reply) {
		if (this.message != null) {
			this.response = reply;
			this.direct.slow().ended(this, System.nanoTime() - this.takenNanos);
			this.message = null;
			this.response = null;
			this.method.counters().method().sent(1);
			this.method.counters().method().handled(code.value(), this.beginNanos);
		}
	}

	@Override
	protected void onEnd() {
		if (!this.started) {
			refuse(UnreadableMessage.missing(this.reader != null && this.reader.hasRest()));
		}
	}

	private void refuse(Status status) {
		this.started = true;
		markClientFault();
		finish(status, null);
	}

	@Override
	protected void onDeadline() {
		countEnd(Status.Code.DEADLINE_EXCEEDED, null);
		finish(DEADLINE_EXCEEDED, null);
	}

	@Override
	protected void onCancelled() {
		countEnd(Status.Code.CANCELLED, null);
		releaseResponse();
	}

	@Override
	protected void onFinished() {
		releaseResponse();
	}

	/* The response, on any thread. */

	@Override
	public void done(Message reply) {
		if (isOwnThread()) {
			respond(reply);
		}
		else {
			this.response = reply;
			submit(this, reply.getSerializedSize());
		}
	}

	@Override
	public void done(Message reply, ResponseMemory taken) {
		this.responseMemory = taken;
		done(reply);
	}

	@Override
	public void failed(Throwable why) {
		if (isOwnThread()) {
			fail(why);
		}
		else {
			this.failure = why;
			submit(this, 0);
		}
	}

	@Override
	protected void run() {
		Message reply = this.response;
		if (reply != null) {
			this.response = null;
			respond(reply);
		}
		else if (this.failure != null) {
			fail(this.failure);
		}
	}

	@Override
	protected void onFailure(Throwable why) {
		fail(why);
	}

	private void respond(Message reply) {
		if (isOver()) {
			releaseResponse();
			return;
		}
		int bytes = reply.getSerializedSize();
		this.method.counters().calls().sent(bytes);
		countEnd(Status.Code.OK, reply);
		sendHeaders(null, null);
		if (this.responseMemory != null) {
			this.responseMemory.releasePart(bytes);
		}
		sendMessage(reply, bytes);
		finish();
	}

	private void fail(Throwable why) {
		if (!isOver()) {
			Status status = Statuses.of(why).getStatus();
			countEnd(status.getCode(), null);
			finish(status, null);
		}
	}

	/** The description for the log of slow calls. */
	@Override
	public String toString() {
		return SlowCalls.describe(connection().channel().remoteAddress(), this.method.descriptor().getFullMethodName(),
				this.message, this.response);
	}

	private void releaseResponse() {
		if (this.responseMemory != null) {
			this.responseMemory.release();
			this.responseMemory = null;
		}
	}

	@Override
	protected void onDropped() {
		releaseResponse();
	}

}
