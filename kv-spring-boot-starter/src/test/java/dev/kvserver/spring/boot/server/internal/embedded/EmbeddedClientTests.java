package dev.kvserver.spring.boot.server.internal.embedded;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.JetcdAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvListener;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.RemoteServer;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerHealthContributorAutoConfiguration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The beans of the client starter with the embedded server. That module tests what they
 * do.
 */
class EmbeddedClientTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientAutoConfiguration.class))
		.withPropertyValues("kv.client.request-timeout=1m", "kv.server.mode=standalone");

	@Test
	void clientOfTheEmbeddedServerNeedsNoPort() {
		this.contextRunner.run((context) -> {
			KvClient client = context.getBean(KvClient.class);
			client.put("a", "1");
			assertThat(ClientInternals.of(client).store().target()).isSameAs(context.getBean(KvStore.class));
			assertThat(context.getBean(KvStore.class).get("a", TIMEOUT)).isEqualTo(ByteString.copyFromUtf8("1"));
		});
	}

	@Test
	void clientWithEndpointsDoesNotUseTheEmbeddedServer() {
		try (RemoteServer remote = new RemoteServer()) {
			this.contextRunner.withPropertyValues("kv.client.endpoints=" + remote.endpoint()).run((context) -> {
				context.getBean(KvClient.class).put("a", "1");
				assertThat(context.getBean(KvStore.class).get("a", TIMEOUT)).isNull();
				assertThat(remote.server().store().get("a", TIMEOUT)).isNotNull();
			});
		}
	}

	@Test
	void localhostIsTheDefaultWithoutAnEmbeddedServer() {
		this.contextRunner.withPropertyValues("kv.server.mode=external").run((context) -> {
			ClientParts client = ClientInternals.of(context.getBean(KvClient.class));
			assertThat(client.store().target()).isInstanceOfSatisfying(GrpcKvStore.class,
					(store) -> assertThat(store.channel().authority()).isEqualTo("localhost:2379"));
		});
	}

	@Test
	void otherClientsAndContainersAreNotNeeded() {
		this.contextRunner
			.withConfiguration(AutoConfigurations.of(KvListenerAutoConfiguration.class, JetcdAutoConfiguration.class))
			.withClassLoader(new FilteredClassLoader("io.etcd.jetcd", "org.testcontainers",
					"org.springframework.boot.testcontainers", "org.springframework.boot.docker"))
			.run((context) -> assertThat(context).hasSingleBean(KvClient.class));
	}

	@Test
	void applicationCanHaveSeveralClients() {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvServerHealthContributorAutoConfiguration.class))
			.withUserConfiguration(TwoClients.class)
			.withPropertyValues("kv.client.endpoints=127.0.0.1:1")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void listenersAndLeadersWorkWhileTheContextRuns(boolean lazy) {
		this.contextRunner
			.withConfiguration(AutoConfigurations.of(KvClientPortAutoConfiguration.class,
					KvListenerAutoConfiguration.class, KvCoordinationAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0")
			.withInitializer((context) -> {
				if (lazy) {
					context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
				}
			})
			.withBean(Cards.class)
			.withBean(Job.class)
			.run((context) -> {
				await().until(() -> context.getBean(Job.class).run() != null);
				KvOwnership lock = context.getBean(KvLocks.class).acquire("a");
				context.stop();
				assertThat(lock.isHeld()).isFalse();
				// The stop does not wait for the responses to its releases.
				await().untilAsserted(() -> assertThat(context.getBean(KvClient.class).getAll("")).isEmpty());
				context.start();
				cards(context).put("a", "private");
				assertThat(context.getBean(Cards.class).received.poll(30, TimeUnit.SECONDS)).isEqualTo("private");
				await().until(() -> context.getBean(Job.class).run() != null);
			});
	}

	@Test
	void singleServerKeepsItsSecretOutsideOfSnapshots(@TempDir Path directory) throws IOException {
		Path file = directory.resolve("data/encryption-secret");
		Path snapshot = directory.resolve("snapshot.db");
		this.contextRunner.withPropertyValues("kv.server.store.data-dir=" + file.getParent()).run((context) -> {
			assertThat(file).doesNotExist();
			cards(context).put("a", "private");
			context.getBean(KvServer.class).saveSnapshot(snapshot);
		});
		assertThat(Files.readString(snapshot, StandardCharsets.ISO_8859_1)).contains("cards/a")
			.doesNotContain("private", Files.readString(file).strip());
		if (!OS.WINDOWS.isCurrentOs()) {
			assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
		}
		ApplicationContextRunner withoutFile = this.contextRunner
			.withPropertyValues("kv.server.store.data-dir=" + directory.resolve("other"));
		withoutFile.withPropertyValues("kv.server.store.restore-from=" + snapshot)
			.withBean("cards", Wallet.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll("secret-fingerprints/", "the file 'encryption-secret'"));
		withoutFile.withPropertyValues("kv.encryption.secret=" + Files.readString(file).strip())
			.run((context) -> assertThat(cards(context).get("a")).isEqualTo("private"));
		Path restored = Files.createDirectory(directory.resolve("restored"));
		Files.copy(file, restored.resolve("encryption-secret"));
		this.contextRunner
			.withPropertyValues("kv.server.store.data-dir=" + restored, "kv.server.store.restore-from=" + snapshot)
			.run((context) -> assertThat(cards(context).get("a")).isEqualTo("private"));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void fileOfAGeneratedSecretAdmitsNoWrongInstance(boolean generatedFirst, @TempDir Path data) {
		String secret = "0123456789abcdef0123456789abcdef";
		ApplicationContextRunner none = this.contextRunner.withBean(Wallet.class)
			.withPropertyValues("kv.server.store.data-dir=" + data);
		ApplicationContextRunner right = none.withPropertyValues("kv.encryption.secret=" + secret);
		ContextConsumer<AssertableApplicationContext> reads = (context) -> assertThat(cards(context).get("a"))
			.isEqualTo("100");
		ContextConsumer<AssertableApplicationContext> refused = (context) -> assertThat(context).getFailure()
			.hasStackTraceContaining("secret-fingerprints/");
		(generatedFirst ? none : right).run((context) -> cards(context).put("a", "100"));
		none.run(generatedFirst ? reads : refused);
		right.run(reads);
		none.run(refused);
		none.withPropertyValues("kv.encryption.secret=wrong" + secret).run(refused);
		none.withPropertyValues("kv.encryption.previous-secrets=" + secret).run(reads);
	}

	@Test
	void generatedSecretStaysReadableWhenAnotherIsConfigured(@TempDir Path data) throws IOException {
		Path file = data.resolve("encryption-secret");
		ApplicationContextRunner single = this.contextRunner.withPropertyValues("kv.server.store.data-dir=" + data);
		single.run((context) -> List.of("a", "b").forEach((key) -> cards(context).put(key, "100")));
		ApplicationContextRunner configured = single
			.withPropertyValues("kv.cluster.secret=0123456789abcdef0123456789abcdef");
		configured.run((context) -> assertThat(cards(context).update("a", (old) -> old + "+1")).isEqualTo("100+1"));
		// A damaged file is as good as none.
		Files.writeString(file, "damaged");
		configured.run((context) -> {
			assertThat(cards(context).get("a")).isEqualTo("100+1");
			assertThatExceptionOfType(KvDecodeException.class).isThrownBy(() -> cards(context).get("b"));
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "other=", "kv.server.mode=embedded", "kv.cluster.members=default=http://localhost:2380" })
	void privateServerIsRefusedBeforeDataIsWritten(String property, @TempDir Path data) {
		this.contextRunner.withConfiguration(AutoConfigurations.of(KvCoordinationAutoConfiguration.class))
			.withInitializer((context) -> context.setClassLoader(getClass().getClassLoader()))
			.withBean(Job.class)
			.withPropertyValues("kv.server.store.data-dir=" + data, "kv.server.mode=", property)
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("but its KV store is private"));
		assertThat(data).isEmptyDirectory();
	}

	private static KvValues<String> cards(ApplicationContext context) {
		return KvValues.of(context.getBean(KvClient.class), "cards/", KvCodec.text()).encrypted();
	}

	static class Cards {

		final BlockingQueue<String> received = new LinkedBlockingQueue<>();

		@KvListener(prefix = "cards/", encrypted = true, initialValues = true)
		void changed(String card) {
			this.received.add(card);
		}

	}

	static class Job {

		@KvLeaderOnly
		@Nullable String run() {
			return "done";
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class TwoClients {

		@Bean
		KvClient one(KvStore store) {
			return KvClient.builder(store).build();
		}

		@Bean
		KvClient other(KvStore store) {
			return KvClient.builder(store).build();
		}

	}

	static class Wallet {

		Wallet(KvClient client) {
			KvValues.of(client, "cards/", KvCodec.text()).encrypted();
		}

	}

}
