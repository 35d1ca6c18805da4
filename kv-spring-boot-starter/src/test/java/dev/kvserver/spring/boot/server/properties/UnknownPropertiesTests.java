package dev.kvserver.spring.boot.server.properties;

import java.util.Map;
import java.util.TreeSet;

import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.boot.internal.settings.KnownProperties;
import dev.kvserver.spring.boot.internal.settings.UnknownPropertyException;
import dev.kvserver.spring.boot.server.autoconfigure.MetadataJson;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/** Detection of unknown properties, with those of the server. */
@ExtendWith(OutputCaptureExtension.class)
class UnknownPropertiesTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvPropertiesAutoConfiguration.class));

	@Test
	void allPropertiesAreKnown() {
		TreeSet<String> described = new TreeSet<>(MetadataJson.properties().keySet());
		described.removeIf((name) -> !name.startsWith("kv."));
		assertThat(new KnownProperties().names()).extracting(ConfigurationPropertyName::toString)
			.containsExactlyInAnyOrderElementsOf(described);
	}

	@ParameterizedTest
	@ValueSource(strings = { "kv.server.listen.addresses[1]", "kv.server.listen.addresses", "kv.server.store.dataDir",
			"kv.server.store.data_dir", "kv.test.transport", "kv.own", "kvserver.store.data-dri",
			"kv.server.auth.principals[0].user" })
	void otherSpellingsAndOtherPropertiesAreAccepted(String name) {
		this.runner.withPropertyValues(name + "=x").run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@ValueSource(strings = { "kv.server.store.datadri", "kv.server.data-dir", "kv.server.tls",
			"kv.server.auth.principals[0].usr" })
	void unknownPropertyFailsTheStart(String name) {
		this.runner.withPropertyValues(name + "=x")
			.run((context) -> assertThat(context).getFailure()
				.isInstanceOf(UnknownPropertyException.class)
				.hasMessageContaining("no property '" + name + "'"));
	}

	@Test
	void propertyForTheSettingsOfEtcdRefersToTheCommand() {
		this.runner.withPropertyValues("kv.server.etcd-environment=true")
			.run((context) -> assertThat(context).getFailure()
				.isInstanceOf(UnknownPropertyException.class)
				.hasMessageContaining("no property 'kv.server.etcd-environment'")
				.hasMessageContaining("run the command 'etcd'"));
	}

	@Test
	void missingGroupOfTheServerIsReported() {
		this.runner.withPropertyValues("kv.store.data-dir=data")
			.run((context) -> assertThat(context).getFailure()
				.isInstanceOf(UnknownPropertyException.class)
				.hasMessageContaining("no property 'kv.store.data-dir'")
				.hasMessageContaining("'kv.server.store.data-dir'"));
	}

	@Test
	void unknownEnvironmentVariableOnlyCausesAWarning(CapturedOutput output) {
		Map<String, Object> variables = Map.of("KV_SERVER_STORE_DATA_DIR", "x", "KV_SERVER_STORE_DATADIR", "x",
				"KV_SERVER_LISTEN_ADDRESSES_0_", "x", "KV_SERVER_PORT", "tcp://10.0.0.1:2379",
				"KV_SERVER_PORT_2379_TCP_ADDR", "10.0.0.1", "KV_SERVER_SERVICE_HOST", "10.0.0.1", "KV_OTHER", "x",
				"KV_SERVER_STORE_DATA_DRI", "x");
		this.runner
			.withInitializer((context) -> context.getEnvironment()
				.getPropertySources()
				.addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", variables)))
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output.getOut().lines().filter((line) -> line.contains("does not correspond to a property")))
			.singleElement()
			.asString()
			.contains("KV_SERVER_STORE_DATA_DRI", "'kv.server.store.data-dir'");
	}

}
