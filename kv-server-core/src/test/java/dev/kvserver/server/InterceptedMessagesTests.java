package dev.kvserver.server;

import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.access.SecurityInterceptors;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.access.ServiceDefinitions;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What interceptors see of the responses of a watch. */
@Timeout(120)
class InterceptedMessagesTests {

	private static final String NAME = InterceptedMessagesTests.class.getName();

	private static final ByteString KEY = ByteString.copyFromUtf8("a");

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void interceptorReplacesEachResponseOnThePort(boolean nonBlocking) throws Exception {
		try (KvServer server = open(KvInterceptors.audit(), new Replacing(nonBlocking))) {
			assertReplaced(server, connect(server));
		}
	}

	@Test
	void interceptorReplacesEachResponseInProcess() throws Exception {
		try (KvServer server = open(new Replacing(false))) {
			assertReplaced(server, InProcessChannelBuilder.forName(NAME).build());
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void interceptorReplacesEachResponseOnAnotherServer(boolean ofThatServer) throws Exception {
		List<ServerInterceptor> replacing = List.of(new Replacing(false));
		try (KvServer server = open();
				ServiceDefinitions services = ServerInternals.of(server)
					.grpcServices(ofThatServer ? List.of() : replacing, null, false)) {
			Server other = InProcessServerBuilder.forName(NAME + ".other")
				.addServices(KvPort.intercept(services.definitions(), ofThatServer ? replacing : List.of()))
				.build()
				.start();
			try {
				assertReplaced(server, InProcessChannelBuilder.forName(NAME + ".other").build());
			}
			finally {
				other.shutdownNow();
			}
		}
	}

	@Test
	void interceptorReplacesAResponseOfTheGateway() throws Exception {
		try (KvServer server = open(new Replacing(false))) {
			HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/v3/watch"))
				.version(HttpClient.Version.HTTP_1_1)
				.POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"YQ==\"}}"))
				.build();
			try (Stream<String> lines = HttpClient.newHttpClient()
				.send(request, HttpResponse.BodyHandlers.ofLines())
				.body()) {
				assertThat(lines.findFirst().orElseThrow()).contains("created", "replaced");
			}
		}
	}

	/** Only the shared encoding can be sent in parts. */
	@Test
	@Tag("integration")
	void builtInInterceptorsPassARevisionOfAnySize() throws Exception {
		assertThat(largeRevision(false, KvInterceptors.audit(), KvInterceptors.readOnly(),
				KvInterceptors.guard((effect) -> true), KvInterceptors.rateLimit(100, 100, false, Clock.system()),
				SecurityInterceptors.loginLimit(100, 100, Clock.system()).before())
			.getEventsCount()).isEqualTo(60);
	}

	@Test
	@Tag("integration")
	void interceptorThatDoesNotWrapTheCallPassesARevisionOfAnySize() throws Exception {
		assertThat(largeRevision(false, KvInterceptors.audit(), new AddingContext()).getEventsCount()).isEqualTo(60);
	}

	/** The interceptor that wraps is the control, which shows that parsing is counted. */
	@Test
	@Tag("integration")
	void watchedPutAllocatesNoMoreWithAnInterceptorThatDoesNotWrapTheCall() throws Exception {
		long plain = bytesOfAWatchedPut();
		assertThat(bytesOfAWatchedPut(new AddingContext())).isLessThan(plain * 5 / 4);
		assertThat(bytesOfAWatchedPut(new Replacing(false))).isGreaterThan(plain * 2);
	}

	/** gRPC's in-process server throws an exception for a message after the status. */
	@Test
	void interceptorClosesAWatchWithoutWrappingIt() throws Exception {
		AddingContext interceptor = new AddingContext();
		try (KvServer server = open(interceptor)) {
			ManagedChannel channel = InProcessChannelBuilder.forName(NAME).build();
			try {
				var closed = TestCall.open(channel, WatchGrpc.getWatchMethod(),
						create(WatchCreateRequest.newBuilder()));
				assertThat(closed.next().getCreated()).isTrue();
				var open = TestCall.open(channel, WatchGrpc.getWatchMethod(), create(WatchCreateRequest.newBuilder()));
				assertThat(open.next().getCreated()).isTrue();
				interceptor.calls.getFirst().close(Status.ABORTED, new Metadata());
				for (int i = 0; i < 2; i++) {
					server.store().put("a", KEY, TIMEOUT);
					assertThat(open.next().getEventsCount()).isOne();
				}
			}
			finally {
				channel.shutdownNow();
			}
		}
	}

