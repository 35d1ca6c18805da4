package dev.kvserver.security;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import com.google.api.AnnotationsProto;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import dev.kvserver.server.KvServer;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static java.util.Objects.requireNonNull;

/** How a caller reaches etcd's services. */
enum WayIn {

	CLIENT_PORT, GATEWAY, IN_PROCESS, APPLICATION_SERVER;

	private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	/** Makes a unary call, and returns its code, followed by its description. */
	<Q extends Message> String call(ApplicationContext context, MethodDescriptor<Q, ?> method, Q request,
			Map<String, String> headers) {
		return (this == GATEWAY) ? post(context.getBean(KvServer.class).port(), method, request, headers)
				: call(channel(context), method, request, headers);
	}

	/** Opens a channel to the port or the server of this way. */
	ManagedChannel channel(ApplicationContext context) {
		KvServer server = context.getBean(KvServer.class);
		return switch (this) {
			case CLIENT_PORT, GATEWAY -> channel(server.port());
			case IN_PROCESS ->
				InProcessChannelBuilder.forName(requireNonNull(server.options().inProcessName())).build();
			case APPLICATION_SERVER -> channel(context.getBean(GrpcServerLifecycle.class).getPort());
		};
	}

	static Metadata metadata(Map<String, String> headers) {
		Metadata metadata = new Metadata();
		headers.forEach((name, value) -> metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
		return metadata;
	}

	private static ManagedChannel channel(int port) {
		return ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
	}

	private static <Q> String call(ManagedChannel channel, MethodDescriptor<Q, ?> method, Q request,
			Map<String, String> headers) {
		Metadata metadata = metadata(headers);
		try {
			ClientCalls.blockingUnaryCall(
					ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata)), method,
					CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS), request);
			return "OK";
		}
		catch (StatusRuntimeException ex) {
			return ex.getStatus().getCode() + " " + ex.getStatus().getDescription();
		}
		finally {
			channel.shutdownNow();
		}
	}

	private static String post(int port, MethodDescriptor<?, ?> method, Message request, Map<String, String> headers) {
		String path = ((ProtoMethodDescriptorSupplier) requireNonNull(method.getSchemaDescriptor()))
			.getMethodDescriptor()
			.getOptions()
			.getExtension(AnnotationsProto.http)
			.getPost();
		HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
		headers.forEach(
				(name, value) -> builder.header(name.equals("authorization") ? name : "Grpc-Metadata-" + name, value));
		try {
			HttpResponse<String> response = HTTP.send(
					builder.POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(request))).build(),
					HttpResponse.BodyHandlers.ofString());
			if (response.statusCode() == 200) {
				return "OK";
			}
			Struct.Builder error = Struct.newBuilder();
			JsonFormat.parser().merge(response.body(), error);
			return Status.fromCodeValue((int) error.getFieldsOrThrow("code").getNumberValue()).getCode() + " "
					+ error.getFieldsOrThrow("message").getStringValue();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
