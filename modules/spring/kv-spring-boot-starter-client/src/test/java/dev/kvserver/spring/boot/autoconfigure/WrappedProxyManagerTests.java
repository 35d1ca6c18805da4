package dev.kvserver.spring.boot.autoconfigure;

import io.github.bucket4j.distributed.proxy.ProxyManager;
import org.junit.jupiter.api.Test;

import dev.kvserver.spring.boot.fixture.InMemoryServer;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;

/** An application whose own manager of buckets is based on that of the starter. */
class WrappedProxyManagerTests {

	@Test
	void wrapperGetsTheDefaultAndIsPreferred() {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
					KvBucket4jAutoConfiguration.class))
			.withUserConfiguration(Tenants.class)
			.run((context) -> assertThat(context.getBean(ProxyManager.class))
				.isSameAs(context.getBean("tenantBuckets")));
	}

	@Configuration(proxyBeanMethods = false)
	static class Tenants {

		@Bean
		ProxyManager<String> tenantBuckets(ProxyManager<String> buckets) {
			return buckets.withMapper((key) -> "tenant/" + key);
		}

	}

}
