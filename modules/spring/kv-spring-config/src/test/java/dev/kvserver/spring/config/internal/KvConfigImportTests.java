package dev.kvserver.spring.config.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.testing.Certificates;
import dev.kvserver.testing.KeyLayoutPage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The configuration that {@code spring.config.import=kv:} reads, and its changes. */
class KvConfigImportTests {

	private static final String ALLOW = "kv.config.allow=a,b,c,d,all,orders,dev,both,mail,servers,level,url,limit,"
			+ "old,new,shared";

	private final RemoteServer server = new RemoteServer(null);

	private final String endpoints = "kv.client.endpoints=" + this.server.endpoint();

	@AfterEach
	void stop() {
		this.server.close();
	}

	private long put(String key, String value) {
		return this.server.server().store().put(key, ByteString.copyFromUtf8(value), Duration.ofSeconds(30));
	}

	private ConfigurableApplicationContext run(String... properties) {
		String[] all = new String[properties.length + 4];
		System.arraycopy(properties, 0, all, 4, properties.length);
		all[0] = "spring.config.import=kv:";
		all[1] = "kv.server.mode=external";
		all[2] = this.endpoints;
		all[3] = ALLOW;
		return ImportingApplication.run(all);
	}

	@Test
	void keysOfTheApplicationAndItsProfilesOverrideSharedOnes() throws IOException {
		put("config/application/all", "shared");
		put("config/application/orders", "shared");
		put("config/application/dev", "shared");
		put("config/application/both", "shared");
		put("config/orders/orders", "orders");
		put("config/orders/both", "orders");
		put("config/application,dev/dev", "shared dev");
		put("config/application,dev/both", "shared dev");
		put("config/orders/dev", "orders");
		put("config/orders,dev/both", "orders dev");
		put("config/orders,prod/all", "prod");
		put("config/ordersandmore/all", "another application");
		try (ConfigurableApplicationContext context = run("spring.profiles.active=dev")) {
			assertThat(context.getEnvironment().getProperty("all")).isEqualTo("shared");
			assertThat(context.getEnvironment().getProperty("orders")).isEqualTo("orders");
			assertThat(context.getEnvironment().getProperty("dev")).isEqualTo("shared dev");
			assertThat(context.getEnvironment().getProperty("both")).isEqualTo("orders dev");
			KeyLayoutPage.assertDescribes("Configuration",
					Stream.of("all", "orders", "dev", "both")
						.map((name) -> originOf(context.getEnvironment(), name).replaceAll("^kv:| at .*", ""))
						.toList());
		}
	}

	@Test
	void importInAFileIsOverriddenByKeysAndFilesOfProfiles(@TempDir Path directory) throws IOException {
		Files.writeString(directory.resolve("application.properties"), "spring.config.import=kv:\na=file");
		Files.writeString(directory.resolve("application-dev.properties"), "b=dev file\nc=dev file");
		Stream.of("a", "b", "c").forEach((name) -> put("config/orders/" + name, "orders"));
		put("config/application,dev/c", "shared dev");
		try (ConfigurableApplicationContext context = ImportingApplication.run(ALLOW, "spring.profiles.active=dev",
				"spring.config.location=file:" + directory + "/", "kv.server.mode=external",
				"kv.client.endpoints=" + this.server.endpoint())) {
			assertThat(context.getEnvironment().resolvePlaceholders("${a}, ${b}, ${c}"))
				.isEqualTo("orders, dev file, shared dev");
		}
	}

	@Test
	void slashesAreConvertedToDotsAndPropertiesHaveAnOrigin() {
		long revision = put("config/orders/mail/smtp/host", "mx");
		put("config/orders/folder/", "");
		try (ConfigurableApplicationContext context = run()) {
			assertThat(context.getEnvironment().getProperty("mail.smtp.host")).isEqualTo("mx");
			assertThat(originOf(context.getEnvironment(), "mail.smtp.host"))
				.isEqualTo("kv:config/orders/mail/smtp/host at revision " + revision);
		}
	}

	private static String originOf(ConfigurableEnvironment environment, String name) {
		PropertySource<?> source = environment.getPropertySources()
			.stream()
			.filter((candidate) -> candidate.getName().startsWith("kv:") && candidate.containsProperty(name))
			.findFirst()
			.orElseThrow();
		return String.valueOf(OriginLookup.getOrigin(source, name));
	}

