package dev.kvserver.spring.session;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.kvserver.api.KvStore;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.test.TestKvExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** An application whose only encrypted values are its sessions. */
class SessionSecretTests {

	@RegisterExtension
	static final TestKvExtension server = TestKvExtension.builder().build();

	@Test
	void instanceWithAnotherSecretIsRefusedAndLocksNobodyOut() {
		instance("right").run((context) -> assertThat(context).hasNotFailed());
		instance("wrong").run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContaining("kv.encryption.discard-fingerprints="));
		instance("right").run((context) -> assertThat(context).hasNotFailed());
	}

	private static WebApplicationContextRunner instance(String secret) {
		return new WebApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class, KvSessionAutoConfiguration.class,
					SessionAutoConfiguration.class))
			.withBean(KvStore.class, () -> server.client().store())
			.withPropertyValues("kv.client.request-timeout=1m", "kv.cluster.secret=" + secret + "0123456789".repeat(3));
	}

}
