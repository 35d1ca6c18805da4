package dev.kvserver.spring.boot.server.internal.observation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

import brave.handler.MutableSpan;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationPredicate;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvMirror;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvRemoteHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.listener.KvListener;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerMetricsAutoConfiguration;
import dev.kvserver.spring.boot.server.observation.KvServerObservationContext;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The spans of a client and of the server that it uses, with a real tracer. */
@Timeout(300)
class ClientAndServerTracesTests {

	private static final ByteString SECRET = ByteString.copyFromUtf8("secret");

	private final Traces traces = new Traces();

	@Test
	void requestsToTheEmbeddedServerAreChildrenOfTheCaller() {
		this.traces.embedded().withPropertyValues("kv.client.namespace=app/").run((context) -> {
			MutableSpan caller = callInAllWays(context);
			assertThat(this.traces.children(caller)).allMatch((call) -> this.traces.children(call).isEmpty());
			assertThat(context.getBean(KvStore.class).get("app/secret/2", Duration.ofMinutes(1))).isEqualTo(SECRET);
		});
	}

	@Test
	void traceContinuesOnAnExternalServerWithOneSpanOnEachSide() {
		this.traces.server()
			.run((server) -> this.traces.clientOf(server)
				.withPropertyValues("kv.client.namespace=app/")
				.run((context) -> {
					for (MutableSpan call : this.traces.children(callInAllWays(context))) {
						assertThat(this.traces.children(call)).singleElement().satisfies((served) -> {
							assertThat(served.kind()).isEqualTo(brave.Span.Kind.SERVER);
							assertThat(served.name()).isEqualTo(call.name());
							assertThat(served.error() != null).isEqualTo(call.error() != null);
						});
					}
					assertThat(server.getBean(KvStore.class).get("app/secret/2", Duration.ofMinutes(1)))
						.isEqualTo(SECRET);
				}));
	}

