package dev.kvserver.spring.boot.server.internal.actuator;

import java.util.Map;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvInfoContributorAutoConfiguration;
import org.junit.jupiter.api.Test;

import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

class KvInfoContributorAutoConfigurationTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner().withConfiguration(
			AutoConfigurations.of(KvServerAutoConfiguration.class, KvInfoContributorAutoConfiguration.class));

	@Test
	void versionAndIdsAreIncluded() {
		this.contextRunner.withPropertyValues("kv.server.name=m1").run((context) -> {
			Info.Builder builder = new Info.Builder();
			context.getBean(KvInfoContributor.class).contribute(builder);
			assertThat(builder.build().getDetails()).isEqualTo(Map.of("kv", Map.of("version", "3.7.0", "clusterId",
					"cdf818194e3a8c32", "memberId", "8e9e05c52164694d", "member", "m1")));
		});
	}

	@Test
	void contributorCanBeDisabled() {
		this.contextRunner.withPropertyValues("management.info.kv.enabled=false")
			.run((context) -> assertThat(context).doesNotHaveBean(KvInfoContributor.class));
		this.contextRunner.withPropertyValues("management.info.defaults.enabled=false")
			.run((context) -> assertThat(context).doesNotHaveBean(KvInfoContributor.class));
	}

	@Test
	void contributorNeedsAServer() {
		this.contextRunner.withPropertyValues("kv.server.mode=external")
			.run((context) -> assertThat(context).doesNotHaveBean(KvInfoContributor.class));
	}

	@Test
	void actuatorIsNotNeeded() {
		this.contextRunner.withClassLoader(new FilteredClassLoader(InfoContributor.class))
			.run((context) -> assertThat(context).hasSingleBean(KvServer.class).doesNotHaveBean("kvInfoContributor"));
	}

}
