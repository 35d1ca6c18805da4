package dev.kvserver.server.internal.transport.gateway;

import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.common.collect.Iterators;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.service.watch.ResponsePart;
import dev.kvserver.server.internal.shared.extension.HttpBody;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.shared.extension.ServiceCalls;
import dev.kvserver.server.internal.shared.extension.ServiceCalls.Part;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.http.AccountedBody;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Sequential gateway calls that exchange protobuf messages instead of JSON.
 * <p>
 * The last response counts toward the memory budget until its HTTP body has been sent.
 * Earlier responses that the API still holds count toward the connection's eviction limit
 * instead, since requests could otherwise deadlock on the budget.
 */
final class ApiCalls implements ServiceCalls {

	/**
	 * The memory for the objects that represent one key in a message and in the API's
	 * collections.
	 */
	private static final long KEY_BYTES = 400;

	/**
	 * Appended to an encoded watch response to tell the API that the next response
	 * continues it.
	 */
	private static final ByteString FRAGMENT = WatchResponse.newBuilder().setFragment(true).build().toByteString();

	private final Map<String, GatewayMethod<?, ?>> methods;

	private final MemoryAccount account;

	private final MemoryBudget memory;

	private final Executor threads;

	private final ReceivedRequest query;

	/** The request headers, which each call converts to its metadata. */
	private final Map<String, List<String>> headers;

	/**
	 * The bytes taken from the budget for the last response and for the data derived from
	 * it.
	 */
	private long responseBytes;

	/**
	 * The bytes counted for the largest earlier response, which the API may still hold.
	 */
	private long keptBytes;

	/** Ends the last call or body, unless it has ended. */
	private volatile @Nullable Runnable current;

	private volatile boolean cancelled;

	ApiCalls(Map<String, GatewayMethod<?, ?>> methods, ReceivedRequest query, MemoryBudget memory, Executor threads) {
		this.threads = threads;
		this.methods = methods;
		this.account = ((AccountedBody) query.content()).account();
		this.memory = memory;
		this.headers = new LinkedHashMap<>(query.headers());
		this.headers.remove("grpc-timeout");
		this.query = new ReceivedRequest(query.method(), query.path(), Map.of(), Map.of(), ByteString.EMPTY,
				HttpBody.of(ByteString.EMPTY), query.remoteAddress(), query.target());
	}

	/**
	 * Each call has its own headers, since it may still read them when the next one
	 * begins.
	 */
	private ReceivedRequest nextQuery() {
		return new ReceivedRequest(this.query.method(), this.query.path(), Map.of(), new LinkedHashMap<>(this.headers),
				ByteString.EMPTY, HttpBody.of(ByteString.EMPTY), this.query.remoteAddress(), this.query.target());
	}

	@Override
	public void useToken(String token) {
		this.headers.put("grpc-metadata-token", List.of(token));
	}

	@Override
	@SuppressWarnings("unchecked") // the service has sent it for this method
	public <Q extends Message, A> A call(MethodDescriptor<Q, A> method, Q request) {
		Unary<?, ?> call = new Unary<>(find(method));
		CompletableFuture<KvHttpResponse> reply = begin(call, request, call::disconnect);
		try {
			// Without a timeout, calls that wait for memory could occupy all threads.
			Uninterruptibles.getUninterruptibly(reply, 10, TimeUnit.SECONDS);
		}
		catch (TimeoutException | ExecutionException ex) {
			call.cancel(GatewayCall.TIMED_OUT);
			reply.join();
		}
		this.current = null;
		return (A) call.result();
	}

	@Override
	public <Q extends Message, A extends Message> HttpStream stream(MethodDescriptor<Q, A> method, Q request,
			Function<A, @Nullable Part> encoder) {
		Streaming<?, ?, A> call = new Streaming<>(find(method), method, encoder);
		if (begin(call, request, call::abandon).join().stream() == null) {
			throw call.status.asRuntimeException();
		}
		return call;
	}

	@Override
	public KvHttpResponse withBody(KvHttpResponse head, Iterable<String> text) {
		disconnect();
		Iterator<String> rest = text.iterator();
		String first = BackpressuredBody.chunk(rest);
		if (!rest.hasNext()) {
			return new KvHttpResponse(head.status(), head.headers(), ByteString.copyFromUtf8(first));
		}
		BackpressuredBody backpressured = new BackpressuredBody(MoreExecutors.newSequentialExecutor(this.threads),
				this.memory, this.account);
		backpressured.add(Iterators.concat(List.of(first).iterator(), rest), handOverMemory());
		backpressured.end();
		track(backpressured::abandon);
		return new KvHttpResponse(head.status(), head.headers(), ByteString.EMPTY, backpressured);
	}

	private GatewayMethod<?, ?> find(MethodDescriptor<?, ?> method) {
		GatewayMethod<?, ?> found = this.methods.get(method.getFullMethodName());
		if (found == null) {
			throw Status.UNIMPLEMENTED.withDescription(method.getFullMethodName()).asRuntimeException();
		}
		return found;
	}