	@Test
	void documentsAreReadAsSpringBootReadsFiles() {
		put("config/orders/data", """
				servers: [a, b]
				level: low
				---
				spring.config.activate.on-profile: dev & !test
				level: high
				---
				spring.config.activate.on-profile: prod
				level: none
				""");
		try (ConfigurableApplicationContext context = run("kv.config.format=yaml", "spring.profiles.active=dev")) {
			assertThat(context.getEnvironment().getProperty("servers[1]")).isEqualTo("b");
			assertThat(context.getEnvironment().getProperty("level")).isEqualTo("high");
			assertThat(originOf(context.getEnvironment(), "level")).contains("config/orders/data").contains("5:8");
		}
	}

	@Test
	void keysCanBeNamedLikeFiles() {
		put("config/application.properties", "a=shared\nb=shared\nc=shared");
		put("config/orders.yml", "b: yaml\nc: yaml");
		put("config/orders.properties", "c=properties");
		put("config/orders-dev.yaml", "d: dev");
		put("config/orders-prod.yaml", "a: prod");
		try (ConfigurableApplicationContext context = run("kv.config.format=files", "spring.profiles.active=dev")) {
			assertThat(context.getEnvironment().getProperty("a")).isEqualTo("shared");
			assertThat(context.getEnvironment().getProperty("b")).isEqualTo("yaml");
			assertThat(context.getEnvironment().getProperty("c")).isEqualTo("properties");
			assertThat(context.getEnvironment().getProperty("d")).isEqualTo("dev");
		}
	}

	@Test
	void pathIsReadInsteadOfTheApplicationsKeys() {
		put("shared/database/url", "jdbc:a");
		put("config/orders/url", "jdbc:b");
		try (ConfigurableApplicationContext context = run("spring.config.import=kv:shared/database")) {
			assertThat(context.getEnvironment().getProperty("url")).isEqualTo("jdbc:a");
		}
	}

	@Test
	void startSucceedsWithoutKeys() {
		try (ConfigurableApplicationContext context = run()) {
			assertThat(context.isRunning()).isTrue();
		}
	}

	/** This import is resolved before the application's files are read. */
	@Test
	void importOnTheCommandLineUsesTheEndpointsInFiles(@TempDir Path directory) throws IOException {
		put("config/orders/a", "1");
		Path file = Files.writeString(directory.resolve("application.properties"),
				"kv.server.mode=external\n" + this.endpoints);
		try (ConfigurableApplicationContext context = ImportingApplication.run("spring.config.import=kv:", ALLOW,
				"spring.config.location=file:" + file)) {
			assertThat(context.getEnvironment().getProperty("a")).isEqualTo("1");
		}
	}

	@Test
	void importAndEndpointsCanBeEnvironmentVariables() {
		put("config/orders/a", "1");
		String variables = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
		StandardEnvironment environment = new StandardEnvironment();
		environment.getPropertySources()
			.replace(variables,
					new SystemEnvironmentPropertySource(variables,
							Map.of("SPRING_CONFIG_IMPORT", "kv:", "KV_CONFIG_ALLOW", "a", "KV_SERVER_MODE", "external",
									"KV_CLIENT_ENDPOINTS", this.server.endpoint())));
		try (ConfigurableApplicationContext context = ImportingApplication.run(environment)) {
			assertThat(context.getEnvironment().getProperty("a")).isEqualTo("1");
		}
	}

