package dev.kvserver.spring.boot.internal.config;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.connection.KvClientCustomizer;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.internal.config.EncryptionSecretsTests.Cards;
import dev.kvserver.spring.boot.internal.embedded.DefaultSecret;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Timeout(120)
class SecretCheckTests {

	private static final String OLD = "old-0123456789abcdef0123456789abcdef";

	private static final String NEW = "new-0123456789abcdef0123456789abcdef";

	private final RemoteServer server = new RemoteServer(null);

	private final ApplicationContextRunner base = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class, KvListenerAutoConfiguration.class))
		.withPropertyValues("kv.client.request-timeout=1m");

	private final ApplicationContextRunner withoutValues = this.base
		.withPropertyValues("kv.client.endpoints=" + this.server.endpoint(), "kv.encryption.secret=" + NEW);

	private final ApplicationContextRunner application = this.withoutValues.withBean(Wallet.class);

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void wrongSecretFailsTheStartUntilTheValuesAreRewritten() {
		write(OLD, "cards/a");
		assertRefused(this.application);
		this.application.withPropertyValues("kv.encryption.previous-secrets=" + OLD)
			.run((context) -> cards(context).update("a", (value) -> value));
		this.application.run((context) -> assertThat(cards(context).get("a")).isEqualTo("100"));
	}

	@Test
	void valuesOfListenersAreChecked() {
		write(OLD, "cards/a");
		assertRefused(this.withoutValues.withBean(Cards.class));
	}

	@Test
	void valuesOfALostSecretCanBeDeleted() {
		write(OLD, "cards/a");
		this.application.withPropertyValues("kv.encryption.check-at-start=false").run((context) -> {
			assertThatExceptionOfType(KvDecodeException.class).isThrownBy(() -> cards(context).get("a"));
			context.getBean(KvClient.class).deleteAll("cards/");
		});
		assertStarts(this.application);
	}

	@Test
	void strayValuesAndOtherApplicationsStopNothing() {
		write(OLD, "cards/a", "other/a", "sessions/application/data/a");
		write(NEW, "cards/b", "cards/c");
		this.server.server().store().put("cards/plain", KvCodec.text().encode("1".repeat(200)), Duration.ofMinutes(1));
		assertStarts(this.application);
	}

	@Test
	void onlyTheOwnNamespaceIsChecked() {
		write(OLD, "cards/a");
		assertStarts(this.application.withPropertyValues("kv.client.namespace=shop/"));
	}

	@Test
	void userThatMustNotReadStarts() {
		write(OLD, "cards/a");
		this.server.enableAuth();
		assertStarts(this.application.withPropertyValues("kv.client.username=app", "kv.client.password=secret"));
	}

	@Test
	void startDoesNotWaitForAMajority() {
		assertStarts(this.base.withConfiguration(AutoConfigurations.of(InMemoryServer.class))
			.withBean(Wallet.class)
			.withPropertyValues("kv.client.request-timeout=10ms")
			.withBean(KvClientCustomizer.class, () -> (builder) -> builder.startAfter(new CompletableFuture<>())));
	}

	@Test
	void containerOfAnEarlierTestRunCanBeReused() {
		write(OLD, "cards/a");
		assertStarts(this.base.withBean(Wallet.class).withBean(Container.class, this.server.endpoint()));
	}

	private void write(String secret, String... keys) {
		KvStore store = this.server.server().store();
		try (KvClient client = KvClient.builder(store)
			.requestTimeout(Duration.ofMinutes(1))
			.secrets(() -> List.of(secret))
			.build()) {
			List.of(keys).forEach((key) -> KvValues.of(client, "", KvCodec.text()).encrypted().put(key, "100"));
		}
	}

	private static void assertRefused(ApplicationContextRunner application) {
		application.run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContainingAll("'cards/a'", "kv.encryption.previous-secrets",
					"kv.encryption.check-at-start=false")
			.hasMessageNotContaining(NEW));
	}

	private static void assertStarts(ApplicationContextRunner application) {
		application.run((context) -> assertThat(context).hasNotFailed());
	}

	private static KvValues<String> cards(ApplicationContext context) {
		return context.getBean(Wallet.class).cards;
	}

	static class Wallet {

		final KvValues<String> cards;

		Wallet(KvClient client) {
			this.cards = KvValues.of(client, "cards/", KvCodec.text()).encrypted();
		}

	}

	record Container(String endpoint) implements KvConnectionDetails, DefaultSecret {

		@Override
		public List<String> getEndpoints() {
			return List.of(this.endpoint);
		}

		@Override
		public String defaultSecret() {
			return GeneratedSecrets.ofProcess();
		}

	}

}
