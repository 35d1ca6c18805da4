package dev.kvserver.conformance.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.grpc.xds.orca.OrcaMetricReportingServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * {@code grpc.testing.TestService}, which gRPC's interoperability tests call (see its
 * {@code interop-test-descriptions}). Messages are handled as unknown fields, since
 * generated code would be much larger.
 */
final class InteropService {

	private static final String SERVICE = "grpc.testing.TestService";

	private static final Metadata.Key<String> INITIAL = Metadata.Key.of("x-grpc-test-echo-initial",
			Metadata.ASCII_STRING_MARSHALLER);

	private static final Metadata.Key<byte[]> TRAILING = Metadata.Key.of("x-grpc-test-echo-trailing-bin",
			Metadata.BINARY_BYTE_MARSHALLER);

	/** SimpleRequest.response_size. */
	private static final int RESPONSE_SIZE = 2;

	/** StreamingOutputCallRequest.response_parameters, each with its size. */
	private static final int RESPONSE_PARAMETERS = 2;

	private static final int PARAMETERS_SIZE = 1;

	/** The payload of StreamingInputCallRequest and of every response; its body. */
	private static final int PAYLOAD = 1;

	private static final int PAYLOAD_BODY = 2;

	/** SimpleResponse.server_id. */
	private static final int SERVER_ID = 4;

	/** The same field of both requests, with code and message. */
	private static final int RESPONSE_STATUS = 7;

	/** SimpleRequest.orca_per_query_report. */
	private static final int CALL_LOAD = 11;

	/** StreamingOutputCallRequest.orca_oob_report. */
	private static final int SERVER_LOAD = 8;

	private InteropService() {
	}

	static ServerServiceDefinition definition() {
		ServerServiceDefinition service = ServerServiceDefinition.builder(SERVICE)
			.addMethod(method("EmptyCall", MethodType.UNARY), ServerCalls.asyncUnaryCall(InteropService::emptyCall))
			.addMethod(method("UnaryCall", MethodType.UNARY), ServerCalls.asyncUnaryCall(InteropService::unaryCall))
			.addMethod(method("StreamingOutputCall", MethodType.SERVER_STREAMING),
					ServerCalls.asyncServerStreamingCall(InteropService::streamingOutputCall))
			.addMethod(method("StreamingInputCall", MethodType.CLIENT_STREAMING),
					ServerCalls.asyncClientStreamingCall(InputCall::new))
			.addMethod(method("FullDuplexCall", MethodType.BIDI_STREAMING),
					ServerCalls.asyncBidiStreamingCall(DuplexCall::new))
			.build();
		return ServerInterceptors.intercept(service, new MetadataEcho(),
				OrcaMetricReportingServerInterceptor.getInstance());
	}

