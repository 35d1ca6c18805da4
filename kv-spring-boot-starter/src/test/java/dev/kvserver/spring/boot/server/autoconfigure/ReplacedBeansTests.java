package dev.kvserver.spring.boot.server.autoconfigure;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.KvServerOptionsCustomizer;
import dev.kvserver.testing.Pings;
import dev.kvserver.testing.Ports;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * The beans for the store, the keepalive policy and the interceptors, as clients see
 * them.
 */
@ExtendWith(OutputCaptureExtension.class)
class ReplacedBeansTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final String WRAPPER_WARNING = "only sees the application's own calls";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");

	@Test
	void beansHaveTheValuesOfTheProperties(@TempDir Path directory, CapturedOutput output) {
		ApplicationContextRunner configured = this.runner.withPropertyValues("kv.server.store.data-dir=" + directory,
				"kv.server.grpc.keepalive.time=7m");
		configured.run((context) -> {
			assertThat(context.getBean(StoreOptions.class).dataDirectory()).isEqualTo(directory);
			assertThat(context.getBean(KeepaliveOptions.class).time()).hasMinutes(7);
		});
		configured.withPropertyValues("kv.server.store.type=memory")
			.run((context) -> assertThat(context.getBean(StoreOptions.class).dataDirectory()).isNull());
		assertThat(output).doesNotContain(WRAPPER_WARNING);
	}

	@Test
	void restoreThatTheBeanWouldIgnoreFailsTheStart(@TempDir Path directory) {
		Path snapshot = directory.resolve("snapshot.db");
		this.runner.run((context) -> {
			put(context, "saved");
			context.getBean(KvServer.class).saveSnapshot(snapshot);
		});
		StoreOptions.Builder own = StoreOptions.builder().dataDirectory(directory.resolve("own"));
		ApplicationContextRunner restoring = this.runner.withPropertyValues("kv.server.store.restore-from=" + snapshot)
			.withBean(StoreOptions.class, own::build);
		restoring.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContaining("restore-from"));
		own.restore(RestoreOptions.of(snapshot));
		restoring.run((context) -> assertThat(context.getBean(KvStore.class).get("saved", TIMEOUT)).isNotNull());
	}

	@Test
	void decisionAboutHistoryThatTheBeanWouldIgnoreFailsTheStart() {
		String branch = "5f3a9c01d2e4b687-29";
		StoreOptions.Builder own = StoreOptions.builder();
		ApplicationContextRunner deciding = this.runner.withPropertyValues("kv.server.store.discard-history=" + branch)
			.withBean(StoreOptions.class, own::build);
		deciding.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContaining("discard-history"));
		own.discardedBranches(List.of(branch));
		deciding.run((context) -> assertThat(context).hasNotFailed());
		this.runner.withPropertyValues("kv.server.store.discard-history=" + branch)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void replacedStoreAppliesToEveryKindOfAccess(@TempDir Path directory) {
		StoreOptions own = StoreOptions.builder().dataDirectory(directory.resolve("own")).build();
		this.runner.withPropertyValues("kv.server.store.data-dir=" + directory.resolve("other/../own"))
			.withBean(StoreOptions.class, () -> own)
			.run((context) -> {
				put(context, "remote");
				context.getBean(KvStore.class).put("embedded", ByteString.EMPTY, TIMEOUT);
			});
		try (KvServer server = KvServer.open(KvServerOptions.builder().store(own).build())) {
			assertThat(server.store().get("remote", TIMEOUT)).isNotNull();
			assertThat(server.store().get("embedded", TIMEOUT)).isNotNull();
		}
	}

	@ParameterizedTest
	@CsvSource({ "data-dir=DIRECTORY/data", "wal-dir=DIRECTORY/wal", "type=rocksdb", "type=jdbc",
			"jdbc.url=jdbc:postgresql://db/kv" })
	void optionsInMemoryFailTheStartIfAPropertyAsksForAnotherPlace(String property, @TempDir Path directory) {
		StoreOptions quotaOnly = StoreOptions.builder().quotaBytes(5 << 20).build();
		ApplicationContextRunner asking = this.runner
			.withPropertyValues("kv.server.store." + property.replace("DIRECTORY", directory.toString()));
		String name = "'kv.server.store." + property.replaceFirst("=.*", "") + "'";
		assertMisplaced(asking.withBean(StoreOptions.class, () -> quotaOnly), "in memory", name);
		assertMisplaced(
				asking.withBean(KvServerOptions.class, () -> KvServerOptions.builder().store(quotaOnly).build()),
				"in memory", name);
	}

	@Test
	void everyOtherBeanThatMovesTheDataFailsTheStart(@TempDir Path directory) {
		StoreOptions other = StoreOptions.builder().dataDirectory(directory.resolve("other")).build();
		ApplicationContextRunner asking = this.runner
			.withPropertyValues("kv.server.store.data-dir=" + directory.resolve("data"));
		assertMisplaced(asking.withBean(StoreOptions.class, () -> other), "other", "data-dir");
		assertMisplaced(
				this.runner.withPropertyValues("kv.server.store.type=memory").withBean(StoreOptions.class, () -> other),
				"other", "'memory'");
		assertThat(directory).isEmptyDirectory();
		Supplier<KvServer> inMemory = () -> KvServer.open(KvServerOptions.builder().build());
		assertMisplaced(asking.withBean(KvServerFactory.class, () -> (options) -> inMemory.get()), "in memory",
				"data-dir");
		assertMisplaced(asking.withBean(KvServer.class, inMemory), "in memory", "data-dir");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', value = { "kv.cluster.members|a=http://a:2380,b=http://b:2380,c=http://c:2380",
			"kv.cluster.discovery-srv|example.com", "kv.cluster.service|kv", "kv.backup.location|backups" })
	void optionsBeanMustNotLeaveOutTheClusterOrTheBackups(String property, String value, @TempDir Path directory) {
		this.runner.withPropertyValues(property + "=" + value)
			.withBean(KvServerOptions.class, () -> KvServerOptions.builder().name("a").dataDirectory(directory).build())
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll(property, "KvServerOptionsCustomizer"));
		assertThat(directory).isEmptyDirectory();
	}

	private static void assertMisplaced(ApplicationContextRunner runner, String place, String demand) {
		runner.run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContainingAll("A bean has the KV store", place, demand, "BeanPostProcessor"));
	}

	@ParameterizedTest
	@CsvSource({ "memory, false", "rocksdb, true" })
	void postProcessorComputesOnlyTheQuota(String type, boolean durable, @TempDir Path directory) {
		this.runner.withPropertyValues("kv.server.store.type=" + type, "kv.server.store.data-dir=" + directory)
			.withBean(BeanPostProcessor.class, () -> new BeanPostProcessor() {

				@Override
				public Object postProcessAfterInitialization(Object bean, String name) {
					return (bean instanceof StoreOptions store) ? store.toBuilder().quotaBytes(5 << 20).build() : bean;
				}

			})
			.run((context) -> {
				assertThat(context.getBean(KvServer.class).options().store().isDurable()).isEqualTo(durable);
				assertThat(context.getBean(KvServer.class).options().store().quotaBytes()).isEqualTo(5 << 20);
			});
	}

	@Test
	void quotaWithoutAUnitFailsTheStart() {
		this.runner.withPropertyValues("kv.server.store.quota=100")
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining("kv.server.store.quota")
				.hasStackTraceContaining("'100MB'"));
	}

	@Test
	void clientOfAnotherStoreIsReported(CapturedOutput output) {
		int port = Ports.reserve();
		this.runner
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:" + port,
					"kv.client.endpoints=http://localhost:" + port)
			.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class))
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).doesNotContain("two KV stores");

		this.runner.withPropertyValues("kv.client.endpoints=127.0.0.1:1")
			.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class))
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).containsOnlyOnce("two KV stores")
			.contains("use 127.0.0.1:1", "embedded store (memory)", "'kv.server.mode=external'");
	}

	@Test
	@Tag("integration")
	void generatedCertificateFollowsTheReplacedStore(@TempDir Path directory) {
		this.runner.withPropertyValues("kv.server.tls.auto=true")
			.withBean(StoreOptions.class, () -> StoreOptions.builder().dataDirectory(directory).build())
			.run((context) -> assertThat(directory.resolve("fixtures/client")).isNotEmptyDirectory());
	}

	@Test
	void customizerCannotContradictTheBeans(@TempDir Path directory) {
		assertRefused((options) -> options.store(StoreOptions.builder().dataDirectory(directory).build()),
				"StoreOptions");
		assertThat(directory).isEmptyDirectory();
		KeepaliveOptions other = KeepaliveOptions.builder().permitTime(Duration.ZERO).build();
		assertRefused((options) -> options.port(PortOptions.builder().keepalive(other).build()), "KeepaliveOptions");
	}

	private void assertRefused(KvServerOptionsCustomizer customizer, String type) {
		this.runner.withBean(KvServerOptionsCustomizer.class, () -> customizer)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("Define the values in a bean of the type " + type));
	}

	@Test
	void customOptionsLeaveNoContradictingBean() {
		ApplicationContextRunner own = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class))
			.withBean(KvServerOptions.class, () -> KvServerOptions.builder().build());
		own.run((context) -> assertThat(context).doesNotHaveBean(StoreOptions.class)
			.doesNotHaveBean(KeepaliveOptions.class));
		own.withBean(StoreOptions.class, () -> StoreOptions.builder().quotaBytes(1).build())
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContaining("differ from the StoreOptions bean"));
	}

	@Test
	void replacedKeepalivePolicyHoldsOnAConnection() {
		ApplicationContextRunner lenient = this.runner.withPropertyValues("kv.server.grpc.keepalive.permit.time=0");
		lenient.run((context) -> assertThat(answerToPings(context)).isEqualTo("all are acknowledged"));
		lenient
			.withBean(KeepaliveOptions.class, () -> KeepaliveOptions.builder().permitTime(Duration.ofHours(1)).build())
			.run((context) -> assertThat(answerToPings(context)).endsWith("too_many_pings"));
	}

	private static String answerToPings(ApplicationContext context) throws IOException {
		return Pings.answerOf(context.getBean(KvServer.class).port());
	}

	@Test
	void storeOfTheApplicationIsReportedOnce(CapturedOutput output) {
		this.runner.withUserConfiguration(OwnStore.class).run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).containsOnlyOnce("The KvStore bean 'ownStore' " + WRAPPER_WARNING)
			.contains("KvServerInterceptor or a KvGuard");
	}

	@Test
	void wrapperOfAPostProcessorIsReportedOnce(CapturedOutput output) {
		this.runner.withBean(BeanPostProcessor.class, () -> new BeanPostProcessor() {

			@Override
			public Object postProcessAfterInitialization(Object bean, String name) {
				return (bean instanceof KvStore store)
						? ProxyFactory.getProxy(KvStore.class, new SingletonTargetSource(store)) : bean;
			}

		}).run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).containsOnlyOnce("The KvStore bean 'kvStore' " + WRAPPER_WARNING);
	}

	@Test
	void interceptorAndGuardSeeWhatAWrapperDoesNot() {
		Recorder recorder = new Recorder();
		this.runner.withBean(Recorder.class, () -> recorder)
			.withBean(KvGuard.class, () -> (effect) -> false)
			.run((context) -> assertThatException().isThrownBy(() -> put(context, "key"))
				.withMessageContaining("PERMISSION_DENIED"));
		assertThat(recorder.methods).containsExactly("etcdserverpb.KV/Put");
	}

	@ParameterizedTest
	@CsvSource({ "kvAuditInterceptor, audit=true", "kvDenyInterceptor, deny.methods=etcdserverpb.KV/Put",
			"kvReadOnlyInterceptor, read-only=true", "kvRateLimitInterceptor, rate-limit.calls-per-second=100" })
	void builtInInterceptorIsABeanThatCanBeReplaced(String name, String property) {
		ApplicationContextRunner enabled = this.runner.withPropertyValues("kv.server.interceptors." + property);
		enabled.run((context) -> assertThat(context.getBeansOfType(ServerInterceptor.class)).containsOnlyKeys(name));
		for (ApplicationContextRunner each : List.of(enabled, this.runner)) {
			Recorder recorder = new Recorder();
			each.withBean(name, Recorder.class, () -> recorder).run((context) -> put(context, "key"));
			assertThat(recorder.methods).containsExactly("etcdserverpb.KV/Put");
		}
	}

	@Test
	void builtInInterceptorIsOnlyInjectedByItsName() {
		this.runner.withPropertyValues("kv.server.interceptors.audit=true")
			.withBean(Recorder.class, Recorder::new)
			.withBean(Injected.class)
			.run((context) -> assertThat(context.getBean(Injected.class)).isEqualTo(new Injected(
					context.getBean(Recorder.class), context.getBean("kvAuditInterceptor", ServerInterceptor.class))));
	}

	private static void put(ApplicationContext context, String key) {
		try (GrpcClient client = new GrpcClient(context.getBean(KvServer.class).port())) {
			client.put(key, "value");
		}
	}

	record Injected(ServerInterceptor own, @Qualifier("kvAuditInterceptor") ServerInterceptor audit) {

	}

	static class Recorder implements KvServerInterceptor {

		private final List<String> methods = new CopyOnWriteArrayList<>();

		@Override
		public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
				ServerCallHandler<Q, R> next) {
			this.methods.add(call.getMethodDescriptor().getFullMethodName());
			return next.startCall(call, headers);
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OwnStore {

		@Bean(destroyMethod = "")
		KvStore ownStore(KvServer server) {
			return ProxyFactory.getProxy(KvStore.class, new SingletonTargetSource(server.store()));
		}

	}

}
