package dev.kvserver.server;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** Code that may block stays off the server's threads, however it is written. */
@Timeout(120)
class InterceptorThreadsTests {

	private static final String POOL = "kv-extension";

	private static final ByteString KEY = ByteString.copyFromUtf8("a");

	private final Set<String> threads = ConcurrentHashMap.newKeySet();

	@Test
	void interceptorThatWrapsOnlySomeCallsOfAMethod() throws Exception {
		ServerInterceptor everyOther = new ServerInterceptor() {

			private final Set<String> skipped = ConcurrentHashMap.newKeySet();

			@Override
			public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
					ServerCallHandler<Q, A> next) {
				String method = call.getMethodDescriptor().getFullMethodName();
				if (this.skipped.add(method)) {
					return next.startCall(call, headers);
				}
				return noting(next.startCall(noting(call), headers));
			}

		};
		assertOnlyThePoolIsUsed(KvServerExtensions.builder().interceptors(List.of(everyOther)));
	}

	@Test
	void interceptorThatWrapsOnlyTheListener() throws Exception {
		assertOnlyThePoolIsUsed(KvServerExtensions.builder().interceptors(List.of(new ServerInterceptor() {

			@Override
			public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
					ServerCallHandler<Q, A> next) {
				return noting(next.startCall(call, headers));
			}

		})));
	}

	/** The server only learns of the wrapper after the interceptor has returned. */
	@Test
	void interceptorThatWrapsACallWhenItPassesItOnLater() throws Exception {
		assertOnlyThePoolIsUsed(KvServerExtensions.builder().interceptors(List.of(new ServerInterceptor() {

			@Override
			public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
					ServerCallHandler<Q, A> next) {
				return noting(
						new LateListener<>(CompletableFuture.supplyAsync(() -> next.startCall(noting(call), headers),
								Context.current().fixedContextExecutor(Thread::startVirtualThread))));
			}

		})));
	}

	/** The guard could ask for the user, and thereby run the authenticator. */
	@Test
	void nonBlockingGuardBesideAnAuthenticator() throws Exception {
		KvGuard guard = KvGuard.nonBlocking((effect) -> {
			noteThread();
			return true;
		});
		assertOnlyThePoolIsUsed(KvServerExtensions.builder()
			.interceptors(List.of(KvInterceptors.guard(guard)))
			.authenticator((call, headers) -> {
				noteThread();
				return null;
			}));
	}

	private void assertOnlyThePoolIsUsed(KvServerExtensions.Builder extensions) throws Exception {
		PortOptions port = PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build();
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(port).build())) {
			server.listen(extensions.build());
			ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
			try {
				for (int i = 0; i < 10; i++) {
					watchPutAndGet(channel);
				}
			}
			finally {
				channel.shutdownNow();
			}
			assertThat(this.threads).containsExactly(POOL);
		}
	}

	private static void watchPutAndGet(ManagedChannel channel) throws Exception {
		var watch = TestCall.open(channel, WatchGrpc.getWatchMethod(),
				WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build());
		assertThat(watch.next().getCreated()).isTrue();
		var keys = KVGrpc.newBlockingV2Stub(channel);
		keys.put(PutRequest.newBuilder().setKey(KEY).build());
		assertThat(watch.next().getEventsCount()).isOne();
		assertThat(keys.range(RangeRequest.newBuilder().setKey(KEY).build()).getCount()).isOne();
	}

	private void noteThread() {
		this.threads.add(Thread.currentThread().getName());
	}

	private <Q, A> ServerCall<Q, A> noting(ServerCall<Q, A> call) {
		return new SimpleForwardingServerCall<>(call) {

			@Override
			public void sendMessage(A message) {
				noteThread();
				super.sendMessage(message);
			}

		};
	}

	private <Q> ServerCall.Listener<Q> noting(ServerCall.Listener<Q> listener) {
		return new SimpleForwardingServerCallListener<>(listener) {

			@Override
			public void onMessage(Q message) {
				noteThread();
				super.onMessage(message);
			}

			@Override
			public void onComplete() {
				noteThread();
				super.onComplete();
			}

		};
	}

	/** Waits until the call has been passed on. */
	private static final class LateListener<Q> extends ForwardingServerCallListener<Q> {

		private final CompletableFuture<ServerCall.Listener<Q>> started;

		LateListener(CompletableFuture<ServerCall.Listener<Q>> started) {
			this.started = started;
		}

		@Override
		protected ServerCall.Listener<Q> delegate() {
			return this.started.join();
		}

	}

}
