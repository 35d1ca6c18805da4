package dev.kvserver.spring.boot.internal.config;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.client.value.KvTypedEntry;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvRemoteHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.internal.config.EncryptionSecretsTests.Cards;
import dev.kvserver.spring.boot.internal.embedded.DefaultSecret;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.testing.KeyLayoutPage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Timeout(120)
class SecretCheckTests {

	private static final String OLD = "old-0123456789abcdef0123456789abcdef";

	private static final String NEW = "new-0123456789abcdef0123456789abcdef";

	private static final String CHECK = "secret-checks/application/cards/";

	private final RemoteServer server = new RemoteServer(null);

	private final ApplicationContextRunner base = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class, KvListenerAutoConfiguration.class))
		.withPropertyValues("kv.client.request-timeout=1m");

	private final ApplicationContextRunner withoutValues = this.base
		.withPropertyValues("kv.client.endpoints=" + this.server.endpoint(), "kv.encryption.secret=" + NEW);

	private final ApplicationContextRunner application = this.withoutValues.withBean(Wallet.class);

	private final KvClient root = KvClient.builder(this.server.server().store())
		.requestTimeout(Duration.ofMinutes(1))
		.build();

	@AfterEach
	void close() {
		this.root.close();
		this.server.close();
	}

	@Test
	void secretIsReplacedInSteps() throws IOException {
		ApplicationContextRunner old = this.application.withPropertyValues("kv.encryption.secret=" + OLD);
		ApplicationContextRunner both = this.application.withPropertyValues("kv.encryption.previous-secrets=" + OLD);
		old.run((context) -> List.of("a", "b").forEach((key) -> cards(context).put(key, "100")));
		KeyLayoutPage.assertDescribes("Checks of the secret",
				this.root.getAll("secret-checks/")
					.stream()
					.map((key) -> key.keyText().replaceFirst("/$", ""))
					.toList());
		assertRefused(this.application);
		both.run((context) -> cards(context).update("b", (value) -> value));
		// The rollback works, and the old secret cannot be removed while 'a' needs it.
		old.run((context) -> assertThat(cards(context).get("b")).isEqualTo("100"));
		assertRefused(this.application);
		both.run((context) -> cards(context).update("a", (value) -> value));
		this.application.run((context) -> cards(context).update("a", (value) -> value + "+1"));
		assertRefused(old);
		both.run((context) -> assertThat(cards(context).get("a")).isEqualTo("100+1"));
	}

	@Test
	void checkValueOfTwoSecretsDoesNotLetOneOfThemPass() {
		write(OLD, "cards/a");
		assertStarts(this.application.withPropertyValues("kv.encryption.previous-secrets=" + OLD));
		assertRefused(this.application);
	}

	@Test
	void viewThatIsCreatedLaterIsChecked() {
		this.withoutValues.withPropertyValues("kv.encryption.secret=" + OLD)
			.run((context) -> new Wallet(context.getBean(KvClient.class)).cards.put("a", "100"));
		assertRefused(this.withoutValues);
		this.withoutValues.withPropertyValues("spring.application.name=other")
			.run((context) -> assertThatException().isThrownBy(() -> new Wallet(context.getBean(KvClient.class)))
				.withMessageContainingAll("'cards/a'", "spring.application.name"));
	}

	@Test
	void valuesOfListenersAreChecked() {
		write(OLD, "cards/a");
		assertRefused(this.withoutValues.withBean(Cards.class));
	}

	@Test
	void valuesOfALostSecretCanBeReplacedOrDeleted() {
		this.application.withPropertyValues("kv.encryption.secret=" + OLD)
			.run((context) -> List.of("a", "b").forEach((key) -> cards(context).put(key, "100")));
		this.application.withPropertyValues("kv.encryption.check-at-start=false").run((context) -> {
			assertThatExceptionOfType(KvDecodeException.class).isThrownBy(() -> cards(context).get("a"));
			cards(context).put("b", "200");
		});
		assertRefused(this.application);
		this.root.delete("cards/a");
		this.application.run((context) -> assertThat(cards(context).get("b")).isEqualTo("200"));
	}

	@Test
	void strayValuesSessionsAndForgedCheckValuesStopNothing() {
		write(OLD, "other/a", "sessions/application/data/a", "caches/values/a/b");
		this.root.put("cards/plain", "1".repeat(200));
		this.root.put(CHECK, "forged");
		this.application.run((context) -> cards(context).put("b", "100"));
		assertStarts(this.application);
	}

	@Test
	void valueThatIsWrittenAfterTheCheckValueIsChecked() {
		this.application.withPropertyValues("kv.encryption.secret=" + OLD).run((first) -> {
			assertStarts(this.application);
			cards(first).put("a", "100");
		});
		assertRefused(this.application);
	}

	@Test
	void checkValueAdvancesAndVouchesUpToItsRevision() {
		assertStarts(this.application);
		long written = this.root.put("cards/plain", "1");
		assertStarts(this.application);
		String checkValue = this.root.getAll(CHECK).get(0).value().toStringUtf8();
		assertThat(checkValue).startsWith(written + " ");
		String secrets = checkValue.substring(checkValue.indexOf(' '));
		write(OLD, "cards/a");
		long unreadable = this.root.getAll("cards/a").get(0).modRevision();
		for (long revision : new long[] { unreadable - 1, unreadable + 1000 }) {
			this.root.put(CHECK, revision + secrets);
			assertRefused(this.application);
		}
		this.root.put(CHECK, unreadable + secrets);
		assertStarts(this.application);
	}

	@Test
	void eachClientIsCheckedForItsOwnValues() {
		KvStore store = this.server.server().store();
		Function<String, KvClient> client = (secret) -> KvClient.builder(store)
			.requestTimeout(Duration.ofMinutes(1))
			.secrets(() -> List.of(secret))
			.build();
		Function<String, ApplicationContextRunner> withSecond = (secret) -> this.withoutValues
			.withBean("first", KvClient.class, () -> client.apply(NEW), (bean) -> bean.setPrimary(true))
			.withBean("plain", KvClient.class, () -> KvClient.builder(store).build())
			.withBean("second", KvClient.class, () -> {
				KvClient second = client.apply(secret);
				KvValues.of(second, "cards/", KvCodec.text()).encrypted();
				return second;
			});
		write(OLD, "cards/a");
		assertRefused(withSecond.apply(NEW));
		assertStarts(withSecond.apply(OLD));
		assertThat(this.root.getAll("secret-checks/application.second/cards/")).hasSize(1);
		assertStarts(withSecond.apply(OLD));
	}

	@Test
	void lazyClientIsNotCreated() {
		assertStarts(this.application
			.withBean("first", KvClient.class,
					() -> KvClient.builder(this.server.server().store()).secrets(() -> List.of(NEW)).build(),
					(bean) -> bean.setPrimary(true))
			.withBean("lazy", KvClient.class, () -> {
				throw new IllegalStateException("This profile has no second store");
			}, (bean) -> bean.setLazyInit(true)));
	}

	@Test
	void instancesThatStartTogetherWithDifferentSecretsDoNotLockEachOtherOut() {
		ApplicationContextRunner old = this.application.withPropertyValues("kv.encryption.secret=" + OLD);
		old.run((first) -> {
			assertStarts(this.application);
			cards(first).put("a", "100");
		});
		assertStarts(old);
		assertRefused(this.application);
	}

	@Test
	void viewOfAllKeysShowsNoCheckValue() {
		this.application.run((context) -> {
			KvValues<String> all = KvValues.of(context.getBean(KvClient.class), "", KvCodec.text()).encrypted();
			all.put("a", "100");
			assertThat(all.list().map(KvTypedEntry::key)).containsExactly("a");
			CompletableFuture<String> first = new CompletableFuture<>();
			all.watch((change) -> first.complete(change.key()));
			this.root.deleteAll("secret-checks/");
			all.put("b", "100");
			assertThat(first.get()).isEqualTo("b");
		});
	}

	@Test
	void fullStoreStopsNothingAndIsStillChecked() {
		write(OLD, "cards/a");
		this.server.server().controls().alarm(AlarmType.NOSPACE, true, Duration.ofMinutes(1));
		assertRefused(this.application);
		assertStarts(this.application.withPropertyValues("kv.encryption.secret=" + OLD));
	}

	@Test
	void onlyTheOwnNamespaceIsChecked() {
		write(OLD, "cards/a");
		assertStarts(this.application.withPropertyValues("kv.client.namespace=shop/"));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void userWithoutPermissionStarts(CapturedOutput output) {
		this.server.enableAuth();
		assertStarts(this.application.withPropertyValues("kv.client.username=app", "kv.client.password=secret"));
		assertThat(output).contains("permission denied", "writes 'secret-checks/application/'");
	}

	@Test
	@Tag("integration")
	@ExtendWith(OutputCaptureExtension.class)
	void storeThatAnswersLateIsCheckedThen(CapturedOutput output) {
		write(OLD, "cards/a");
		CompletableFuture<Boolean> majority = new CompletableFuture<>();
		KvClientBuilder member = KvClient.builder(this.server.server().store())
			.secrets(() -> List.of(NEW))
			.startAfter(majority);
		this.application
			.withConfiguration(AutoConfigurations.of(ApplicationAvailabilityAutoConfiguration.class,
					KvRemoteHealthContributorAutoConfiguration.class))
			.withBean(KvClient.class, member::build)
			.run((context) -> {
				ConfigurableApplicationContext source = context.getSourceApplicationContext();
				ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
				HealthIndicator indicator = context.getBean(HealthIndicator.class);
				AvailabilityChangeEvent.publish(source, ReadinessState.ACCEPTING_TRAFFIC);
				majority.complete(true);
				await("the refusal").until(() -> availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);
				assertThat(output).contains("kv.encryption.check-at-start=false");
				Health health = requireNonNull(indicator.health());
				assertThat(health.getStatus()).isEqualTo(Status.DOWN);
				assertThat(health.getDetails().toString()).contains("'cards/a'", "kv.encryption.previous-secrets");
				// A start that is still under way fails, and no other bean can end the
				// refusal.
				assertThatException()
					.isThrownBy(() -> source
						.publishEvent(new ApplicationReadyEvent(new SpringApplication(), new String[0], source, null)))
					.withMessageContaining("'cards/a'");
				AvailabilityChangeEvent.publish(source, ReadinessState.ACCEPTING_TRAFFIC);
				await("the refusal").until(() -> availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);
				this.root.delete("cards/a");
				await("the recovery").until(() -> availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
				assertThat(requireNonNull(indicator.health()).getStatus()).isEqualTo(Status.UP);
			});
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
