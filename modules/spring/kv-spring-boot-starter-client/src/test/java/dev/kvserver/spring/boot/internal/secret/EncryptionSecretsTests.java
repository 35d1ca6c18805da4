package dev.kvserver.spring.boot.internal.secret;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.internal.actuator.EncryptionMeters;
import dev.kvserver.spring.boot.internal.actuator.SecretSanitizer;
import dev.kvserver.spring.boot.listener.KvListener;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

@Timeout(120)
class EncryptionSecretsTests {

	private static final String SECRET = "0123456789abcdef0123456789abcdef";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvListenerAutoConfiguration.class, KvClientMetricsAutoConfiguration.class))
		.withPropertyValues("kv.client.request-timeout=1m");

	private static List<String> resolve(MockEnvironment environment) {
		return EncryptionSecrets.resolve(environment, () -> SECRET, (leftover) -> {
		});
	}

	private static KvValues<String> cards(ApplicationContext context) {
		return KvValues.of(context.getBean(KvClient.class), "cards/", KvCodec.text()).encrypted();
	}

	@Test
	void propertyPrecedesTheClusterAndTheGeneratedSecret() {
		MockEnvironment environment = new MockEnvironment().withProperty("kv.cluster.secret", "a" + SECRET)
			.withProperty("kv.cluster.previous-secret", "b" + SECRET);
		assertThat(resolve(environment)).containsExactly("a" + SECRET, "b" + SECRET);
		environment.setProperty("kv.encryption.secret", "c" + SECRET + "\n");
		environment.setProperty("kv.encryption.previous-secrets", "d" + SECRET);
		List<String> secrets = resolve(environment);
		assertThat(secrets).containsExactly("c" + SECRET, "d" + SECRET)
			.allSatisfy((secret) -> assertThat(
					new SecretSanitizer(environment).apply(new SanitizableData(null, "command", "app " + secret))
						.getValue())
				.isEqualTo(SanitizableData.SANITIZED_VALUE));
	}

	@ParameterizedTest
	@CsvSource({ "hunter2, too weak", "${A_VARIABLE_WITH_A_LONG_NAME_THAT_IS_NOT_SET}, placeholder" })
	void unsafeSecretIsRefusedAndNotShown(String secret, String reason) {
		MockEnvironment environment = new MockEnvironment().withProperty("kv.encryption.secret", secret);
		assertThatException().isThrownBy(() -> resolve(environment))
			.withMessageContainingAll("kv.encryption.secret", reason)
			.withMessageNotContaining(secret);
	}

	@Test
	void secretThatIsNotUtf8CanOnlyBeAPreviousOne() {
		String garbled = new String(SECRET.getBytes(StandardCharsets.UTF_16), StandardCharsets.UTF_8);
		MockEnvironment environment = new MockEnvironment().withProperty("kv.encryption.secret", garbled);
		assertThatException().isThrownBy(() -> resolve(environment))
			.withMessageContaining("'kv.encryption.secret' is not UTF-8");
		environment.setProperty("kv.encryption.secret", SECRET);
		environment.setProperty("kv.encryption.previous-secrets[0]", garbled);
		assertThat(resolve(environment)).containsExactly(SECRET, garbled);
	}

	@Test
	void placeholderNeedsAValueOutsideOfTheStore() {
		this.runner.withPropertyValues("kv.encryption.previous-secrets=${shop.secret}")
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining("outside of the store"));
	}

	@Test
	void externalServersOnlyNeedASecretIfSomethingIsEncrypted() {
		ApplicationContextRunner external = this.runner.withPropertyValues("kv.client.endpoints=127.0.0.1:1",
				"kv.client.request-timeout=10ms");
		external.run((context) -> assertThat(context).hasNotFailed());
		external.withBean(Cards.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll("kv.encryption.secret", "openssl rand -base64 32"));
		external.withBean(Cards.class)
			.withPropertyValues("kv.encryption.secret=" + SECRET)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void forgedValuesAreSkippedCountedAndLogged(CapturedOutput output) {
		this.runner.withBean(Cards.class).withBean(SimpleMeterRegistry.class).run((context) -> {
			MeterRegistry registry = context.getBean(MeterRegistry.class);
			context.getBean(EncryptionMeters.class).bindTo(registry);
			context.getBean(KvClient.class).put("cards/a", "forged");
			cards(context).put("b", "private");
			assertThat(context.getBean(Cards.class).received.take()).isEqualTo("private");
			assertThat(registry.get("kv.encryption.rejected").functionCounter().count()).isOne();
			assertThat(output).contains("'cards/a' cannot be decrypted");
		});
	}

	static class Cards {

		final BlockingQueue<String> received = new LinkedBlockingQueue<>();

		@KvListener(prefix = "cards/", encrypted = true, initialValues = true)
		void changed(String card) {
			this.received.add(card);
		}

	}

}
