package dev.kvserver.docs;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.spring.boot.server.autoconfigure.RemoteServer;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Compares docs/reference/compatibility.md with a running server. */
class CompatibilityTests {

	private static final Path PAGE = Path.of("..", "docs", "reference", "compatibility.md");

	private static final Pattern PATH = Pattern.compile("`(/[^`]+)`");

	private static final List<ServiceDescriptor> SERVICES = List.of(KVGrpc.getServiceDescriptor(),
			WatchGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor(),
			MaintenanceGrpc.getServiceDescriptor(), AuthGrpc.getServiceDescriptor(),
			ElectionGrpc.getServiceDescriptor(), LockGrpc.getServiceDescriptor(), HealthGrpc.getServiceDescriptor());

	private final RemoteServer remote = new RemoteServer();

	private final ManagedChannel channel = NettyChannelBuilder.forTarget(this.remote.endpoint()).usePlaintext().build();

	@AfterEach
	void stop() {
		this.channel.shutdownNow();
		this.remote.close();
	}

	@Test
	void everyMethodOfTheServicesIsServed() {
		assertThat(SERVICES.stream().flatMap((service) -> service.getMethods().stream()))
			.hasSizeGreaterThanOrEqualTo(49)
			.allSatisfy((method) -> assertThat(isServed(method)).as(method.getFullMethodName()).isTrue());
	}

	@Test
	void everyListedEndpointIsServed() throws IOException {
		String section = Files.readString(PAGE).split("## HTTP\n", 2)[1].split("JSON gateway", 2)[0];
		assertThat(PATH.matcher(section).results().map((path) -> path.group(1))).hasSize(6)
			.allSatisfy((path) -> assertThat(statusOf(path)).as(path).isEqualTo(200));
	}

	/** Calls a method, which is served unless the status is UNIMPLEMENTED. */
	private <Q> boolean isServed(MethodDescriptor<Q, ?> method) {
		CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS);
		try {
			boolean unused = ClientCalls.blockingServerStreamingCall(this.channel, method, options, request(method))
				.hasNext();
			return true;
		}
		catch (StatusRuntimeException ex) {
			Status.Code code = ex.getStatus().getCode();
			assertThat(code).as(method.getFullMethodName())
				.isNotIn(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);
			return code != Status.Code.UNIMPLEMENTED;
		}
	}

	/**
	 * Returns an empty request, or a valid one if there would be no response to an empty
	 * one.
	 */
	@SuppressWarnings("unchecked")
	private static <Q> Q request(MethodDescriptor<Q, ?> method) {
		Message request = (Message) requireNonNull(
				((PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessagePrototype());
		if (request instanceof WatchRequest) {
			WatchCreateRequest create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
			request = WatchRequest.newBuilder().setCreateRequest(create).build();
		}
		if (request instanceof LockRequest) {
			// An empty name is that of the election in an earlier call, and would wait
			// for it.
			request = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("l")).build();
		}
		return (Q) request;
	}

	private int statusOf(String path) throws Exception {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + this.remote.endpoint() + path)).build();
		HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
		return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
	}

}
