package dev.kvserver.spring.boot.internal.connection;

import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.spring.boot.autoconfigure.JetcdAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvIntegrationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvShedLockAutoConfiguration;
import dev.kvserver.spring.boot.connection.KvChannelCustomizer;
import dev.kvserver.spring.boot.connection.KvClientCustomizer;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.properties.KvClientProperties;
import dev.kvserver.testing.Certificates;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class KvClientAutoConfigurationTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final RemoteServer remote = new RemoteServer(null);

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner().withConfiguration(
			AutoConfigurations.of(SslAutoConfiguration.class, InMemoryServer.class, KvClientAutoConfiguration.class));

	private final ApplicationContextRunner remoteRunner = this.contextRunner
		.withPropertyValues("kv.client.endpoints=" + this.remote.endpoint(), "kv.client.request-timeout=30s");

	@AfterEach
	void stop() {
		this.remote.close();
	}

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
		this.remoteRunner.run((context) -> {
			context.getBean(KvClient.class).put("a", "1");
			assertThat(context.getBean(KvStore.class).get("a", TIMEOUT)).isNull();
			assertThat(this.remote.server().store().get("a", TIMEOUT)).isNotNull();
		});
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void logSaysWhenTheClientDoesNotUseTheEmbeddedServer(CapturedOutput output) {
		this.contextRunner.run((context) -> assertThat(output).doesNotContain("The KV client connects to"));
		this.contextRunner.withPropertyValues("kv.client.endpoints=127.0.0.1:1")
			.run((context) -> assertThat(output).contains("127.0.0.1:1, and does not use an embedded server"));
		this.contextRunner.withBean(KvConnectionDetails.class, () -> () -> List.of("127.0.0.1:2"))
			.run((context) -> assertThat(output).contains("127.0.0.1:2, and does not use an embedded server"));
	}

	@Test
	void clientAndStoreAreThoseOfTheEndpointsWithoutAnEmbeddedServer() {
		this.remoteRunner.withPropertyValues("kv.server.mode=external").run((context) -> {
			KvStore store = context.getBean(KvStore.class);
			context.getBean(KvClient.class).put("a", "1");
			assertThat(store.get("a", TIMEOUT)).isEqualTo(ByteString.copyFromUtf8("1"));
			assertThat(this.remote.server().store().get("a", TIMEOUT)).isNotNull();
			context.getSourceApplicationContext().close();
			assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(() -> store.get("a", TIMEOUT));
		});
	}

	@Test
	void clientIsClosedWithTheContext() {
		this.remoteRunner.run((context) -> {
			KvClient client = context.getBean(KvClient.class);
			client.put("a", "1");
			context.getSourceApplicationContext().close();
			assertThatExceptionOfType(IllegalStateException.class)
				.isThrownBy(() -> client.lease(Duration.ofSeconds(1), (lease) -> {
				}));
			assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(() -> client.get("a"));
		});
	}

	@Test
	void customClientIsUsed() {
		this.contextRunner.withUserConfiguration(OwnClient.class)
			.run((context) -> assertThat(context).hasSingleBean(KvClient.class)
				.getBean(KvClient.class)
				.isSameAs(context.getBean("ownClient")));
	}

	@Test
	void applicationCanHaveSeveralClients() {
		this.remoteRunner
			.withConfiguration(
					AutoConfigurations.of(KvCoordinationAutoConfiguration.class, KvShedLockAutoConfiguration.class,
							KvIntegrationAutoConfiguration.class, KvServiceAutoConfiguration.class))
			.withUserConfiguration(OwnClient.class, OtherClient.class)
			.run((context) -> assertThat(context).hasNotFailed()
				.hasSingleBean(KvLeadership.class)
				.doesNotHaveBean(KvLocks.class));
	}

	@Test
	void connectionDetailsReplaceTheProperties() {
		this.contextRunner
			.withPropertyValues("kv.client.endpoints=somewhere.invalid:1", "kv.client.request-timeout=30s")
			.withBean("details", KvConnectionDetails.class, () -> () -> List.of(this.remote.endpoint()))
			.run((context) -> {
				assertThat(context).doesNotHaveBean(PropertiesKvConnectionDetails.class);
				context.getBean(KvClient.class).put("a", "1");
				assertThat(this.remote.server().store().get("a", TIMEOUT)).isNotNull();
			});
	}

	@Test
	void byteOrderMarkIsNotPartOfTheLogin() {
		this.contextRunner.withPropertyValues("kv.client.username=\uFEFFapp", "kv.client.password=\uFEFFs3cret")
			.run((context) -> assertThat(context.getBean(KvConnectionDetails.class))
				.extracting(KvConnectionDetails::getUsername, KvConnectionDetails::getPassword)
				.containsExactly("app", "s3cret"));
	}

	@Test
	void namespaceIsThePrefixOfAllKeys() {
		this.contextRunner.withPropertyValues("kv.client.namespace=app/").run((context) -> {
			KvClient client = context.getBean(KvClient.class);
			client.put("a", "1");
			assertThat(requireNonNull(client.get("a")).keyText()).isEqualTo("a");
			assertThat(context.getBean(KvStore.class).get("app/a", TIMEOUT)).isNotNull();
		});
	}

	@Test
	void customizersAreCalledInTheirOrderAfterTheProperties() {
		this.remoteRunner.withPropertyValues("kv.client.namespace=a/")
			.withUserConfiguration(Customizers.class)
			.run((context) -> {
				KvClient client = context.getBean(KvClient.class);
				client.put("a", "1");
				assertThat(this.remote.server().store().get("c/a", TIMEOUT)).isNotNull();
				assertThat(context.getBean(Customizers.class).channels).isEqualTo(1);
			});
	}

	@ParameterizedTest
	@CsvSource({ "endpoints,ftp://a", "endpoints,http://a/b", "endpoints,'http://a:1,https://b:2'",
			"retry.max-attempts,0", "retry.max-attempts,6", "request-timeout,0", "connect-timeout,0",
			"keepalive.time,9s", "keepalive.timeout,0", "retry.backoff,0", "retry.max-backoff,1ms",
			"tls.bundle,unknown" })
	void invalidValueFailsTheStartAndNamesTheProperty(String property, String value) {
		this.remoteRunner.withPropertyValues("kv.client." + property + "=" + value)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOfSatisfying(InvalidConfigurationPropertyValueException.class,
						(ex) -> assertThat(ex.getName()).isEqualTo("kv.client." + property)));
	}

	@Test
	void loginToTheEmbeddedServerIsRejectedWithoutJetcd() {
		this.contextRunner.withPropertyValues("kv.client.username=root")
			.run((context) -> assertThat(context).hasSingleBean(KvClient.class));
		this.contextRunner.withPropertyValues("kv.client.username=root")
			.withClassLoader(new FilteredClassLoader("io.etcd.jetcd"))
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOf(InvalidConfigurationPropertyValueException.class)
				.hasMessageContaining("kv.client.username")
				.hasMessageContaining("kv.client.endpoints"));
	}

	@Test
	void tlsIsUsedWithABundle() {
		Certificates certificates = new Certificates();
		TlsOptions tls = RemoteServer.tls(() -> certificates);
		try (RemoteServer secure = new RemoteServer(tls)) {
			this.contextRunner
				.withPropertyValues("kv.client.endpoints=" + secure.endpoint(), "kv.client.request-timeout=30s",
						"kv.client.tls.bundle=kv",
						"spring.ssl.bundle.pem.kv.truststore.certificate=" + certificates.authorityPem())
				.run((context) -> {
					context.getBean(KvClient.class).put("a", "1");
					assertThat(secure.server().store().get("a", TIMEOUT)).isNotNull();
				});
		}
	}

	@Test
	void bundleThatCannotBeReadFailsTheStart() {
		this.remoteRunner
			.withPropertyValues("kv.client.tls.bundle=kv",
					"spring.ssl.bundle.pem.kv.truststore.certificate=classpath:nowhere.pem")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOf(InvalidConfigurationPropertyValueException.class)
				.hasMessageContaining("kv.client.tls.bundle")
				.hasMessageContaining("nowhere.pem"));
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
	void passwordIsNotPrinted() {
		this.remoteRunner.withPropertyValues("kv.client.username=root", "kv.client.password=secret")
			.run((context) -> assertThat(context.getBean(KvClientProperties.class).toString())
				.doesNotContain("secret"));
	}

	@Configuration(proxyBeanMethods = false)
	static class OwnClient {

		@Bean(destroyMethod = "close")
		KvClient ownClient(KvStore store) {
			return KvClient.builder(store).build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class OtherClient {

		@Bean(destroyMethod = "close")
		KvClient otherClient(KvStore store) {
			return KvClient.builder(store).build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class Customizers {

		private int channels;

		@Bean
		@Order(2)
		KvClientCustomizer last() {
			return (client) -> client.namespace("c/");
		}

		@Bean
		@Order(1)
		KvClientCustomizer first() {
			return (client) -> client.namespace("b/");
		}

		@Bean
		KvChannelCustomizer channel() {
			return (channel) -> this.channels++;
		}

	}

}