	private CompletableFuture<KvHttpResponse> begin(GatewayCall<?, ?> call, Message request, Runnable end) {
		disconnect();
		if (this.responseBytes > Math.max(this.keptBytes, GatewayCall.LARGE_BYTES)) {
			this.account.keep(this.responseBytes - this.keptBytes);
			this.keptBytes = this.responseBytes;
		}
		this.memory.release(this.responseBytes);
		this.responseBytes = 0;
		if (this.cancelled) {
			throw GatewayCall.DISCONNECTED.asRuntimeException();
		}
		CompletionStage<KvHttpResponse> reply = call.respond(request);
		track(end);
		return reply.toCompletableFuture();
	}

	private void track(Runnable end) {
		this.current = end;
		if (this.cancelled) {
			end.run();
		}
	}

	/**
	 * Cancels this call and all later ones, because the client has disconnected. Any
	 * thread.
	 */
	void cancel() {
		this.cancelled = true;
		disconnect();
	}

	private void disconnect() {
		Runnable end = this.current;
		if (end != null) {
			end.run();
		}
	}

	/** Called after the response was passed to the connection, which then counts it. */
	void finish(boolean streamed) {
		if (!streamed) {
			disconnect();
		}
		handOverMemory().run();
	}

	/** Returns the action that releases what was counted so far. */
	private Runnable handOverMemory() {
		long kept = this.keptBytes;
		long taken = this.responseBytes;
		this.keptBytes = 0;
		this.responseBytes = 0;
		return () -> this.account.afterSubmitted(() -> {
			this.account.keep(-kept);
			this.memory.release(taken);
		});
	}

	/** Capped at the budget, since exceeding the budget would stall all streams. */
	private long heapBytes(Message response) {
		long more = keys(response)
			.mapToLong((each) -> KEY_BYTES + 2L * each.getKey().size()
					+ MemoryAccount.arrayBytes(each.getValue().size()) - each.getValue().size())
			.sum();
		return Math.min(response.getSerializedSize() + more, this.memory.maxBytes());
	}

	private static Stream<KeyValue> keys(Message response) {
		if (response instanceof TxnResponse txn) {
			return txn.getResponsesList().stream().flatMap((op) -> keys(op.getResponseRange()));
		}
		if (response instanceof WatchResponse watch) {
			return watch.getEventsList().stream().flatMap((event) -> Stream.of(event.getKv(), event.getPrevKv()));
		}
		return (response instanceof RangeResponse range) ? range.getKvsList().stream() : Stream.empty();
	}

	private final class Unary<Q, S> extends GatewayUnary<Q, S> {

		private @Nullable Status status;

		Unary(GatewayMethod<Q, S> method) {
			super(method, ApiCalls.this.nextQuery(), ApiCalls.this.account);
		}

		@Override
		synchronized void end(Status outcome) {
			if (this.status == null) {
				this.status = outcome;
				Message message = response();
				ApiCalls.this.responseBytes = (message != null) ? heapBytes(message) : 0;
				ApiCalls.this.memory.take(ApiCalls.this.responseBytes);
				complete(GatewayReplies.empty());
			}
		}

		synchronized Message result() {
			Status outcome = requireNonNull(this.status);
			Message message = response();
			if (!outcome.isOk() || message == null) {
				throw (outcome.isOk() ? Status.INTERNAL : outcome).asRuntimeException();
			}
			return message;
		}

	}

	private final class Streaming<Q, S, A extends Message> extends GatewayStream<Q, S> {

		private final MethodDescriptor<?, A> typed;

		private final Function<A, @Nullable Part> encoder;

		private final BackpressuredBody body = new BackpressuredBody(this::execute, ApiCalls.this.memory,
				ApiCalls.this.account);

		private final AtomicInteger unsentParts = new AtomicInteger();

		/**
		 * Defaults to "overloaded", since only a call that was not admitted fails without
		 * setting a status.
		 */
		private volatile Status status = overloaded();

		Streaming(GatewayMethod<Q, S> method, MethodDescriptor<?, A> typed, Function<A, @Nullable Part> encoder) {
			super(method, ApiCalls.this.nextQuery(), ApiCalls.this.account);
			this.typed = typed;
			this.encoder = encoder;
		}

		@Override
		void write(S message) {
			InputStream encoded = getMethodDescriptor().streamResponse(message);
			if (message instanceof ResponsePart piece && !piece.isLast()) {
				encoded = new SequenceInputStream(encoded, FRAGMENT.newInput());
			}
			A response = this.typed.parseResponse(encoded);
			Part part = this.encoder.apply(response);
			if (part == null) {
				return;
			}
			Iterator<String> text = part.text().iterator();
			long bytes = heapBytes(response);
			ApiCalls.this.memory.take(bytes);
			this.unsentParts.incrementAndGet();
			this.body.add(text, () -> {
				releaseAfterHandoff(bytes);
				this.unsentParts.decrementAndGet();
				super.ready();
			});
			beginResponse();
			if (part.last()) {
				finish(Status.OK);
				disconnect();
			}
		}

		@Override
		public boolean isReady() {
			return this.unsentParts.get() == 0 && super.isReady();
		}

		@Override
		public void start(HttpSink target) {
			super.start(target);
			this.body.start(target);
		}

		@Override
		public void ready() {
			this.body.ready();
			super.ready();
		}

		@Override
		public void abandon() {
			this.body.abandon();
			super.abandon();
		}

		@Override
		void endBody(HttpSink target) {
			this.body.end();
		}

		@Override
		ByteString encodeError(Status failure) {
			this.status = failure;
			return ByteString.EMPTY;
		}

	}

}
