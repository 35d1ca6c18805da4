package dev.kvserver.server;

import java.util.function.UnaryOperator;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.Channel;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** gRPC's reflection services. */
class ServerDescriptionTests {

	private static io.grpc.reflection.v1alpha.ServerReflectionRequest olderList() {
		return io.grpc.reflection.v1alpha.ServerReflectionRequest.newBuilder().setListServices("").build();
	}

	@Test
	void reflectionIsDisabledByDefault() throws Exception {
		play(UnaryOperator.identity(), (channel) -> {
			assertThat(reflect(channel, ServerReflectionRequest.newBuilder().setListServices("").build()).status()
				.asException()).hasMessage("UNIMPLEMENTED: unknown service grpc.reflection.v1.ServerReflection");
			assertThat(reflectOlder(channel, olderList()).status().asException())
				.hasMessage("UNIMPLEMENTED: unknown service grpc.reflection.v1alpha.ServerReflection");
		});
	}

	@Test
	void reflectionNamesServicesAndTheirFiles() throws Exception {
		play((port) -> port.reflection(true), (channel) -> {
			ServerReflectionResponse listed = reflect(channel,
					ServerReflectionRequest.newBuilder().setListServices("").build())
				.next();
			assertThat(listed.getListServicesResponse().getServiceList()).extracting(ServiceResponse::getName)
				.contains("etcdserverpb.KV", "etcdserverpb.Watch", "etcdserverpb.Lease", "etcdserverpb.Auth",
						"etcdserverpb.Cluster", "etcdserverpb.Maintenance", "v3electionpb.Election", "v3lockpb.Lock",
						"grpc.health.v1.Health", "grpc.reflection.v1.ServerReflection");
			ServerReflectionResponse file = reflect(channel,
					ServerReflectionRequest.newBuilder().setFileContainingSymbol("etcdserverpb.KV").build())
				.next();
			assertThat(file.getFileDescriptorResponse().getFileDescriptorProtoList())
				.anySatisfy((bytes) -> assertThat(FileDescriptorProto.parseFrom(bytes).getServiceList())
					.anyMatch((service) -> service.getName().equals("KV")));
		});
	}

	/** This is what {@code grpcurl describe} does without a symbol. */
	@Test
	void eachListedServiceCanBeResolved() throws Exception {
		play((port) -> port.reflection(true), (channel) -> {
			ServerReflectionResponse listed = reflect(channel,
					ServerReflectionRequest.newBuilder().setListServices("").build())
				.next();
			assertThat(listed.getListServicesResponse().getServiceList()).isNotEmpty().allSatisfy((service) -> {
				ServerReflectionRequest request = ServerReflectionRequest.newBuilder()
					.setFileContainingSymbol(service.getName())
					.build();
				assertThat(reflect(channel, request).next().hasFileDescriptorResponse()).isTrue();
			});
		});
	}

	@Test
	void olderReflectionNamesServicesAndTheirFiles() throws Exception {
		play((port) -> port.reflection(true), (channel) -> {
			io.grpc.reflection.v1alpha.ServerReflectionResponse listed = reflectOlder(channel, olderList()).next();
			assertThat(listed.getListServicesResponse().getServiceList())
				.extracting(io.grpc.reflection.v1alpha.ServiceResponse::getName)
				.contains("etcdserverpb.KV", "v3lockpb.Lock", "grpc.reflection.v1.ServerReflection",
						"grpc.reflection.v1alpha.ServerReflection");
			io.grpc.reflection.v1alpha.ServerReflectionResponse file = reflectOlder(channel,
					io.grpc.reflection.v1alpha.ServerReflectionRequest.newBuilder()
						.setFileContainingSymbol("etcdserverpb.KV")
						.build())
				.next();
			assertThat(file.getFileDescriptorResponse().getFileDescriptorProtoList())
				.anySatisfy((bytes) -> assertThat(FileDescriptorProto.parseFrom(bytes).getServiceList())
					.anyMatch((service) -> service.getName().equals("KV")));
		});
	}

	private static TestCall<?, ServerReflectionResponse> reflect(Channel channel, ServerReflectionRequest request) {
		return TestCall.open(channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), request);
	}

	private static TestCall<?, io.grpc.reflection.v1alpha.ServerReflectionResponse> reflectOlder(Channel channel,
			io.grpc.reflection.v1alpha.ServerReflectionRequest request) {
		return TestCall.open(channel, io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServerReflectionInfoMethod(),
				request);
	}

	private static void play(UnaryOperator<PortOptions.Builder> changes, Scenario scenario) throws Exception {
		PortOptions.Builder port = Loopback.port();
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(changes.apply(port).build()).build())) {
			server.listen();
			try (ClosableChannel channel = new ClosableChannel(server.port())) {
				scenario.play(channel);
			}
		}
	}

	/** The calls of a test. */
	private interface Scenario {

		void play(Channel channel) throws Exception;

	}

}
