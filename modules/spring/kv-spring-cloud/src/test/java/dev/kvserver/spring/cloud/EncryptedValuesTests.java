package dev.kvserver.spring.cloud;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.config.KvConfig;
import dev.kvserver.spring.config.KvConfigs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.security.crypto.encrypt.TextEncryptor;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Values that Spring Cloud only completes after the store has been read. */
@Tag("integration")
class EncryptedValuesTests {

	private static final String KEY = "encrypt.key=key";

	private static final String NO_WEB = "spring.main.web-application-type=none";

	@Test
	void typedValueFollowsFilesAndEncryptedKeysAtOnce(@TempDir Path directory) throws IOException {
		Path file = Files.writeString(directory.resolve("pool.properties"), "pool.name=first");
		try (ConfigurableApplicationContext context = CloudApplication.run(KEY, NO_WEB, "kv.config.settle-time=0",
				"kv.config.allow-expressions=pool", "spring.config.import=optional:kv:,file:" + file)) {
			KvConfig<Pool> pool = context.getBean(KvConfigs.class).get(Pool.class);
			List<Pool> seen = new CopyOnWriteArrayList<>();
			pool.onChange(seen::add);
			Files.writeString(file, "pool.name=second");
			context.getBean(ContextRefresher.class).refresh();
			assertThat(pool.get().name()).isEqualTo("second");
			KvClient client = context.getBean(KvClient.class);
			client.put("config/orders/pool/password", encrypted("one"));
			await().until(() -> seen.size() == 2);
			client.put("config/orders/pool/size", encrypted("5"));
			await().until(() -> seen.size() == 3);
			client.put("config/orders/pool/password", encrypted("two"));
			await().until(() -> seen.size() == 4);
			assertThat(seen).containsExactly(new Pool("second", "none", 0), new Pool("second", "one", 0),
					new Pool("second", "one", 5), new Pool("second", "two", 5));
		}
	}

	@Test
	void importLogsInWithAnEncryptedPassword() {
		try (ConfigurableApplicationContext store = CloudApplication.run(NO_WEB, "kv.server.auth.enabled=true",
				"kv.server.auth.bcrypt-cost=4", "kv.server.auth.users.root.password=secret")) {
			store.getBean(KvClient.class).put("config/orders/limit", "3");
			String endpoint = "127.0.0.1:" + store.getBean(KvServer.class).port();
			try (ConfigurableApplicationContext context = CloudApplication.run(KEY, NO_WEB, "spring.config.import=kv:",
					"kv.server.mode=external", "kv.client.endpoints=" + encrypted(endpoint + "," + endpoint),
					"kv.client.username=root", "kv.client.password=" + encrypted("secret\n"),
					"kv.client.connect-timeout=" + encrypted("30s"))) {
				assertThat(context.getBean(CloudApplication.Limit.class).value()).isEqualTo(3);
			}
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "encrypt.key=development",
			"#---\nspring.config.activate.on-profile=test\nencrypt.key=test" })
	void importLeavesTheKeyOfAProfileToTheApplication(String otherKey, @TempDir Path directory) throws IOException {
		Files.writeString(directory.resolve("application.properties"),
				"spring.config.import=optional:kv:\n" + otherKey);
		Files.writeString(directory.resolve("application-prod.properties"), KEY);
		try (ConfigurableApplicationContext context = CloudApplication.run(NO_WEB, "spring.profiles.active=prod",
				"spring.config.additional-location=" + directory.toUri())) {
			String secret = context.getBean(TextEncryptor.class).encrypt("secret");
			assertThat(new EncryptorFactory().create("key").decrypt(secret)).isEqualTo("secret");
		}
	}

	@Test
	void importUsesTheHandlerThatTheApplicationRegisters() {
		BindHandler handler = new BindHandler() {

			@Override
			public Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
					Object result) {
				return result.equals("ENC(abc)") ? "shop/" : result;
			}

		};
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Object.class)
			.addBootstrapRegistryInitializer((registry) -> registry.register(BindHandler.class, (_) -> handler))
			.run("--" + NO_WEB, "--spring.config.import=optional:kv:", "--kv.config.prefix=ENC(abc)")) {
			assertThat(context.getEnvironment().getPropertySources())
				.anyMatch((source) -> source.getName().contains("shop/application"));
		}
	}

	private static String encrypted(String text) {
		return "{cipher}" + new EncryptorFactory().create("key").encrypt(text);
	}

	@ConfigurationProperties("pool")
	record Pool(String name, @DefaultValue("none") String password, int size) {
	}

}