	@Test
	void environmentFollowsChangesWithoutARestart() throws InterruptedException {
		put("config/orders/limit", "1");
		put("config/orders/old", "1");
		try (ConfigurableApplicationContext context = run()) {
			ImportingApplication application = context.getBean(ImportingApplication.class);
			put("config/orders/limit", "2");
			assertThat(application.nextChange()).containsExactly("limit");
			assertThat(context.getEnvironment().getProperty("limit", Integer.class)).isEqualTo(2);
			put("config/application/new", "1");
			assertThat(application.nextChange()).containsExactly("new");
			this.server.server().store().delete("config/orders/old", Duration.ofSeconds(30));
			assertThat(application.nextChange()).containsExactly("old");
			assertThat(context.getEnvironment().containsProperty("old")).isFalse();
		}
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void configurationRemainsIfTheServerLosesItsData(CapturedOutput output) throws InterruptedException {
		// A server has lost its data if it has fewer revisions than before.
		for (int i = 0; i < 10; i++) {
			put("config/orders/limit", "1");
		}
		try (ConfigurableApplicationContext context = run()) {
			int port = this.server.server().port();
			this.server.close();
			try (RemoteServer empty = new RemoteServer(null, port)) {
				await().until(() -> output.getOut().contains("has lost its data"));
				assertThat(context.getEnvironment().getProperty("limit")).isEqualTo("1");
				empty.server().store().put("config/orders/limit", ByteString.copyFromUtf8("2"), Duration.ofSeconds(30));
				assertThat(context.getBean(ImportingApplication.class).nextChange()).containsExactly("limit");
			}
		}
	}

	/**
	 * The new server has more revisions than the lost one, and its only change of the
	 * configuration is below the revision from which the application watches.
	 */
	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	@ExtendWith(OutputCaptureExtension.class)
	void lostDataIsDetectedEvenIfTheRevisionIsReachedAgain(boolean configured, CapturedOutput output)
			throws InterruptedException {
		put("other", "");
		put("config/orders/limit", "1");
		try (ConfigurableApplicationContext context = run()) {
			ImportingApplication application = context.getBean(ImportingApplication.class);
			int port = this.server.server().port();
			this.server.close();
			try (KvServer next = KvServer.open(KvServerOptions.builder()
				.port(PortOptions.builder()
					.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)))
					.build())
				.build())) {
				if (configured) {
					next.store().put("config/orders/limit", ByteString.copyFromUtf8("2"), Duration.ofSeconds(30));
				}
				for (int i = 0; i < 10; i++) {
					next.store().put("other", ByteString.EMPTY, Duration.ofSeconds(30));
				}
				next.listen();
				if (configured) {
					assertThat(application.nextChange()).containsExactly("limit");
					assertThat(context.getEnvironment().getProperty("limit")).isEqualTo("2");
				}
				else {
					await().until(() -> output.getOut().contains("has lost its data, including"));
					next.store()
						.compact(CompactionRequest.newBuilder().setRevision(next.status().revision()).build())
						.join();
					assertThat(context.getBean(ImportedConfig.class).reload()).isEmpty();
					assertThat(context.getEnvironment().getProperty("limit")).isEqualTo("1");
				}
			}
		}
	}

	@Test
	void invalidDocumentIsIgnored() throws InterruptedException {
		put("config/orders/data", "limit: 1");
		try (ConfigurableApplicationContext context = run("kv.config.format=yaml")) {
			ImportingApplication application = context.getBean(ImportingApplication.class);
			put("config/orders/data", "limit: [");
			await().until(() -> !context.getBean(KvConfigWatch.class).refusals().isEmpty());
			put("config/application/data", "shared: 1");
			assertThat(application.nextChange()).containsExactly("shared");
			assertThat(context.getEnvironment().getProperty("limit")).isEqualTo("1");
			put("config/orders/data", "limit: 3");
			assertThat(application.nextChange()).containsExactly("limit");
			assertThat(context.getEnvironment().getProperty("limit")).isEqualTo("3");
		}
	}

	@Test
	void sslBundleOfThePropertiesIsUsed() {
		Certificates certificates = new Certificates();
		try (RemoteServer secure = new RemoteServer(RemoteServer.tls(() -> certificates))) {
			secure.server().store().put("config/orders/a", ByteString.copyFromUtf8("1"), Duration.ofSeconds(30));
			try (ConfigurableApplicationContext context = ImportingApplication.run("spring.config.import=kv:", ALLOW,
					"kv.server.mode=external", "kv.client.endpoints=" + secure.endpoint(), "kv.client.tls.bundle=kv",
					"spring.ssl.bundle.pem.kv.truststore.certificate=" + certificates.authorityPem())) {
				assertThat(context.getEnvironment().getProperty("a")).isEqualTo("1");
			}
		}
	}

}
