package dev.kvserver.snippets;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import dev.kvserver.server.tls.TlsVersion;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.settings.UnknownPropertyCheck;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.properties.KvClientProperties;
import dev.kvserver.spring.boot.properties.KvRegistrationProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.env.MockEnvironment;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Values that are written with the habits of a shell, of Kubernetes or of YAML. */
class PropertyMistakesTests {

	private static final String ROOT = "kv.server.auth.users.root.password";

	@ParameterizedTest
	@ValueSource(strings = { "?s3cret", "#{s3cret}", "\"s3cret\"", "'s3cret'", "\"\"", "=s3cret", "-s3cret" })
	void defaultInAnotherSyntaxIsNoPassword(String fallback) {
		String yaml = ROOT + ": ${ROOT_PASSWORD:" + fallback + "}";
		assertThatExceptionOfType(InvalidPropertiesException.class).isThrownBy(() -> server(yaml, Map.of()))
			.withMessageContainingAll(ROOT, "ROOT_PASSWORD")
			.withMessageNotContaining("s3cret");
		assertThat(rootPassword(yaml, Map.of("ROOT_PASSWORD", "?set"))).isEqualTo("?set");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			${DATA_DIR:=data} | Write '${DATA_DIR:data}'
			${DATA_DIR:?missing} | write '${DATA_DIR}'
			${DATA_DIR:"data"} | without quotes
			${DATA_DIR:#{null}} | '${DATA_DIR:}'
			""")
	void refusalOfADefaultShowsTheSpellingOfSpring(String value, String remedy) {
		assertThatExceptionOfType(InvalidPropertiesException.class)
			.isThrownBy(() -> server("kv.server.store.data-dir: " + value, Map.of()))
			.withMessageContaining(remedy);
	}

	@ParameterizedTest
	@ValueSource(strings = { "#{null}", "\"\"" })
	void remedyForAPasswordIsNoEmptyDefault(String fallback) {
		assertThatExceptionOfType(InvalidPropertiesException.class)
			.isThrownBy(() -> server(ROOT + ": ${ROOT_PASSWORD:" + fallback + "}", Map.of()))
			.withMessageContaining("Set ROOT_PASSWORD, and write '${ROOT_PASSWORD}'");
		assertThat(rootPassword(ROOT + ": ${ROOT_PASSWORD}", Map.of("ROOT_PASSWORD", "set"))).isEqualTo("set");
	}

	@ParameterizedTest
	@ValueSource(strings = { "$(ROOT_PASSWORD)", "$ROOT_PASSWORD" })
	@ExtendWith(OutputCaptureExtension.class)
	void variableThatWasNotExpandedIsNoPassword(String value, CapturedOutput output) {
		assertThatExceptionOfType(InvalidPropertiesException.class)
			.isThrownBy(() -> server(ROOT + ": ${SECRET}", Map.of("SECRET", value + "\n")))
			.withMessageContainingAll(ROOT, "'password-hash'")
			.withMessageNotContaining(value);
		check(environment("kv.client.password: " + value, Map.of()));
		assertThat(output).containsOnlyOnce("'kv.client.password' looks like").doesNotContain(value);
	}

	@ParameterizedTest
	@ValueSource(strings = { "$ecret", "$ABC-1", "A$BC", "$1234" })
	void otherPasswordsMayHaveADollarSign(String password) {
		assertThat(rootPassword(ROOT + ": " + password, Map.of())).isEqualTo(password);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			kv.client.namespace | shop${EMPTY:_dev}/ | shop/
			kv.client.namespace | ${EMPTY:shop/} | ``
			kv.client.namespace | ${NOT_SET:-shop}/ | -shop/
			kv.client.namespace | ${NOT_SET}/ | ${NOT_SET}/
			kv.client.namespace | ${QUOTED} | 'shop/'
			kv.lock.prefix | ${COMMENTED} | locks/ # ours
			kv.lock.prefix | locks/ | ``
			kv.server.store.name | 2024.10 | 2024.1
			kv.server.store.data-dir | ${NOT_SET:=data} | =data
			kv.server.store.jdbc.table-prefix | kv${EMPTY:_dev}_ | kv_
			""")
	void refusalOfANameSaysHowToKeepItsText(String name, String value, String stored) {
		Map<String, Object> variables = Map.of("EMPTY", "", "QUOTED", "'shop/'", "COMMENTED", "locks/ # ours");
		MockEnvironment refused = environment(name + ": " + value,
				value.equals("locks/") ? Map.of("KV_LOCK_PREFIX", "") : variables);
		assertThatExceptionOfType(InvalidPropertiesException.class).isThrownBy(() -> text(refused, name))
			.satisfies((refusal) -> {
				String advised = refusal.action().replaceFirst(".*this line of YAML: ", "");
				assertThat(text(environment(advised, variables), name)).isEqualTo(stored);
			});
	}

	/** Binds a property as a part of its group, and returns its text. */
	private static String text(MockEnvironment environment, String name) {
		Binder binder = Binder.get(environment);
		KvBindHandler.bindOrCreate(binder, "kv.server", KvServerProperties.class);
		return KvBindHandler.bind(binder, name, String.class).orElseGet(() -> "");
	}

	@Test
	void wholeNumbersAndBooleansPassWhereTheirTextIsKept() {
		String yaml = """
				app: { tenant: 42, blue: true }
				kv:
				  server.name: 1
				  client.namespace: tenant-${app.tenant}/${app.blue}/
				  registration.metadata: { "[größe]": x, weight: 10, canary: false }
				""";
		Binder binder = Binder.get(environment(yaml, Map.of()));
		assertThat(server(yaml, Map.of()).getName()).isEqualTo("1");
		assertThat(KvBindHandler.bindOrCreate(binder, "kv.client", KvClientProperties.class).getNamespace())
			.isEqualTo("tenant-42/true/");
		assertThat(KvBindHandler.bindOrCreate(binder, "kv.registration", KvRegistrationProperties.class).getMetadata())
			.containsEntry("weight", "10")
			.containsEntry("canary", "false");
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "kv.server.name: 1.10", "kv.server.name: 010", "kv.server.name: NO", "kv.server.name: 1_000",
					"kv.server.store.name: 1", ROOT + ": 1234", "{ pin: 1234, " + ROOT + ": '${pin}' }" })
	void otherNumbersNeedQuotes(String yaml) {
		assertThatExceptionOfType(InvalidPropertiesException.class).isThrownBy(() -> server(yaml, Map.of()))
			.withMessageContaining("in quotes");
	}