	private MutableSpan callInAllWays(ApplicationContext context) throws Exception {
		KvClient client = context.getBean(KvClient.class);
		MutableSpan caller = this.traces.trace(context, "caller", () -> {
			client.put("secret/1", SECRET);
			client.putAsync("secret/2", SECRET)
				.thenCompose((revision) -> client.putIfAbsentAsync("secret/3", SECRET))
				.thenCompose((revision) -> client.deleteAsync("secret/3"))
				.get();
			assertThat(client.getAll("secret/")).hasSize(2);
			assertThat(client.store().get("secret/1", Duration.ofMinutes(1))).isEqualTo(SECRET);
			assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> client.txn(TxnRequest.newBuilder()
				.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(SECRET).setLease(7)))
				.build()));
		});
		assertThat(this.traces.below(caller)).containsExactly("Put", "Put", "Txn", "DeleteRange", "Range", "Range",
				"Txn");
		assertThat(this.traces.roots()).containsExactly(caller);
		List<MutableSpan> calls = this.traces.children(caller);
		assertThat(calls)
			.allMatch((call) -> call.kind() == brave.Span.Kind.CLIENT && !call.tags().toString().contains("secret"));
		assertThat(calls.get(0).tags()).containsExactlyInAnyOrderEntriesOf(Map.of("rpc.service", "etcdserverpb.KV",
				"rpc.method", "Put", "rpc.grpc.status_code", "OK", "kv.revision", "2"));
		assertThat(calls.get(6).tags()).containsEntry("rpc.grpc.status_code", "NOT_FOUND");
		assertThat(calls.get(6).error()).isInstanceOf(EtcdException.class);
		return caller;
	}

	@Test
	void loginDoesNotInterruptTheTraceAndTheStoreBeanContinuesIt() {
		this.traces.server()
			.run((server) -> this.traces.clientOf(server)
				.withPropertyValues("kv.client.username=alice", "kv.client.password=any")
				.run((context) -> {
					MutableSpan first = this.traces.trace(context, "first",
							() -> context.getBean(KvClient.class).get("a"));
					assertThat(this.traces.children(first)).singleElement()
						.satisfies((call) -> assertThat(this.traces.below(call)).containsOnlyOnce("Range"));
					MutableSpan second = this.traces.trace(context, "second",
							() -> context.getBean(KvStore.class).get("a", Duration.ofMinutes(1)));
					assertThat(this.traces.children(second)).singleElement()
						.satisfies((call) -> assertThat(this.traces.below(call)).containsExactly("Range"));
					assertThat(this.traces.roots()).containsExactly(first, second);
				}));
	}

	@Test
	@Tag("integration")
	void backgroundWorkStartsNoTraceOnEitherSide() {
		Started served = new Started();
		this.traces.server()
			.withBean(Started.class, () -> served)
			.run((server) -> this.traces.clientOf(server)
				.withConfiguration(AutoConfigurations.of(KvRemoteHealthContributorAutoConfiguration.class))
				.run((context) -> {
					KvClient client = context.getBean(KvClient.class);
					KvMirror cache = KvMirror.open(client, "");
					new KvServices(client, Duration.ofSeconds(2)).register("orders",
							KvServiceInstance.of("localhost:1"));
					await("a registration").until(() -> !cache.getAll().isEmpty());
					await("a renewal").until(() -> served.contains("LeaseKeepAlive"));
					assertThat(requireNonNull(context.getBean(HealthIndicator.class).health()).getDetails())
						.containsKey("revision");
					ManagedChannel probe = NettyChannelBuilder
						.forAddress("127.0.0.1", server.getBean(KvServer.class).port())
						.usePlaintext()
						.build();
					try {
						assertThat(HealthGrpc.newBlockingStub(probe).check(HealthCheckRequest.getDefaultInstance()))
							.isNotNull();
					}
					finally {
						probe.shutdownNow();
					}
				}));
		assertThat(this.traces.roots()).isEmpty();
	}

	@Test
	void waitingInTheQueueOfAnExternalServerIsPartOfTheTrace() {
		this.traces.server().run((server) -> this.traces.clientOf(server).run((context) -> {
			KvOwnership held = new KvLocks(Traces.untracedClient(server), "locks/", Duration.ofMinutes(5)).acquire("a");
			MutableSpan waiter = this.traces.trace(context, "waiter", () -> {
				CompletableFuture<KvOwnership> lock = context.getBean(KvLocks.class).acquireAsync("a");
				// The spans of both sides: the waiter has queued, and found the holder.
				this.traces.named("etcdserverpb.KV/Txn", 4);
				new Thread(held::close).start();
				lock.get();
			});
			assertThat(this.traces.below(waiter)).containsExactly("acquire lock");
			MutableSpan wait = this.traces.children(waiter).get(0);
			assertThat(this.traces.below(wait)).containsExactly("LeaseGrant", "Txn", "Txn", "Txn");
			assertThat(this.traces.children(wait)).allMatch((call) -> this.traces.children(call).size() == 1);
			assertThat(this.traces.roots()).containsExactly(waiter);
		}));
	}

	@Test
	void classThatNeedsTheEmbeddedServerCanConfigureObservations() {
		this.traces.embedded().withUserConfiguration(OwnPredicate.class).run((context) -> {
			context.getBean(KvClient.class).put("a", "1");
			this.traces.only("etcdserverpb.KV/Put");
		});
	}

	@Test
	void applicationWithOnlyMetricsUsesTheStoreDirectlyAndObservesNothing() {
		Started started = new Started();
		Traces.UNTRACED
			.withConfiguration(AutoConfigurations.of(MetricsAutoConfiguration.class,
					CompositeMeterRegistryAutoConfiguration.class, SimpleMetricsExportAutoConfiguration.class,
					KvServerMetricsAutoConfiguration.class, KvClientMetricsAutoConfiguration.class))
			.withBean(Started.class, () -> started)
			.withBean(Listener.class)
			.run((context) -> {
				assertThat(context).hasSingleBean(MeterRegistry.class)
					.doesNotHaveBean(KvObservationInterceptor.class)
					.doesNotHaveBean("kvClientObservation");
				KvClient client = context.getBean(KvClient.class);
				assertThat(ClientInternals.of(client).tracing().tracer()).isNull();
				Observation.createNotStarted("caller", context.getBean(ObservationRegistry.class))
					.observeChecked(() -> {
						client.put("a", "1");
						CompletableFuture<KvOwnership> lock = context.getBean(KvLocks.class).acquireAsync("a");
						assertThat((Object) lock).isExactlyInstanceOf(CompletableFuture.class);
						lock.get().close();
					});
				context.getBean(Listener.class).called.await();
				assertThat(started.contexts).extracting(Observation.Context::getName).containsExactly("caller");
			});
	}

	/** Records all observations, also those that are not sampled. */
	static final class Started implements ObservationHandler<Observation.Context> {

		private final List<Observation.Context> contexts = new CopyOnWriteArrayList<>();

		boolean contains(String method) {
			return this.contexts.stream()
				.anyMatch((context) -> context instanceof KvServerObservationContext served
						&& method.equals(served.getCall().getMethodDescriptor().getBareMethodName()));
		}

		@Override
		public void onStart(Observation.Context context) {
			this.contexts.add(context);
		}

		@Override
		public boolean supportsContext(Observation.Context context) {
			return true;
		}

	}

	static final class Listener {

		private final CountDownLatch called = new CountDownLatch(1);

		@KvListener(key = "a", fromRevision = 1)
		void on(KvEvent event) {
			this.called.countDown();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OwnPredicate {

		OwnPredicate(KvClient client) {
			ClientInternals.of(client).reader().background().rangeAsync(Requests.range(Keys.of("early"))).join();
		}

		@Bean
		ObservationPredicate all() {
			return (name, context) -> true;
		}

	}

}
