package dev.kvserver.server.internal.transport.gateway;

import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.extension.HttpBody;
import dev.kvserver.server.extension.HttpQuery;
import dev.kvserver.server.extension.HttpReply;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.ServiceCalls;
import dev.kvserver.server.extension.ServiceCalls.Part;
import dev.kvserver.server.internal.support.memory.Holding;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.http.HeldBody;

import static java.util.Objects.requireNonNull;

/** Calls of the gateway, one after the other, with messages in place of JSON. */
final class ApiCalls implements ServiceCalls {

	private final Map<String, GatewayMethod<?, ?>> methods;

	private final Holding holding;

	private final MemoryBudget memory;

	private final HttpQuery query;

	/** Those of the query, which the next call reads. */
	private final Map<String, List<String>> headers;

	/** Taken from the budget for the last response, and for what is made of it. */
	private long responseBytes;

	/** Counted for the largest earlier response, which the API may still have. */
	private long keptBytes;

	/** The call that may not have ended. */
	private volatile @Nullable GatewayCall<?, ?> current;

	private volatile boolean cancelled;

	ApiCalls(Map<String, GatewayMethod<?, ?>> methods, HttpQuery query, MemoryBudget memory) {
		this.methods = methods;
		this.holding = ((HeldBody) query.content()).holding();
		this.memory = memory;
		this.headers = new LinkedHashMap<>(query.headers());
		this.query = new HttpQuery(query.method(), query.path(), Map.of(), this.headers, ByteString.EMPTY,
				HttpBody.of(ByteString.EMPTY), query.client(), query.target());
	}

	@Override
	public void useToken(String token) {
		this.headers.put("grpc-metadata-token", List.of(token));
	}

	@Override
	@SuppressWarnings("unchecked") // the service has sent it for this method
	public <Q extends Message, A> A call(MethodDescriptor<Q, A> method, Q request) {
		// Otherwise calls that wait for memory could keep all threads.
		this.headers.put("grpc-timeout", List.of("10S"));
		Unary<?, ?> call = new Unary<>(find(method));
		await(call, request);
		this.current = null;
		return (A) call.result();
	}

	@Override
	public <Q extends Message, A> HttpStream stream(MethodDescriptor<Q, A> method, Q request,
			Function<A, @Nullable Part> encoder) {
		this.headers.remove("grpc-timeout");
		Streaming<?, ?> call = new Streaming<>(find(method), (bytes) -> encoder.apply(method.parseResponse(bytes)));
		if (await(call, request).stream() == null) {
			throw call.status.asRuntimeException();
		}
		return call;
	}

	private GatewayMethod<?, ?> find(MethodDescriptor<?, ?> method) {
		GatewayMethod<?, ?> found = this.methods.get(method.getFullMethodName());
		if (found == null) {
			throw Status.UNIMPLEMENTED.withDescription(method.getFullMethodName()).asRuntimeException();
		}
		return found;
	}

	private HttpReply await(GatewayCall<?, ?> call, Message request) {
		disconnect();
		// The call may have to wait for this memory, so the connection counts it.
		if (this.responseBytes > Math.max(this.keptBytes, GatewayCall.LARGE_BYTES)) {
			this.holding.keep(this.responseBytes - this.keptBytes);
			this.keptBytes = this.responseBytes;
		}
		this.memory.release(this.responseBytes);
		this.responseBytes = 0;
		if (this.cancelled) {
			throw GatewayCall.DISCONNECTED.asRuntimeException();
		}
		CompletionStage<HttpReply> reply = call.respond(request);
		this.current = call;
		if (this.cancelled) {
			disconnect();
		}
		return reply.toCompletableFuture().join();
	}

	/** Cancels this call and all later ones, since the client has left. Any thread. */
	void cancel() {
		this.cancelled = true;
		disconnect();
	}

	private void disconnect() {
		GatewayCall<?, ?> call = this.current;
		if (call != null) {
			call.disconnect();
		}
	}

	/** Called after the response was passed to the connection, which then counts it. */
	void finish(boolean streamed) {
		if (!streamed) {
			disconnect();
		}
		this.holding.keep(-this.keptBytes);
		long bytes = this.responseBytes;
		this.holding.afterSubmitted(() -> this.memory.release(bytes));
	}

	private final class Unary<Q, S> extends GatewayCall<Q, S> {

		private volatile @Nullable Message response;

		private @Nullable Status status;

		Unary(GatewayMethod<Q, S> method) {
			super(method, ApiCalls.this.query, ApiCalls.this.holding);
		}

		@Override
		Executor newExecutor() {
			return MoreExecutors.newSequentialExecutor(Runnable::run);
		}

		@Override
		public void sendMessage(S message) {
			this.response = message(message);
		}

		@Override
		synchronized void end(Status outcome) {
			if (this.status == null) {
				this.status = outcome;
				Message message = this.response;
				ApiCalls.this.responseBytes = (message != null) ? JSON_FACTOR * message.getSerializedSize() : 0;
				ApiCalls.this.memory.take(ApiCalls.this.responseBytes);
				complete(GatewayReplies.empty());
			}
		}

		synchronized Message result() {
			Status outcome = requireNonNull(this.status);
			Message message = this.response;
			if (!outcome.isOk() || message == null) {
				throw (outcome.isOk() ? Status.INTERNAL : outcome).asRuntimeException();
			}
			return message;
		}

	}

	private final class Streaming<Q, S> extends GatewayStream<Q, S> {

		private final Function<InputStream, @Nullable Part> encoder;

		/** Only a call that was not admitted fails without a status. */
		private volatile Status status = overloaded();

		Streaming(GatewayMethod<Q, S> method, Function<InputStream, @Nullable Part> encoder) {
			super(method, ApiCalls.this.query, ApiCalls.this.holding);
			this.encoder = encoder;
		}

		@Override
		@Nullable Part encode(S message) {
			return this.encoder.apply(getMethodDescriptor().streamResponse(message));
		}

		@Override
		ByteString encodeError(Status failure) {
			this.status = failure;
			return ByteString.EMPTY;
		}

	}

}
