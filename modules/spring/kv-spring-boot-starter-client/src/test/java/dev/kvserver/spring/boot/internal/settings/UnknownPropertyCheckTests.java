package dev.kvserver.spring.boot.internal.settings;

import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** Detection of unknown properties. */
class UnknownPropertyCheckTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvPropertiesAutoConfiguration.class));

	@ParameterizedTest
	@ValueSource(strings = { "kv.client.requestTimeout", "kv.client.endpoints[1]", "kv.own",
			"kv.registration.metadata[a.b]" })
	void otherSpellingsAndOtherPropertiesAreAccepted(String name) {
		this.runner.withPropertyValues(name + "=x").run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@ValueSource(strings = { "kv.client.user", "kv.client.tls" })
	void unknownPropertyFailsTheStart(String name) {
		this.runner.withPropertyValues(name + "=x")
			.run((context) -> assertThat(context).getFailure()
				.isInstanceOf(UnknownPropertyException.class)
				.hasMessageContaining("no property '" + name + "'"));
	}

}