	/** Returns what the server's threads allocate for a put that has 200 watchers. */
	private static long bytesOfAWatchedPut(ServerInterceptor... interceptors) throws Exception {
		int watchers = 200;
		int puts = 20;
		try (KvServer server = open(interceptors)) {
			ManagedChannel channel = connect(server);
			try {
				var watch = TestCall.open(channel, WatchGrpc.getWatchMethod(), create(WatchCreateRequest.newBuilder()));
				for (int i = 1; i < watchers; i++) {
					watch.send(create(WatchCreateRequest.newBuilder()));
				}
				for (int i = 0; i < watchers; i++) {
					assertThat(watch.next().getCreated()).isTrue();
				}
				long[] bytes = new long[puts];
				for (int put = 0; put < puts; put++) {
					long before = allocatedByServer();
					server.store().put("a", ByteString.copyFrom(new byte[1000]), TIMEOUT);
					for (int i = 0; i < watchers; i++) {
						assertThat(watch.next().getEventsCount()).isOne();
					}
					bytes[put] = allocatedByServer() - before;
				}
				// The median ignores puts during which an idle thread has ended.
				Arrays.sort(bytes);
				return bytes[puts / 2];
			}
			finally {
				channel.shutdownNow();
			}
		}
	}

	private static long allocatedByServer() {
		ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().matches("kv-(watch|extension|serve).*"))
			.mapToLong((thread) -> threads.getThreadAllocatedBytes(thread.threadId()))
			.sum();
	}

	@Test
	@Tag("integration")
	void revisionThatIsTooLargeForAMessageNeedsFragments() throws Exception {
		assertThat(largeRevision(false, new Replacing(false)).getCancelReason()).contains("too large for one response")
			.endsWith("replaced");
		WatchResponse first = largeRevision(true, new Replacing(false));
		assertThat(first.getFragment()).isTrue();
		assertThat(first.getCancelReason()).isEqualTo("replaced");
	}

	private static WatchResponse largeRevision(boolean fragment, ServerInterceptor... interceptors) throws Exception {
		try (KvServer server = open(interceptors)) {
			for (int i = 0; i < 60; i++) {
				server.store().put("a" + i, ByteString.copyFrom(new byte[100_000]), TIMEOUT);
			}
			ByteString end = ByteString.copyFromUtf8("b");
			ManagedChannel channel = connect(server);
			try {
				var watch = TestCall.open(channel, WatchGrpc.getWatchMethod(),
						create(WatchCreateRequest.newBuilder().setRangeEnd(end).setPrevKv(true).setFragment(fragment)));
				assertThat(watch.next().getCreated()).isTrue();
				server.store().deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).setRangeEnd(end).build()).join();
				return watch.next();
			}
			finally {
				channel.shutdownNow();
			}
		}
	}

	/** The responses for two watchers leave the service as one batch. */
	private static void assertReplaced(KvServer server, ManagedChannel channel) throws Exception {
		try {
			var watch = TestCall.open(channel, WatchGrpc.getWatchMethod(), create(WatchCreateRequest.newBuilder()));
			watch.send(create(WatchCreateRequest.newBuilder()));
			assertThat(List.of(watch.next(), watch.next())).allMatch(WatchResponse::getCreated);
			server.store().put("a", KEY, TIMEOUT);
			assertThat(List.of(watch.next(), watch.next())).allSatisfy((response) -> {
				assertThat(response.getCancelReason()).isEqualTo("replaced");
				assertThat(response.getEvents(0).getKv().getValue()).isEqualTo(KEY);
			}).extracting(WatchResponse::getWatchId).containsExactlyInAnyOrder(0L, 1L);
		}
		finally {
			channel.shutdownNow();
		}
	}

	private static WatchRequest create(WatchCreateRequest.Builder request) {
		return WatchRequest.newBuilder().setCreateRequest(request.setKey(KEY)).build();
	}

	private static ManagedChannel connect(KvServer server) {
		return NettyChannelBuilder.forAddress("127.0.0.1", server.port())
			.usePlaintext()
			.maxInboundMessageSize(Integer.MAX_VALUE)
			.build();
	}

	private static KvServer open(ServerInterceptor... interceptors) {
		PortOptions port = PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.maxBufferedBytes(4 << 20)
			.build();
		KvServer server = KvServer.open(KvServerOptions.builder().port(port).inProcessName(NAME).build());
		server.listen(KvServerExtensions.builder().interceptors(List.of(interceptors)).build());
		return server;
	}

	/** Wraps the listener, as an interceptor for tenants does, but not the call. */
	private static final class AddingContext implements KvServerInterceptor {

		private static final Context.Key<String> TENANT = Context.key("tenant");

		private final List<ServerCall<?, ?>> calls = new CopyOnWriteArrayList<>();

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			this.calls.add(call);
			return Contexts.interceptCall(Context.current().withValue(TENANT, "acme"), call, headers, next);
		}

	}

	/** Copies each response with the marshaller of its method, and changes the copy. */
	private record Replacing(boolean isNonBlocking) implements KvServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			MethodDescriptor<Q, A> method = call.getMethodDescriptor();
			if (!WatchGrpc.SERVICE_NAME.equals(method.getServiceName())) {
				return next.startCall(call, headers);
			}
			return next.startCall(new SimpleForwardingServerCall<>(call) {
				@Override
				public void sendMessage(A message) {
					WatchResponse copy = (WatchResponse) method.parseResponse(method.streamResponse(message));
					WatchResponse changed = copy.toBuilder()
						.setCancelReason(copy.getCancelReason() + "replaced")
						.build();
					super.sendMessage(method.parseResponse(changed.toByteString().newInput()));
				}
			}, headers);
		}

	}

}
