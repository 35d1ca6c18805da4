package dev.kvserver.spring.boot.autoconfigure.environment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.server.flags.FlagGroup;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvServerAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.logging.DeferredLogs;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Conversion of etcd's settings to properties (etcd-contract section 6). */
@ExtendWith(OutputCaptureExtension.class)
class EtcdEnvironmentTests {

	private static final Pattern ROW = Pattern.compile("^\\| `([a-z-]+)` \\| `([a-z.-]+)` \\|");

	private static StandardEnvironment environment(Map<String, String> variables) {
		return environment(variables, Map.of(EtcdEnvironmentPostProcessor.PROPERTY, "true"));
	}

	private static StandardEnvironment environment(Map<String, String> variables, Map<String, String> application) {
		StandardEnvironment environment = new StandardEnvironment();
		environment.getPropertySources()
			.replace(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, new SystemEnvironmentPropertySource(
					StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, new HashMap<>(variables)));
		environment.getPropertySources().addLast(new MapPropertySource("application", new HashMap<>(application)));
		return environment;
	}

	private static StandardEnvironment processed(StandardEnvironment environment) {
		DeferredLogs logs = new DeferredLogs();
		new EtcdEnvironmentPostProcessor(logs).postProcessEnvironment(environment, new SpringApplication());
		logs.switchOverAll();
		return environment;
	}