	@ParameterizedTest
	@ValueSource(strings = { "\n\n", "\r\n\r\n", "\n \n\t\n" })
	void passwordLosesTheBlankLinesAtTheEndOfItsFile(String end, @TempDir Path tree) throws IOException {
		Files.writeString(tree.resolve("kv.client.password"), " two words " + end);
		MockEnvironment environment = new MockEnvironment();
		environment.getPropertySources()
			.addLast(new ConfigTreePropertySource("tree", tree,
					ConfigTreePropertySource.Option.AUTO_TRIM_TRAILING_NEW_LINE));
		assertThat(KvBindHandler.bindOrCreate(Binder.get(environment), "kv.client", KvClientProperties.class)
			.getPassword()).isEqualTo(" two words ");
	}

	@Test
	void fileOfAConfigTreeWithTheNameOfAVariableInSmallLettersIsRefused(@TempDir Path tree) throws IOException {
		Files.writeString(tree.resolve("kv_server_store_data_dir"), "data");
		MockEnvironment environment = new MockEnvironment();
		environment.getPropertySources().addLast(new ConfigTreePropertySource("tree", tree));
		assertThatExceptionOfType(InvalidPropertiesException.class).isThrownBy(() -> check(environment))
			.withMessageContaining("'kv_server_store_data_dir' in tree has no effect");
		check(environment.withProperty("kv.server.store.data-dir", "${kv_server_store_data_dir}"));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void portVariableCausesAWarningUnlessItIsAServiceLink(CapturedOutput output) {
		check(environment("a: b", Map.of("KV_SERVER_PORT", "tcp://10.0.0.1:2379", "KV_SERVER_SERVICE_PORT", "2379",
				"KV_SERVER_PORT_2379_TCP_PORT", "2379")));
		assertThat(output).doesNotContain("KV_SERVER_");
		check(environment("a: b", Map.of("KV_SERVER_PORT", "12379")));
		assertThat(output).contains("KV_SERVER_PORT does not correspond", "'kv.server.listen.addresses'");
	}

	@ParameterizedTest
	@ValueSource(strings = { "1.3", "'1.3'", "TLSv1.3", "TLS1.3", "tls1_3" })
	void versionOfTlsHasItsUsualSpellings(String version) {
		assertThat(server("kv.server.tls.min-version: " + version, Map.of()).getTls().getMinVersion())
			.isEqualTo(TlsVersion.TLS1_3);
	}

	@ParameterizedTest
	@CsvSource({ "tls.min-version: 1.1, TlsVersion.1.1", "lifecycle.shutdown-grace: 1.5, such as 500ms",
			"store.quota: 1.5, such as 1536KB" })
	void numberOfAnotherTypeIsRefusedLikeItsText(String setting, String message) {
		assertThatThrownBy(() -> server("kv.server." + setting, Map.of())).rootCause().hasMessageContaining(message);
	}

	private static String rootPassword(String yaml, Map<String, Object> variables) {
		return requireNonNull(requireNonNull(server(yaml, variables).getAuth().getUsers().get("root")).getPassword());
	}

	private static KvServerProperties server(String yaml, Map<String, Object> variables) {
		return KvBindHandler.bindOrCreate(Binder.get(environment(yaml, variables)), "kv.server",
				KvServerProperties.class);
	}

	private static void check(MockEnvironment environment) {
		ConfigurationPropertySources.attach(environment);
		new UnknownPropertyCheck(environment).postProcessBeanFactory(new DefaultListableBeanFactory());
	}

	private static MockEnvironment environment(String yaml, Map<String, Object> variables) {
		MockEnvironment environment = new MockEnvironment();
		environment.getPropertySources()
			.addLast(new SystemEnvironmentPropertySource(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
					variables));
		try {
			new YamlPropertySourceLoader().load("file", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
				.forEach(environment.getPropertySources()::addLast);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return environment;
	}

}
