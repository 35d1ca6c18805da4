package dev.kvserver.spring.config.internal;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.spring.config.KvConfigProperties;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class ImportedSecretsTests {

	private static final String SECRET = "0123456789abcdef0123456789abcdef";

	@Test
	void storeCannotSetASecret() {
		KvConfigProperties properties = new KvConfigProperties();
		properties.setAllow(List.of("kv"));
		assertThat(List.of("kv.encryption.secret", "kv.encryption.previousSecrets[0]", "kv.cluster.secret"))
			.allSatisfy((name) -> assertThat(new ImportPolicy(properties).refusal(name, SECRET)).contains("secrets"));
	}

	@Test
	void storeCannotSetASecretThroughAPlaceholder() throws InterruptedException {
		try (ConfigurableApplicationContext context = ImportingApplication.run("spring.config.import=optional:kv:",
				"kv.config.allow=shop", "kv.encryption.previous-secrets=${shop.secret:}")) {
			context.getBean(KvClient.class).put("config/orders/shop/secret", SECRET);
			assertThat(context.getBean(ImportingApplication.class).nextChange()).contains("shop.secret");
			assertThat(context.getEnvironment().getProperty("kv.encryption.previous-secrets")).isEqualTo(SECRET);
			assertThat(ClientInternals.of(context.getBean(KvClient.class)).encryption().hasPreviousSecrets()).isFalse();
		}
	}

}
