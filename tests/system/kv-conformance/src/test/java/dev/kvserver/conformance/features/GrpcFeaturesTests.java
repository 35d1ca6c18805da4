package dev.kvserver.conformance.features;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientTransportFilter;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.channelz.v1.Channel;
import io.grpc.channelz.v1.ChannelzGrpc;
import io.grpc.channelz.v1.GetTopChannelsRequest;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.protobuf.services.ChannelzService;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The services of an application and of etcd on the same port. */
class GrpcFeaturesTests {

	private static final Metadata.Key<String> TEXT = Metadata.Key.of("request-id", Metadata.ASCII_STRING_MARSHALLER);

	private static final Metadata.Key<byte[]> BYTES = Metadata.Key.of("trace-bin", Metadata.BINARY_BYTE_MARSHALLER);

	private static final MethodDescriptor<PutRequest, PutResponse> BUY = KVGrpc.getPutMethod()
		.toBuilder()
		.setFullMethodName("app.Shop/Buy")
		.setSchemaDescriptor(null)
		.build();

	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.port(PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build())
		.build());

	private final AtomicInteger connections = new AtomicInteger();

	private final List<ManagedChannel> channels = new ArrayList<>();

	@AfterEach
	void stop() {
		this.channels.forEach(ManagedChannel::shutdownNow);
		this.server.close();
	}

	private ManagedChannel channel(List<BindableService> services, List<KvServerInterceptor> interceptors) {
		List<ServerServiceDefinition> added = services.stream()
			.map((service) -> ServerInterceptors.interceptForward(service, interceptors))
			.toList();
		this.server.listen(KvServerExtensions.builder().services(added).interceptors(interceptors).build());
		ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", this.server.port())
			.usePlaintext()
			.addTransportFilter(new ClientTransportFilter() {

				@Override
				public Attributes transportReady(Attributes attributes) {
					GrpcFeaturesTests.this.connections.incrementAndGet();
					return attributes;
				}

			})
			.build();
		this.channels.add(channel);
		return channel;
	}

	@Test
	void errorsCarryDetails() {
		ErrorInfo reason = ErrorInfo.newBuilder().setReason("SOLD_OUT").putMetadata("item", "7").build();
		ManagedChannel channel = channel(List.of(() -> refusing(reason)), List.of());
		assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(
				() -> ClientCalls.blockingUnaryCall(channel, BUY, CallOptions.DEFAULT, PutRequest.getDefaultInstance()))
			.satisfies((ex) -> {
				Status status = requireNonNull(StatusProto.fromThrowable(ex));
				assertThat(status.getCode()).isEqualTo(Code.FAILED_PRECONDITION_VALUE);
				assertThat(status.getDetails(0).unpack(ErrorInfo.class)).isEqualTo(reason);
			});
	}

	@Test
	void metadataGoesBothWaysAsTextAndBytes() {
		ManagedChannel channel = channel(List.of(), List.of(new Echo()));
		Metadata sent = new Metadata();
		sent.put(TEXT, "4711");
		sent.put(BYTES, new byte[] { 0, -1, 10 });
		AtomicReference<Metadata> headers = new AtomicReference<>();
		AtomicReference<Metadata> trailers = new AtomicReference<>();
		KVGrpc.newBlockingStub(channel)
			.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(sent),
					MetadataUtils.newCaptureMetadataInterceptor(headers, trailers))
			.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
		assertThat(requireNonNull(headers.get()).get(TEXT)).isEqualTo("4711");
		assertThat(requireNonNull(trailers.get()).get(BYTES)).containsExactly(0, -1, 10);
	}

	@Test
	void stubsOfSeveralServicesShareAConnection() throws Exception {
		ManagedChannel channel = channel(List.of(), List.of());
		List<Future<?>> answers = new ArrayList<>();
		for (int i = 0; i < 50; i++) {
			PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a" + i)).build();
			answers.add(KVGrpc.newFutureStub(channel).put(put));
			answers.add(HealthGrpc.newFutureStub(channel).check(HealthCheckRequest.getDefaultInstance()));
		}
		for (Future<?> answer : answers) {
			assertThat(answer.get(30, TimeUnit.SECONDS)).isNotNull();
		}
		assertThat(this.connections).hasValue(1);
	}

	@Test
	void channelzListsTheChannelsOfTheJvm() {
		ManagedChannel channel = channel(List.of(ChannelzService.newInstance(100)), List.of());
		HealthCheckResponse response = HealthGrpc.newBlockingStub(channel)
			.check(HealthCheckRequest.getDefaultInstance());
		assertThat(response.getStatus()).isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
		List<Channel> seen = ChannelzGrpc.newBlockingStub(channel)
			.getTopChannels(GetTopChannelsRequest.getDefaultInstance())
			.getChannelList();
		assertThat(seen).filteredOn((each) -> each.getData().getTarget().endsWith(":" + this.server.port()))
			.singleElement()
			.satisfies((each) -> assertThat(each.getData().getCallsSucceeded()).isEqualTo(1));
	}

	/** Rejects calls with a structured reason. */
	private static ServerServiceDefinition refusing(ErrorInfo reason) {
		Status status = Status.newBuilder()
			.setCode(Code.FAILED_PRECONDITION_VALUE)
			.addDetails(Any.pack(reason))
			.build();
		return ServerServiceDefinition.builder("app.Shop")
			.addMethod(BUY,
					ServerCalls.asyncUnaryCall(
							(request, observer) -> observer.onError(StatusProto.toStatusRuntimeException(status))))
			.build();
	}

	/** Returns the text header in the headers and the binary one in the trailers. */
	private static final class Echo implements KvServerInterceptor {

		@Override
		public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata sent,
				ServerCallHandler<Q, R> next) {
			return next.startCall(new SimpleForwardingServerCall<>(call) {

				@Override
				public void sendHeaders(Metadata headers) {
					headers.put(TEXT, requireNonNull(sent.get(TEXT)));
					super.sendHeaders(headers);
				}

				@Override
				public void close(io.grpc.Status status, Metadata trailers) {
					trailers.put(BYTES, requireNonNull(sent.get(BYTES)));
					super.close(status, trailers);
				}

			}, sent);
		}

	}

}