	private static StandardEnvironment processed(Map<String, String> variables) {
		return processed(environment(variables));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			ETCD_NAME | m1 | name | m1
			ETCD_DATA_DIR | /d | store.data-dir | /d
			ETCD_LISTEN_CLIENT_URLS | http://a:1 | listen.addresses | http://a:1
			ETCD_LISTEN_PEER_URLS | http://a:2 | cluster.listen-addresses | http://a:2
			ETCD_MAX_REQUEST_BYTES | 1572864 | grpc.max-request-size | 1572864B
			ETCD_MAX_CONCURRENT_STREAMS | 4294967295 | grpc.max-concurrent-streams | 0
			ETCD_MAX_CONCURRENT_STREAMS | 100 | grpc.max-concurrent-streams | 100
			ETCD_QUOTA_BACKEND_BYTES | 0 | store.quota | 2GB
			ETCD_QUOTA_BACKEND_BYTES | 8589934592 | store.quota | 8589934592B
			ETCD_GRPC_KEEPALIVE_INTERVAL | 2h0m0s | grpc.keepalive.interval | PT2H
			ETCD_UNSAFE_NO_FSYNC | true | store.fsync | never
			ETCD_AUTO_COMPACTION_RETENTION | 8 | compaction.retention | 8
			ETCD_AUTO_COMPACTION_RETENTION | 1h30m | compaction.retention | PT1H30M
			ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL | 5s | watch.progress-notify-interval | PT5S
			ETCD_AUTH_TOKEN_TTL | 300 | auth.token-ttl | 300s
			ETCD_ENABLE_PPROF | T | http.pprof | true
			ETCD_BACKEND_BATCH_INTERVAL | 50ms | store.batch-interval | PT0.05S
			ETCD_BACKEND_BATCH_INTERVAL | 0 | store.batch-interval | 100ms
			ETCD_BACKEND_BATCH_LIMIT | 0 | store.batch-limit | 10000
			ETCD_SNAPSHOT_COUNT | 0 | snapshot.count | 10000
			ETCD_MAX_WALS | 0 | snapshot.max-wals | 0
			ETCD_COMPACTION_SLEEP_INTERVAL | 20ms | compaction.sleep-interval | PT0.02S
			ETCD_FEATURE_GATES | LeaseCheckpoint=true,FastLeaseKeepAlive=false | lease.checkpoint | true
			ETCD_FEATURE_GATES | AllAlpha=true,LeaseCheckpointPersist=false | lease.checkpoint | true
			ETCD_FEATURE_GATES | AllAlpha=true,LeaseCheckpointPersist=false | lease.checkpoint-persist | false
			ETCD_EXPERIMENTAL_ENABLE_LEASE_CHECKPOINT | true | lease.checkpoint | true
			ETCD_CORS | * | http.cors | *
			""")
	void variablesBecomeProperties(String variable, String value, String property, String expected) {
		String group = property.startsWith("cluster.") ? "kv." : "kv.server.";
		assertThat(processed(Map.of(variable, value)).getProperty(group + property)).isEqualTo(expected);
	}

	@Test
	void migrationGuideContainsEveryFlag() throws IOException {
		Map<String, String> listed = new TreeMap<>();
		for (String line : Files.readAllLines(Path.of("..", "docs", "migration.md"))) {
			Matcher row = ROW.matcher(line);
			if (row.find()) {
				listed.put(row.group(1), row.group(2));
			}
		}
		Map<String, String> expected = new TreeMap<>();
		FlagProperties.all().forEach((flag, property) -> {
			if (flag.group() != FlagGroup.FILE) {
				expected.put(flag.flagName(), property);
			}
		});
		assertThat(listed).isEqualTo(expected);
	}

	@Test
	void logLevelIsThatOfTheApplication() {
		assertThat(processed(Map.of("ETCD_LOG_LEVEL", "warn")).getProperty("logging.level.root")).isEqualTo("WARN");
	}

	@Test
	void nothingHappensWithoutTheProperty() {
		StandardEnvironment environment = processed(environment(Map.of("ETCD_NAME", "m1"), Map.of()));
		assertThat(environment.getPropertySources().contains(EtcdEnvironmentPostProcessor.SOURCE)).isFalse();
	}

	@Test
	void settingsOverrideFilesButNotTheEnvironment() {
		StandardEnvironment environment = environment(
				Map.of("ETCD_NAME", "etcd", "ETCD_DATA_DIR", "etcd", "KV_SERVER_STORE_DATA_DIR", "own"),
				Map.of(EtcdEnvironmentPostProcessor.PROPERTY, "true", "kv.server.name", "file"));
		processed(environment);
		assertThat(environment.getProperty("kv.server.name")).isEqualTo("etcd");
		assertThat(environment.getProperty("kv.server.store.data-dir")).isEqualTo("own");
	}

	@ParameterizedTest
	@CsvSource({ "ETCD_MAX_TXN_OPS, many", "ETCD_AUTO_TLS, yes", "ETCD_GRPC_KEEPALIVE_TIMEOUT, 20",
			"ETCD_LOG_LEVEL, loud", "ETCD_DISCOVERY_TOKEN, example", "ETCD_FORCE_NEW_CLUSTER, maybe",
			"ETCD_FEATURE_GATES, LeaseCheckpoint", "ETCD_FEATURE_GATES, LeaseCheckpoint=yes",
			"ETCD_FEATURE_GATES, Teleport=true", "ETCD_CONFIG_FILE, /does/not/exist" })
	void invalidValuesAreReportedWithTheirVariable(String variable, String value) {
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> processed(Map.of(variable, value)))
			.satisfies((ex) -> {
				assertThat(ex.getName()).isEqualTo(variable);
				assertThat(ex.getReason()).endsWith(".");
			});
	}

	@Test
	void ignoredSettingsAreLogged(CapturedOutput output) {
		processed(Map.of("ETCD_RAFT_READ_TIMEOUT", "5s", "ETCD_UNHEARD_OF", "1", "ETCD_SNAPSHOT_COUNT", ""));
		assertThat(output).contains("The etcd setting ETCD_RAFT_READ_TIMEOUT has no effect")
			.contains("Unrecognized setting ETCD_UNHEARD_OF")
			.doesNotContain("ETCD_SNAPSHOT_COUNT");
	}

	@Test
	void disabledForceNewClusterIsIgnored(@TempDir Path directory, CapturedOutput output) throws IOException {
		Path file = Files.writeString(directory.resolve("etcd.conf.yml"), "name: m7\nforce-new-cluster: false\n");
		assertThat(processed(Map.of("ETCD_CONFIG_FILE", file.toString())).getProperty("kv.server.name"))
			.isEqualTo("m7");
		processed(Map.of("ETCD_FORCE_NEW_CLUSTER", "F"));
		assertThat(output.toString().toLowerCase(Locale.ROOT)).doesNotContain("force");
	}

	@Test
	void certificatesBecomeABundleOnlyWithHttps(CapturedOutput output) {
		Map<String, String> variables = new HashMap<>(Map.of("ETCD_CERT_FILE", "/c", "ETCD_KEY_FILE", "/k",
				"ETCD_TRUSTED_CA_FILE", "/ca", "ETCD_CLIENT_CERT_AUTH", "true"));
		StandardEnvironment plain = processed(variables);
		assertThat(plain.getProperty("kv.server.tls.bundle")).isNull();
		assertThat(plain.getProperty("kv.server.tls.client-auth")).isNull();
		assertThat(output).contains("ignored: cert-file,key-file,client-cert-auth");
		variables.put("ETCD_LISTEN_CLIENT_URLS", "https://0.0.0.0:2379");
		StandardEnvironment secured = processed(variables);
		assertThat(secured.getProperty("kv.server.tls.bundle")).isEqualTo("etcd");
		assertThat(secured.getProperty("kv.server.tls.client-auth")).isEqualTo("require");
		assertThat(secured.getProperty("spring.ssl.bundle.pem.etcd.keystore.certificate")).isEqualTo("file:/c");
		assertThat(secured.getProperty("spring.ssl.bundle.pem.etcd.keystore.private-key")).isEqualTo("file:/k");
		assertThat(secured.getProperty("spring.ssl.bundle.pem.etcd.truststore.certificate")).isEqualTo("file:/ca");
	}

	@Test
	void membersCanUseTlsWithoutClients(CapturedOutput output) {
		Map<String, String> variables = new HashMap<>(Map.of("ETCD_PEER_CERT_FILE", "/c", "ETCD_PEER_KEY_FILE", "/k",
				"ETCD_PEER_TRUSTED_CA_FILE", "/ca", "ETCD_TLS_MIN_VERSION", "TLS1.3"));
		assertThat(processed(variables).getProperty("kv.cluster.tls.bundle")).isNull();
		assertThat(output).contains("The peer URLs do not use TLS").contains("ignored: peer-cert-file,peer-key-file");
		variables.put("ETCD_INITIAL_CLUSTER", "a=https://a:2380,b=https://b:2380");
		StandardEnvironment secured = processed(variables);
		assertThat(secured.getProperty("kv.server.tls.min-version")).isNull();
		assertThat(secured.getProperty("kv.cluster.tls.min-version")).isEqualTo("TLS1.3");
		assertThat(secured.getProperty("kv.cluster.tls.client-auth")).isEqualTo("require");
		String bundle = secured.getProperty("kv.cluster.tls.bundle");
		assertThat(secured.getProperty("spring.ssl.bundle.pem." + bundle + ".keystore.certificate"))
			.isEqualTo("file:/c");
	}

	@Test
	void trustedCaFileRequiresClientCertificates() {
		Map<String, String> variables = Map.of("ETCD_LISTEN_CLIENT_URLS", "https://0.0.0.0:2379", "ETCD_CERT_FILE",
				"/c", "ETCD_KEY_FILE", "/k", "ETCD_TRUSTED_CA_FILE", "/ca");
		assertThat(processed(variables).getProperty("kv.server.tls.client-auth")).isEqualTo("require");
	}

	@Test
	void theFileReplacesTheVariables(@TempDir Path directory) throws IOException {
		Path file = Files.writeString(directory.resolve("etcd.conf.yml"), """
				name: m7
				quota-backend-bytes: 4294967296
				grpc-keepalive-min-time: 7000000000
				grpc-keepalive-timeout: 9000000000
				listen-client-urls: https://127.0.0.1:0
				client-transport-security:
				  cert-file: /c
				  key-file: /k
				  client-cert-auth: true
				  allowed-hostname: [kv.example.org]
				peer-transport-security:
				  auto-tls: true
				""");
		StandardEnvironment environment = processed(
				Map.of("ETCD_CONFIG_FILE", file.toString(), "ETCD_MAX_TXN_OPS", "5"));
		assertThat(environment.getProperty("kv.server.name")).isEqualTo("m7");
		assertThat(environment.getProperty("kv.server.store.quota")).isEqualTo("4294967296B");
		assertThat(environment.getProperty("kv.server.grpc.keepalive.min-time")).isEqualTo("PT7S");
		assertThat(environment.getProperty("kv.server.grpc.keepalive.timeout")).isEqualTo("PT9S");
		assertThat(environment.getProperty("kv.server.tls.bundle")).isEqualTo("etcd");
		assertThat(environment.getProperty("kv.server.tls.client-auth")).isEqualTo("require");
		assertThat(environment.getProperty("kv.server.tls.allowed-hostnames")).isEqualTo("kv.example.org");
		assertThat(environment.getProperty("kv.server.grpc.max-txn-ops")).isNull();
	}

	@Test
	void applicationStartsWithEtcdsSettings() {
		SpringApplication application = new SpringApplication(Application.class);
		application.setWebApplicationType(WebApplicationType.NONE);
		application.setEnvironment(environment(Map.of("ETCD_NAME", "m9", "ETCD_LISTEN_CLIENT_URLS",
				"http://127.0.0.1:0", "ETCD_QUOTA_BACKEND_BYTES", "1000000")));
		try (ConfigurableApplicationContext context = application.run()) {
			KvServerOptions options = context.getBean(KvServerOptions.class);
			assertThat(options.name()).isEqualTo("m9");
			assertThat(options.store().quotaBytes()).isEqualTo(1_000_000);
		}
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(KvServerAutoConfiguration.class)
	static class Application {

	}

}
