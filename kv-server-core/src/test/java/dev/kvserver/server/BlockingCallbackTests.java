package dev.kvserver.server;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpHandler;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.CallOptions;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Code of the application blocks, and other calls are served meanwhile. */
class BlockingCallbackTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();

	private static final WatchCreateRequest WATCH = WatchCreateRequest.newBuilder().setKey(KEY).build();

	private final KvServer server = KvServer.open(KvServerOptions.builder().port(Loopback.PORT).build());

	private final AtomicBoolean blocked = new AtomicBoolean();

	private final CountDownLatch released = new CountDownLatch(1);

	@AfterEach
	void close() {
		this.released.countDown();
		this.server.close();
	}

	/** Blocks its first caller. */
	private void block() {
		if (!this.blocked.getAndSet(true)) {
			Uninterruptibles.awaitUninterruptibly(this.released);
		}
	}

	/** Writes and watches while a callback blocks, and releases it then. */
	private void assertOthersAreServed(ClosableChannel channel) throws InterruptedException {
		await("a blocked callback").untilTrue(this.blocked);
		TestCall<?, WatchResponse> watch = watch(channel);
		assertThat(watch.next().getCreated()).isTrue();
		KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT).put(PUT);
		assertThat(watch.next().getEventsList()).isNotEmpty();
		assertThat(this.server.store().put("other", KEY, TIMEOUT)).isPositive();
		this.released.countDown();
	}

	private static TestCall<?, WatchResponse> watch(ClosableChannel channel) {
		return TestCall.open(channel, WatchGrpc.getWatchMethod(),
				WatchRequest.newBuilder().setCreateRequest(WATCH).build());
	}

	@Test
	void stageAfterAPut() throws InterruptedException {
		this.server.listen();
		Thread test = Thread.currentThread();
		// The caller runs the stage if the put has completed before.
		await("a stage on another thread").until(() -> {
			var unused = this.server.store().put(PUT).thenRun(() -> {
				if (!Thread.currentThread().equals(test)) {
					block();
				}
			});
			return this.blocked.get();
		});
		try (ClosableChannel channel = new ClosableChannel(this.server.port())) {
			assertOthersAreServed(channel);
		}
	}

	@Test
	void manyStagesWaitForFurtherPuts() {
		List<CompletableFuture<Long>> puts = IntStream.range(0, 300)
			.mapToObj(
					(i) -> this.server.store().put(PUT).thenApply((put) -> this.server.store().put("b", KEY, TIMEOUT)))
			.toList();
		assertThat(puts.stream().mapToLong(CompletableFuture::join).max()).hasValue(601);
	}

	@Test
	void watchListenerWhichReceivesEverythingLater() throws InterruptedException {
		this.server.listen();
		BlockingQueue<Long> revisions = new LinkedBlockingQueue<>();
		this.server.store().watch(WATCH, (response) -> {
			block();
			response.getEventsList().forEach((event) -> revisions.add(event.getKv().getModRevision()));
		});
		AtomicInteger puts = new AtomicInteger();
		await("a watcher that is behind").until(() -> {
			this.server.store().put("key", ByteString.copyFrom(new byte[50_000]), TIMEOUT);
			puts.incrementAndGet();
			return !ServerInternals.of(this.server).slowestWatchers(1).join().isEmpty();
		});
		try (ClosableChannel channel = new ClosableChannel(this.server.port())) {
			assertOthersAreServed(channel);
		}
		await("all events").until(() -> revisions.size() > puts.get());
		assertThat(revisions).containsExactlyElementsOf(LongStream.rangeClosed(2, puts.get() + 2L).boxed().toList());
	}

	@ParameterizedTest
	@ValueSource(strings = { "interceptCall", "onMessage", "sendMessage", "close" })
	void interceptor(String where) throws Exception {
		listen(new Acting(where, this::block));
		try (ClosableChannel channel = new ClosableChannel(this.server.port())) {
			Future<PutResponse> put = KVGrpc.newFutureStub(channel).put(PUT);
			assertOthersAreServed(channel);
			assertThat(put.get(1, TimeUnit.MINUTES).getHeader().getRevision()).isPositive();
		}
	}

	@Test
	void interceptorOfAWatchWhichReceivesEverythingLater() throws InterruptedException {
		listen(new Acting("sendMessage", this::block));
		try (ClosableChannel channel = new ClosableChannel(this.server.port())) {
			TestCall<?, WatchResponse> watch = watch(channel);
			await("a blocked callback").untilTrue(this.blocked);
			AtomicInteger puts = new AtomicInteger();
			await("a watcher that is behind").until(() -> {
				this.server.store().put("key", KEY, TIMEOUT);
				puts.incrementAndGet();
				return !ServerInternals.of(this.server).slowestWatchers(1).join().isEmpty();
			});
			assertOthersAreServed(channel);
			int events = 0;
			while (events <= puts.get()) {
				events += watch.next().getEventsCount();
			}
			assertThat(events).isEqualTo(puts.get() + 1);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "interceptCall", "onMessage", "sendMessage", "close" })
	void interceptorThatThrowsEndsItsCall(String where) {
		listen(new Acting(where, () -> {
			throw new IllegalStateException("thrown by the test");
		}));
		try (ClosableChannel channel = new ClosableChannel(this.server.port())) {
			assertThatExceptionOfType(StatusRuntimeException.class)
				.isThrownBy(() -> KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT).put(PUT))
				.withMessage("UNKNOWN: unexpected error, see the log of the server");
		}
	}

	private void listen(KvServerInterceptor interceptor) {
		this.server.listen(KvServerExtensions.builder().interceptors(List.of(interceptor)).build());
	}

	@Test
	void authenticator() throws InterruptedException {
		this.server.listen(KvServerExtensions.builder().authenticator((call, headers) -> {
			block();
			return null;
		}).build());
		try (ClosableChannel channel = new ClosableChannel(this.server.port())) {
			TestCall<?, WatchResponse> watch = watch(channel);
			assertOthersAreServed(channel);
			assertThat(watch.next().getCreated()).isTrue();
		}
	}

	@Test
	void serviceWhichHasSentAResponseBefore() throws InterruptedException {
		MethodDescriptor<PutRequest, PutResponse> method = KVGrpc.getPutMethod()
			.toBuilder()
			.setType(MethodDescriptor.MethodType.SERVER_STREAMING)
			.setFullMethodName("app.Slow/Put")
			.build();
		ServerServiceDefinition slow = ServerServiceDefinition.builder("app.Slow")
			.addMethod(method, ServerCalls.asyncServerStreamingCall((request, observer) -> {
				observer.onNext(PutResponse.getDefaultInstance());
				block();
				observer.onCompleted();
			}))
			.build();
		this.server.listen(KvServerExtensions.builder().services(List.of(slow)).build());
		try (ClosableChannel channel = new ClosableChannel(this.server.port())) {
			Iterator<PutResponse> responses = ClientCalls.blockingServerStreamingCall(channel, method,
					CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT), PUT);
			assertThat(responses.next()).isEqualTo(PutResponse.getDefaultInstance());
			assertOthersAreServed(channel);
			assertThat(responses.hasNext()).isFalse();
		}
	}

	@Test
	void httpHandlerAndItsStreamRunOnOtherThreads() throws Exception {
		this.server.listen(KvServerExtensions.builder().httpHandlers(List.of(new ThreadNames())).build());
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + this.server.port() + "/threads"))
			.version(HttpClient.Version.HTTP_1_1)
			.build();
		HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
		assertThat(response.headers().firstValue("Thread")).hasValue("kv-extension");
		assertThat(response.body()).isEqualTo("kv-extension");
	}

	/** Runs an action in one of the methods of a call. */
	private record Acting(String where, Runnable action) implements KvServerInterceptor {

		private void at(String method) {
			if (method.equals(this.where)) {
				this.action.run();
			}
		}

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			at("interceptCall");
			ServerCall<Q, A> wrapped = new SimpleForwardingServerCall<>(call) {

				@Override
				public void sendMessage(A message) {
					at("sendMessage");
					super.sendMessage(message);
				}

				@Override
				public void close(Status status, Metadata trailers) {
					at("close");
					super.close(status, trailers);
				}

			};
			return new SimpleForwardingServerCallListener<>(next.startCall(wrapped, headers)) {

				@Override
				public void onMessage(Q message) {
					at("onMessage");
					super.onMessage(message);
				}

			};
		}

	}

	/** Responds with the names of the threads that call it. */
	private static final class ThreadNames implements KvHttpHandler, HttpStream {

		@Override
		public String path() {
			return "/threads";
		}

		@Override
		public CompletionStage<KvHttpResponse> handle(KvHttpRequest query) {
			return CompletableFuture.completedFuture(new KvHttpResponse(200,
					Map.of("Thread", Thread.currentThread().getName()), ByteString.EMPTY, this));
		}

		@Override
		public void start(HttpSink sink) {
			sink.write(ByteString.copyFromUtf8(Thread.currentThread().getName()));
			sink.end();
		}

		@Override
		public void ready() {
			// Everything was written.
		}

		@Override
		public void abandon() {
			// Nothing is open.
		}

	}

}
