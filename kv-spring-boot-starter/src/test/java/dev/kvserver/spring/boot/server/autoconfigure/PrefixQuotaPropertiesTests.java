package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.List;
import java.util.Map;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerMetricsAutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The property {@code kv.server.store.prefix-quotas}. */
class PrefixQuotaPropertiesTests {

	private static final String QUOTAS = "kv.server.store.prefix-quotas";

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvPropertiesAutoConfiguration.class, KvServerAutoConfiguration.class,
				KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");

	@Test
	void prefixesKeepEachOfTheirCharacters() {
		this.contextRunner
			.withPropertyValues(QUOTAS + "[tenants/*/]=10MB", QUOTAS + "[tenants/]=1Gi", QUOTAS + ".tenants=2GB",
					QUOTAS + "[/My.App/]=1KB")
			.run((context) -> assertThat(context.getBean(StoreOptions.class).prefixQuotaBytes()).isEqualTo(
					Map.of("tenants/*/", 10L << 20, "tenants/", 1L << 30, "tenants", 2L << 30, "/My.App/", 1L << 10)));
	}

	@ParameterizedTest
	@CsvSource({ "[tenants/*]=1MB, a slash after each star", "[tenants/*/]=10, without a unit",
			".tenants/*/=1MB, in brackets" })
	void mistakeFailsTheStart(String setting, String advice) {
		this.contextRunner.withPropertyValues(QUOTAS + setting)
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining(QUOTAS)
				.hasStackTraceContaining(advice));
	}

	@Test
	void remoteClientIsRefusedAndCountedWhileTheApplicationWrites() {
		this.contextRunner.withPropertyValues(QUOTAS + "[tenants/*/]=1KB")
			.withConfiguration(
					AutoConfigurations.of(KvServerMetricsAutoConfiguration.class, MetricsAutoConfiguration.class))
			.withBean(SimpleMeterRegistry.class)
			.run((context) -> {
				KvServer server = context.getBean(KvServer.class);
				String large = "x".repeat(2_000);
				try (GrpcKvStore store = GrpcKvStore.builder(List.of("http://127.0.0.1:" + server.port())).build();
						KvClient remote = KvClient.builder(store).build();
						KvClient own = KvClient.builder(server.store()).build()) {
					assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> remote.put("tenants/acme/a", large))
						.withMessageContaining("tenants/acme/")
						.satisfies((refusal) -> assertThat(refusal.error()).isEqualTo(EtcdError.PREFIX_FULL))
						.satisfies((refusal) -> assertThat(refusal.isOutcomeUnknown()).isFalse());
					own.put("tenants/acme/a", large);
					own.put("quotas/tenants/acme/", "100MB");
					remote.put("tenants/acme/b", large);
				}
				assertThat(
						context.getBean(MeterRegistry.class).get("kv.store.prefix.refusals").functionCounter().count())
					.isOne();
			});
	}

}
