package dev.kvserver.server.internal.service.watch.grpc;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.service.rpc.CallMemory;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.service.rpc.EncodedMessages;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/**
 * Presents watch calls to the application with the message types that the protocol
 * declares. Watch is the only method whose responses are already encoded when they leave
 * the service. If an interceptor of the application wraps the call, the responses are
 * therefore parsed for it, and encoded again afterwards: <pre>
 * transport &lt;- bytes - EncodingCall &lt;- interceptors &lt;- ParsingCall &lt;- bytes - service
 * </pre>
 *
 * A parsed message must be in memory as a whole. A wrapped call therefore does not
 * support {@link ResponseParts parts}, and a watcher is cancelled if a revision would
 * have to be sent in parts.
 */
public final class WatchMessages {

	/** The estimated object overhead of a parsed event, excluding keys and values. */
	private static final long EVENT_BYTES = 300;

	private WatchMessages() {
	}

	/**
	 * Adapts a service so that it uses the descriptors and message types that the
	 * protocol declares.
	 */
	public static ServerServiceDefinition declared(ServerServiceDefinition service) {
		ServerMethodDefinition<?, ?> watch = service.getMethod(WatchService.WATCH.getFullMethodName());
		if (watch == null) {
			return service;
		}
		@SuppressWarnings("unchecked") // these are the types of WatchService
		var handler = (ServerCallHandler<WatchRequest, InputStream>) watch.getServerCallHandler();
		return ServerServiceDefinition.builder(WatchGrpc.getServiceDescriptor())
			.addMethod(WatchGrpc.getWatchMethod(), (call, headers) -> handler.startCall(new ParsingCall(call), headers))
			.build();
	}

	/**
	 * Returns a watch call that takes protobuf messages, and any other call unchanged.
	 */
	@SuppressWarnings("unchecked") // the result is not passed to the service
	public static <Q, A> ServerCall<Q, A> encoding(ServerCall<Q, A> call) {
		return isWatch(call) ? (ServerCall<Q, A>) new EncodingCall((ServerCall<WatchRequest, InputStream>) call) : call;
	}

	/** Reverses {@link #encoding}, so that the call can be passed to the service. */
	@SuppressWarnings("unchecked") // encoding has changed the type of the responses
	public static <Q, A> ServerCall<Q, A> parsing(ServerCall<Q, A> call) {
		return isWatch(call) ? (ServerCall<Q, A>) new ParsingCall((ServerCall<WatchRequest, WatchResponse>) call)
				: call;
	}

	private static boolean isWatch(ServerCall<?, ?> call) {
		return call.getMethodDescriptor().getFullMethodName().equals(WatchService.WATCH.getFullMethodName());
	}

	/** Encodes each response for a delegate that expects bytes. */
	private static final class EncodingCall extends ConvertingCall<WatchResponse, InputStream> {

		EncodingCall(ServerCall<WatchRequest, InputStream> call) {
			super(call, WatchGrpc.getWatchMethod());
		}

		@Override
		public void sendMessage(WatchResponse response) {
			sendConverted(new ByteArrayInputStream(response.toByteArray()));
		}

	}

	/** Parses each response for a delegate that expects messages. */
	private static final class ParsingCall extends ConvertingCall<InputStream, WatchResponse> {

		private final @Nullable CallMemoryTracker tracker = CallMemoryTracker.CURRENT.get();

		ParsingCall(ServerCall<WatchRequest, WatchResponse> call) {
			super(call, WatchService.WATCH);
		}

		@Override
		public Attributes getAttributes() {
			return super.getAttributes().toBuilder()
				.set(EncodedMessages.TAKEN, true)
				.set(ResponseParts.TAKEN, false)
				.build();
		}

		@Override
		public void sendMessage(InputStream encoded) {
			try {
				if (encoded instanceof EncodedMessages many) {
					sendEach(many.bytes());
				}
				else {
					send(WatchResponse.parseFrom(encoded));
				}
			}
			catch (IOException ex) {
				throw new UncheckedIOException("The server cannot parse its own response of a watch", ex);
			}
		}

		private void sendEach(byte[] bytes) throws IOException {
			for (int at = 0; at < bytes.length;) {
				int length = ByteBuffer.wrap(bytes).getInt(at + 1);
				int from = at + EncodedMessages.PREFIX_BYTES;
				send(WatchResponse.parser().parseFrom(bytes, from, length));
				at = from + length;
			}
		}

		/**
		 * Counts the message against the memory budget while the interceptors run, since
		 * they may block.
		 */
		private void send(WatchResponse response) {
			long bytes = response.getSerializedSize() + EVENT_BYTES * response.getEventsCount();
			if (this.tracker == null || bytes <= CallMemory.SMALL_BYTES) {
				sendConverted(response);
				return;
			}
			MemoryBudget budget = this.tracker.memory().responses();
			budget.take(bytes);
			try {
				sendConverted(response);
			}
			finally {
				budget.release(bytes);
			}
		}

	}

}
