package dev.kvserver.server;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.extension.KvHttpHandler;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Extensions of the application on the client port. */
class KvServerExtensionsTests {

	private static final MethodDescriptor<PutRequest, RangeRequest> ECHO = MethodDescriptor
		.<PutRequest, RangeRequest>newBuilder()
		.setType(MethodDescriptor.MethodType.UNARY)
		.setFullMethodName("app.Echo/Key")
		.setRequestMarshaller(ProtoUtils.marshaller(PutRequest.getDefaultInstance()))
		.setResponseMarshaller(ProtoUtils.marshaller(RangeRequest.getDefaultInstance()))
		.build();

	private static final String NAME = KvServerExtensionsTests.class.getName();

	private final KvServer server = KvServer
		.open(KvServerOptions.builder().inProcessName(NAME).port(Loopback.PORT).build());

	private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	@AfterEach
	void close() {
		this.server.close();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			GET|/app|200|/app
			POST|/app|200|/app hello
			DELETE|/app|405|Method Not Allowed
			GET|/app/|200|tree /app/
			GET|/app/x|200|tree /app/x
			GET|/app/deep/x|200|deep /app/deep/x
			PUT|/app/x|405|Method Not Allowed
			GET|/app/one|200|/app/one
			GET|/application|404|404 page not found
			GET|/v3/app|200|/v3/app
			OPTIONS|/app|200|''
			GET|/app%2Fx|404|404 page not found
			GET|/app/a%2Fb..c|200|tree /app/a/b..c
			GET|/app/%2e%2e/version|400|Bad Request
			GET|/app/x%2F..%2F..%2Fetc|400|Bad Request
			GET|/app/..%5Cx|400|Bad Request
			GET|/app/x/%2E|400|Bad Request
			""")
	void handlersAreCalledForTheirPaths(String method, String path, int status, String body) throws Exception {
		this.server.listen(handlers(new Endpoint("/app", Set.of("GET", "POST"), ""),
				new Endpoint("/app/", Set.of("GET"), "tree "), new Endpoint("/app/deep/", Set.of("GET"), "deep "),
				new Endpoint("/app/one", Set.of("GET"), ""), new Endpoint("/v3/app", Set.of("GET"), "")));
		HttpResponse<String> response = send(method, path);
		assertThat(response.body().strip()).isEqualTo(body);
		assertThat(response.statusCode()).isEqualTo(status);
	}

	@Test
	void pathsOfTheServerTakePrecedenceOverHandlers() throws Exception {
		this.server.listen(handlers(new Endpoint("/", Set.of("GET", "POST"), "")));
		assertThat(send("GET", "/version").body()).contains("etcdserver");
		assertThat(send("POST", "/v3/kv/range").body()).contains("\"code\":");
		assertThat(send("GET", "/anything").body()).isEqualTo("/anything");
	}

	@ParameterizedTest
	@CsvSource({ "GET", "POST" })
	void handlersAreNotCalledForOtherOrigins(String method) throws Exception {
		this.server.listen(handlers(new Endpoint("/app", Set.of("GET", "POST"), "")));
		HttpResponse<String> response = send(method, "/app", "hello", "Origin", "http://evil.example");
		assertThat(response.statusCode()).isEqualTo(403);
		assertThat(response.body()).doesNotContain("/app");
	}

	@Test
	void duplicatesAreRejected() {
		Endpoint endpoint = new Endpoint("/app", Set.of("GET"), "");
		Endpoint tree = new Endpoint("/app/", Set.of("GET"), "");
		for (KvServerExtensions wrong : List.of(handlers(endpoint, endpoint), handlers(tree, tree),
				handlers(new Endpoint("/version", Set.of("GET"), "")), handlers(new Endpoint("app", Set.of("GET"), "")),
				handlers(new Endpoint("/app", Set.of(), "")), services(new KVGrpc.KVImplBase() {
				}.bindService()))) {
			assertThatIllegalArgumentException().isThrownBy(() -> this.server.listen(wrong));
		}
		this.server.listen();
	}

	@Test
	void serviceOfTheApplicationIsAvailable() {
		this.server.listen(services(echo()));
		try (ClosableChannel channel = new ClosableChannel(this.server.port())) {
			PutRequest request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
			assertThat(ClientCalls.blockingUnaryCall(channel, ECHO, CallOptions.DEFAULT, request).getKey())
				.isEqualTo(request.getKey());
			assertThat(KVGrpc.newBlockingStub(channel).put(request).getHeader().getRevision()).isEqualTo(2);
		}
	}

	@Test
	void extensionsAreUnavailableUntilTheApplicationHasStarted() throws Exception {
		this.server.listen(KvServerExtensions.builder().starting(true).build());
		try (ClosableChannel channel = new ClosableChannel(this.server.port());
				ClosableChannel inProcess = new ClosableChannel(InProcessChannelBuilder.forName(NAME).build())) {
			PutRequest request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
			for (Channel each : List.of(channel, inProcess)) {
				assertThat(KVGrpc.newBlockingStub(each).put(request).getHeader().getRevision()).isPositive();
				assertThatExceptionOfType(StatusRuntimeException.class)
					.isThrownBy(() -> ClientCalls.blockingUnaryCall(each, ECHO, CallOptions.DEFAULT, request))
					.withMessage("UNAVAILABLE: the application is starting");
			}
			assertThat(send("GET", "/app").statusCode()).isEqualTo(503);
			KvServerExtensions all = KvServerExtensions.builder()
				.httpHandlers(List.of(new Endpoint("/app", Set.of("GET"), "")))
				.services(List.of(echo()))
				.build();
			this.server.listen(all);
			for (Channel each : List.of(channel, inProcess)) {
				assertThat(ClientCalls.blockingUnaryCall(each, ECHO, CallOptions.DEFAULT, request).getKey())
					.isEqualTo(request.getKey());
			}
			assertThat(send("GET", "/app").statusCode()).isEqualTo(200);
			assertThat(send("GET", "/other").statusCode()).isEqualTo(404);
			assertThatIllegalStateException().isThrownBy(() -> this.server.listen(all)).withMessage("The port is open");
		}
	}

	@Test
	void interceptorsAreCalledInOrderForAllBuiltInServices() throws Exception {
		List<String> seen = Collections.synchronizedList(new ArrayList<>());
		this.server.listen(KvServerExtensions.builder()
			.services(List.of(echo()))
			.interceptors(List.of(new RecordingInterceptor("first", seen), new RecordingInterceptor("second", seen)))
			.build());
		try (ClosableChannel channel = new ClosableChannel(this.server.port())) {
			ClientCalls.blockingUnaryCall(channel, ECHO, CallOptions.DEFAULT, PutRequest.getDefaultInstance());
			assertThat(seen).isEmpty();
			refused(channel);
			assertThat(seen).containsExactly("first etcdserverpb.KV/Put", "second etcdserverpb.KV/Put");
			seen.clear();
			assertThat(send("POST", "/v3/kv/put", "{}").statusCode()).isEqualTo(400);
			assertThat(seen).containsExactly("first etcdserverpb.KV/Put", "second etcdserverpb.KV/Put");
		}
	}

	private static void refused(Channel channel) {
		try {
			KVGrpc.newBlockingStub(channel).put(PutRequest.getDefaultInstance());
		}
		catch (StatusRuntimeException ex) {
			assertThat(ex.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
		}
	}

	private HttpResponse<String> send(String method, String path) throws Exception {
		return send(method, path, "hello");
	}

	private HttpResponse<String> send(String method, String path, String body, String... headers) throws Exception {
		HttpRequest request = headed(URI.create("http://127.0.0.1:" + this.server.port() + path), headers)
			.method(method, method.equals("POST") ? HttpRequest.BodyPublishers.ofString(body)
					: HttpRequest.BodyPublishers.noBody())
			.build();
		return this.client.send(request, HttpResponse.BodyHandlers.ofString());
	}

	private static HttpRequest.Builder headed(URI uri, String... headers) {
		HttpRequest.Builder request = HttpRequest.newBuilder(uri);
		return (headers.length > 0) ? request.headers(headers) : request;
	}

	private static KvServerExtensions handlers(KvHttpHandler... handlers) {
		return KvServerExtensions.builder().httpHandlers(List.of(handlers)).build();
	}

	private static KvServerExtensions services(ServerServiceDefinition service) {
		return KvServerExtensions.builder().services(List.of(service)).build();
	}

	private static ServerServiceDefinition echo() {
		return ServerServiceDefinition.builder("app.Echo")
			.addMethod(ECHO, ServerCalls.asyncUnaryCall((request, observer) -> {
				observer.onNext(RangeRequest.newBuilder().setKey(request.getKey()).build());
				observer.onCompleted();
			}))
			.build();
	}

	/** Responds with the path and the body of the request. */
	private record Endpoint(String path, Set<String> methods, String prefix) implements KvHttpHandler {

		@Override
		public int maxBodyBytes() {
			return this.methods.contains("POST") ? 1_000 : 0;
		}

		@Override
		public CompletionStage<KvHttpResponse> handle(KvHttpRequest query) {
			String text = this.prefix + query.path() + ' ' + query.body().toStringUtf8();
			return CompletableFuture.completedFuture(KvHttpResponse.text(200, text.strip()));
		}

	}

	/** Records the called methods. */
	private record RecordingInterceptor(String name, List<String> seen) implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.seen.add(this.name + ' ' + call.getMethodDescriptor().getFullMethodName());
			return next.startCall(call, headers);
		}

	}

}
