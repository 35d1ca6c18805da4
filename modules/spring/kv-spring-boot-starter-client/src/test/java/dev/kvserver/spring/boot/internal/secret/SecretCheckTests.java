package dev.kvserver.spring.boot.internal.secret;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.client.value.KvTypedEntry;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvRemoteHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.internal.embedded.DefaultSecret;
import dev.kvserver.spring.boot.internal.secret.EncryptionSecretsTests.Cards;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.testing.KeyLayoutPage;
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
import org.springframework.core.NestedExceptionUtils;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Timeout(120)
class SecretCheckTests {

	private static final String OLD = "old-0123456789abcdef0123456789abcdef";

	private static final String NEW = "new-0123456789abcdef0123456789abcdef";

	private static final String KEY = "secret-fingerprints/application";

	private final RemoteServer server = new RemoteServer(null);

	private final ApplicationContextRunner base = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class, KvListenerAutoConfiguration.class))
		.withPropertyValues("kv.client.request-timeout=1m");

	private final ApplicationContextRunner withoutValues = this.base
		.withPropertyValues("kv.client.endpoints=" + this.server.endpoint(), "kv.encryption.secret=" + NEW);

	private final ApplicationContextRunner application = this.withoutValues.withBean(Wallet.class);

	private final ApplicationContextRunner old = this.application.withPropertyValues("kv.encryption.secret=" + OLD);

	private final ApplicationContextRunner both = this.application
		.withPropertyValues("kv.encryption.previous-secrets=" + OLD);

	private final KvClient root = KvClient.builder(this.server.server().store())
		.requestTimeout(Duration.ofMinutes(1))
		.build();

	@AfterEach
	void close() {
		this.root.close();
		this.server.close();
	}

	@Test
	void secretIsReplacedInStepsThatCanBeRolledBack() throws IOException {
		this.old.run((context) -> List.of("a", "b").forEach((key) -> cards(context).put(key, "100")));
		KeyLayoutPage.assertDescribes("Fingerprints of the secrets",
				this.root.getAll("secret-").stream().map(KvEntry::keyText).toList());
		assertRefused(this.application);
		this.both.run((context) -> cards(context).update("b", (value) -> value));
		this.old.run((context) -> assertThat(cards(context).get("b")).isEqualTo("100"));
		this.application.run((context) -> {
			assertThat(cards(context).get("b")).isEqualTo("100");
			assertThatExceptionOfType(KvDecodeException.class).isThrownBy(() -> cards(context).get("a"));
		});
		assertRefused(this.old);
		this.both.run((context) -> assertThat(cards(context).get("a")).isEqualTo("100"));
	}

	@Test
	void abandonedRotationCanBeFollowedByAnother() {
		ApplicationContextRunner third = this.application.withPropertyValues("kv.encryption.secret=3" + NEW);
		List.of(this.old, this.both, this.old,
				third.withPropertyValues("kv.encryption.previous-secrets=" + OLD + "," + NEW), third)
			.forEach(SecretCheckTests::assertStarts);
		assertRefused(this.both);
	}

	@Test
	void rotationCanBeReversed() {
		List.of(this.old, this.both, this.old.withPropertyValues("kv.encryption.previous-secrets=" + NEW), this.old)
			.forEach(SecretCheckTests::assertStarts);
		assertRefused(this.application);
	}

	@Test
	void mistypedSecretIsRefusedDuringARotation() {
		assertStarts(this.old);
		assertStarts(this.both);
		assertRefused(this.both.withPropertyValues("kv.encryption.secret=typo" + NEW));
		assertStarts(this.application);
	}

	@Test
	void adviceReplacesWhatAWrongInstanceHasRecorded() {
		this.old.run((context) -> cards(context).put("a", "100"));
		this.root.delete(KEY);
		assertStarts(this.application);
		String advice = "kv.encryption.discard-fingerprints=" + ValueEncryption.fingerprint(NEW);
		this.old.run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContainingAll("wrong secret", advice));
		this.old.withPropertyValues(advice).run((context) -> assertThat(cards(context).get("a")).isEqualTo("100"));
		assertRefused(this.application);
	}

	@Test
	void rotationIsRecordedAlthoughNothingUsesTheSecrets() {
		for (String previous : List.of("kv.cluster.previous-secret=", "kv.encryption.previous-secrets=")) {
			this.root.delete(KEY);
			assertStarts(this.old);
			assertStarts(this.withoutValues.withPropertyValues("kv.encryption.secret=", "kv.cluster.secret=" + NEW,
					previous + OLD));
			assertStarts(this.application);
		}
	}

	@Test
	void wrongSecretIsRefusedBeforeAnyValueExistsAndWritesNothing() {
		assertStarts(this.withoutValues.withPropertyValues("kv.encryption.secret=" + OLD));
		assertRefused(this.withoutValues.withBean(EagerWallet.class));
		assertRefused(generated().withBean(Cards.class));
		assertThat(this.root.getAll("cards/")).isEmpty();
		assertStarts(this.old.withBean(EagerWallet.class));
	}

	@Test
	void viewThatIsCreatedLaterIsChecked() {
		assertStarts(this.old);
		generated().run((context) -> {
			KvValues<String> cards = new Wallet(context.getBean(KvClient.class)).cards;
			assertThatException().isThrownBy(() -> cards.put("a", "100")).withMessageContaining(KEY);
		});
	}

	@Test
	void applicationThatEncryptsNothingStoresNothing() {
		assertStarts(this.withoutValues.withPropertyValues("kv.encryption.secret=", "kv.cluster.secret=" + OLD));
		assertThat(this.root.getAll("")).isEmpty();
	}

	@Test
	void adviceReplacesALostSecretAndNoOther() {
		this.old.run((context) -> cards(context).put("a", "100"));
		this.application.run((refused) -> {
			String advice = Pattern.compile("kv.encryption.discard-fingerprints=\\w+")
				.matcher(String.valueOf(NestedExceptionUtils.getRootCause(refused.getStartupFailure())))
				.results()
				.findFirst()
				.orElseThrow()
				.group();
			this.application.withPropertyValues(advice).run((context) -> {
				assertThatExceptionOfType(KvDecodeException.class).isThrownBy(() -> cards(context).get("a"));
				cards(context).put("a", "200");
			});
			assertRefused(this.application.withPropertyValues(advice, "kv.encryption.secret=3" + NEW));
			assertRefused(this.old.withPropertyValues(advice));
		});
		this.application.run((context) -> assertThat(cards(context).get("a")).isEqualTo("200"));
	}

	@Test
	void copiedValueOnlyFailsItsOwnCalls() {
		this.application.run((context) -> cards(context).put("a", "100"));
		this.root.store().put("cards/copy", this.root.getAll("cards/a").get(0).value(), Duration.ofMinutes(1));
		this.application.run((context) -> {
			assertThat(cards(context).get("a")).isEqualTo("100");
			assertThatExceptionOfType(KvDecodeException.class).isThrownBy(() -> cards(context).get("copy"));
		});
	}

	@Test
	void keyWithoutFingerprintsIsWrittenAgain() {
		this.root.put(KEY, "other text");
		assertStarts(this.old);
		assertRefused(this.application);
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
		assertStarts(this.application);
		assertStarts(withSecond.apply(OLD));
		assertRefused(withSecond.apply(NEW));
		assertStarts(withSecond.apply(OLD));
		assertThat(this.root.getAll(KEY + ".second")).hasSize(1);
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
	void oneOfTwoInstancesThatStartTogetherWithDifferentSecretsIsRefused() {
		KvStore store = this.server.server().store();
		KvStore overtaken = new ForwardingKvStore() {
			@Override
			protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
					Function<KvStore, CompletableFuture<T>> send) {
				if (request instanceof TxnRequest) {
					assertStarts(SecretCheckTests.this.old);
				}
				return send.apply(store);
			}

			@Override
			public Watch watch(WatchCreateRequest request, WatchListener listener) {
				return store.watch(request, listener);
			}
		};
		assertRefused(this.application.withBean(KvClient.class,
				KvClient.builder(overtaken).secrets(() -> List.of(NEW))::build));
		assertStarts(this.old);
	}

	@Test
	void viewOfAllKeysShowsNoFingerprints() {
		this.application.run((context) -> {
			KvValues<String> all = KvValues.of(context.getBean(KvClient.class), "", KvCodec.text()).encrypted();
			all.put("a", "100");
			assertThat(all.list().map(KvTypedEntry::key)).containsExactly("a");
			CompletableFuture<String> first = new CompletableFuture<>();
			all.watch((change) -> first.complete(change.key()));
			this.root.delete(KEY);
			all.put("b", "100");
			assertThat(first.get()).isEqualTo("b");
		});
	}

	@Test
	void fullStoreIsCheckedAndGetsTheFingerprintsLater() {
		this.old.run((context) -> cards(context).put("a", "100"));
		ServerInternals.of(this.server.server()).controls().alarm(AlarmType.NOSPACE, true, Duration.ofMinutes(1));
		assertRefused(this.application);
		this.both.run((context) -> {
			assertThat(cards(context).get("a")).isEqualTo("100");
			ServerInternals.of(this.server.server()).controls().alarm(AlarmType.NOSPACE, false, Duration.ofMinutes(1));
			await("the fingerprints").until(() -> this.root.getAll(KEY).get(0).version() == 2);
		});
		assertStarts(this.application);
	}

	@Test
	void otherApplicationsAndNamespacesHaveTheirOwnSecrets() {
		assertStarts(this.old);
		assertStarts(this.application.withPropertyValues("spring.application.name=other"));
		assertStarts(this.application.withPropertyValues("kv.client.namespace=shop/"));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void userWithoutPermissionStarts(CapturedOutput output) {
		this.server.enableAuth();
		assertStarts(this.application.withPropertyValues("kv.client.username=app", "kv.client.password=secret"));
		assertThat(output).contains("permission denied", KEY, "cannot finish replacing a secret");
	}

	@Test
	@Tag("integration")
	@ExtendWith(OutputCaptureExtension.class)
	void storeThatAnswersLateIsCheckedThen(CapturedOutput output) {
		assertStarts(this.old);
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
				// Sessions and caches call this on event loops.
				ValueEncryption encryption = ClientInternals.of(context.getBean(KvClient.class)).encryption();
				assertThatExceptionOfType(KvUnavailableException.class)
					.isThrownBy(() -> encryption.encrypt(ByteString.EMPTY, ByteString.EMPTY));
				majority.complete(true);
				await("the refusal").until(() -> availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);
				assertThat(output).contains("kv.encryption.discard-fingerprints=");
				Health health = requireNonNull(indicator.health());
				assertThat(health.getStatus()).isEqualTo(Status.DOWN);
				assertThat(health.getDetails().toString()).contains(KEY, "kv.encryption.previous-secrets");
				// A start that is still under way fails, and no other bean can end the
				// refusal.
				assertThatException()
					.isThrownBy(() -> source
						.publishEvent(new ApplicationReadyEvent(new SpringApplication(), new String[0], source, null)))
					.withMessageContaining(KEY);
				AvailabilityChangeEvent.publish(source, ReadinessState.ACCEPTING_TRAFFIC);
				await("the refusal").until(() -> availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);
			});
	}

	@Test
	@Tag("integration")
	void listenersAndUpdatesWaitForAStoreThatAnswersLate() {
		CompletableFuture<Boolean> majority = new CompletableFuture<>();
		KvClientBuilder member = KvClient.builder(this.server.server().store())
			.requestTimeout(Duration.ofMinutes(1))
			.secrets(() -> List.of(NEW))
			.startAfter(majority);
		this.application.withBean(KvClient.class, member::build).run((context) -> {
			CompletableFuture<String> first = new CompletableFuture<>();
			cards(context).watch((change) -> first.complete(change.key()));
			this.application.run((other) -> cards(other).put("a", "100"));
			CompletableFuture<?> update = cards(context).updateAsync("b", (value) -> "200");
			assertThat(first).isNotDone();
			majority.complete(true);
			assertThat(first.get()).isEqualTo("a");
			assertThat(update.get()).isEqualTo("200");
		});
	}

	@Test
	void secretOfAProcessIsNotRecorded() {
		assertStarts(generated().withBean(EagerWallet.class));
		assertStarts(this.application);
	}

	private ApplicationContextRunner generated() {
		return this.base.withBean(Container.class, this.server.endpoint());
	}

	private static void assertRefused(ApplicationContextRunner application) {
		application.run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContainingAll(KEY, "kv.encryption.previous-secrets", "kv.encryption.discard-fingerprints=")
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

	static class EagerWallet {

		EagerWallet(KvClient client) {
			new Wallet(client).cards.put("a", "100");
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