	private static MethodDescriptor<UnknownFieldSet, UnknownFieldSet> method(String name, MethodType type) {
		return MethodDescriptor.newBuilder(new FieldsMarshaller(), new FieldsMarshaller())
			.setType(type)
			.setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, name))
			.build();
	}

	private static void emptyCall(UnknownFieldSet request, StreamObserver<UnknownFieldSet> caller) {
		caller.onNext(UnknownFieldSet.getDefaultInstance());
		caller.onCompleted();
	}

	private static void unaryCall(UnknownFieldSet request, StreamObserver<UnknownFieldSet> caller) {
		Status status = wantedStatus(request);
		if (status != null) {
			caller.onError(status.asRuntimeException());
			return;
		}
		messages(request, CALL_LOAD).forEach(InteropLoad::reportCall);
		caller.onNext(payload(varint(request, RESPONSE_SIZE)).toBuilder()
			.addField(SERVER_ID, Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8("m1")).build())
			.build());
		caller.onCompleted();
	}

	private static void streamingOutputCall(UnknownFieldSet request, StreamObserver<UnknownFieldSet> caller) {
		wantedPayloads(request).forEach(caller::onNext);
		caller.onCompleted();
	}

	private static List<UnknownFieldSet> wantedPayloads(UnknownFieldSet request) {
		List<UnknownFieldSet> payloads = new ArrayList<>();
		for (ByteString parameters : request.getField(RESPONSE_PARAMETERS).getLengthDelimitedList()) {
			payloads.add(payload(varint(fields(parameters), PARAMETERS_SIZE)));
		}
		return payloads;
	}

	private static @Nullable Status wantedStatus(UnknownFieldSet request) {
		List<ByteString> wanted = request.getField(RESPONSE_STATUS).getLengthDelimitedList();
		if (wanted.isEmpty()) {
			return null;
		}
		UnknownFieldSet status = fields(wanted.get(0));
		List<ByteString> message = status.getField(2).getLengthDelimitedList();
		return Status.fromCodeValue(varint(status, 1))
			.withDescription(message.isEmpty() ? "" : message.get(0).toStringUtf8());
	}

	private static UnknownFieldSet payload(int bytes) {
		UnknownFieldSet payload = UnknownFieldSet.newBuilder()
			.addField(PAYLOAD_BODY, Field.newBuilder().addLengthDelimited(ByteString.copyFrom(new byte[bytes])).build())
			.build();
		return UnknownFieldSet.newBuilder()
			.addField(PAYLOAD, Field.newBuilder().addLengthDelimited(payload.toByteString()).build())
			.build();
	}

	private static int bodyBytes(UnknownFieldSet request) {
		int bytes = 0;
		for (ByteString payload : request.getField(PAYLOAD).getLengthDelimitedList()) {
			for (ByteString body : fields(payload).getField(PAYLOAD_BODY).getLengthDelimitedList()) {
				bytes += body.size();
			}
		}
		return bytes;
	}

	private static int varint(UnknownFieldSet message, int field) {
		List<Long> values = message.getField(field).getVarintList();
		return values.isEmpty() ? 0 : values.get(0).intValue();
	}

	private static Stream<UnknownFieldSet> messages(UnknownFieldSet message, int field) {
		return message.getField(field).getLengthDelimitedList().stream().map(InteropService::fields);
	}

	static UnknownFieldSet fields(ByteString bytes) {
		try {
			return UnknownFieldSet.parseFrom(bytes);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Parses any message as unknown fields. */
	private static final class FieldsMarshaller implements MethodDescriptor.Marshaller<UnknownFieldSet> {

		@Override
		public InputStream stream(UnknownFieldSet value) {
			return value.toByteString().newInput();
		}

		@Override
		public UnknownFieldSet parse(InputStream stream) {
			try {
				return UnknownFieldSet.parseFrom(stream);
			}
			catch (IOException ex) {
				throw Status.INTERNAL.withCause(ex).asRuntimeException();
			}
		}

	}

	/** Returns the size of all payloads at the end. */
	private static final class InputCall implements StreamObserver<UnknownFieldSet> {

		private final StreamObserver<UnknownFieldSet> caller;

		private int bytes;

		InputCall(StreamObserver<UnknownFieldSet> caller) {
			this.caller = caller;
		}

		@Override
		public void onNext(UnknownFieldSet request) {
			this.bytes += bodyBytes(request);
		}

		@Override
		public void onError(Throwable failure) {
			// The client has canceled the call.
		}

		@Override
		public void onCompleted() {
			this.caller.onNext(
					UnknownFieldSet.newBuilder().addField(1, Field.newBuilder().addVarint(this.bytes).build()).build());
			this.caller.onCompleted();
		}

	}

	/** Sends the requested responses to each request. */
	private static final class DuplexCall implements StreamObserver<UnknownFieldSet> {

		private final StreamObserver<UnknownFieldSet> caller;

		private boolean ended;

		DuplexCall(StreamObserver<UnknownFieldSet> caller) {
			this.caller = caller;
		}

		@Override
		public void onNext(UnknownFieldSet request) {
			Status status = wantedStatus(request);
			if (this.ended) {
				return;
			}
			if (status != null) {
				this.ended = true;
				this.caller.onError(status.asRuntimeException());
				return;
			}
			messages(request, SERVER_LOAD).forEach(InteropLoad::reportServer);
			wantedPayloads(request).forEach(this.caller::onNext);
		}

		@Override
		public void onError(Throwable failure) {
			this.ended = true;
		}

		@Override
		public void onCompleted() {
			if (!this.ended) {
				this.caller.onCompleted();
			}
		}

	}

	/**
	 * Returns two values of the request's metadata, one in the headers and one in the
	 * trailers.
	 */
	private static final class MetadataEcho implements ServerInterceptor {

		@Override
		public <Q, S> ServerCall.Listener<Q> interceptCall(ServerCall<Q, S> call, Metadata request,
				ServerCallHandler<Q, S> next) {
			return next.startCall(new SimpleForwardingServerCall<>(call) {

				@Override
				public void sendHeaders(Metadata headers) {
					echo(INITIAL, request, headers);
					super.sendHeaders(headers);
				}

				@Override
				public void close(Status status, Metadata trailers) {
					echo(TRAILING, request, trailers);
					super.close(status, trailers);
				}

			}, request);
		}

		private static <T> void echo(Metadata.Key<T> key, Metadata from, Metadata to) {
			T value = from.get(key);
			if (value != null) {
				to.put(key, value);
			}
		}

	}

}
