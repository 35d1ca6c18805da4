package dev.kvserver.spring.boot.server.autoconfigure.actuator;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvRemoteHealthContributorAutoConfiguration;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.boot.internal.actuator.KvRemoteHealthIndicator;
import dev.kvserver.spring.boot.internal.secret.SecretCheck;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.actuator.KvServerHealthIndicator;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.CompositeHealthContributorConfiguration;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.context.annotation.Bean;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the health contributor
 * {@code kv}, and for {@code kvClient} if the client uses external servers.
 */
@AutoConfiguration(after = { KvServerAutoConfiguration.class, KvClientAutoConfiguration.class },
		before = KvRemoteHealthContributorAutoConfiguration.class)
@ConditionalOnClass({ HealthContributor.class, ConditionalOnEnabledHealthIndicator.class })
@ConditionalOnBean(KvServer.class)
@ConditionalOnEnabledHealthIndicator("kv")
public final class KvServerHealthContributorAutoConfiguration
		extends CompositeHealthContributorConfiguration<KvServerHealthIndicator, KvServer> {

	KvServerHealthContributorAutoConfiguration(ObjectProvider<SecretCheck> secrets) {
		super((server) -> new KvServerHealthIndicator(server, secrets));
	}

	@Bean
	@ConditionalOnMissingBean(name = { "kvHealthIndicator", "kvHealthContributor" })
	HealthContributor kvHealthContributor(ConfigurableListableBeanFactory beanFactory) {
		return createContributor(beanFactory, KvServer.class);
	}

	/**
	 * Returns {@code null} if no endpoints are configured, since the client then uses the
	 * embedded server.
	 */
	@Bean
	@ConditionalOnBean(KvConnectionDetails.class)
	@ConditionalOnSingleCandidate(KvClient.class)
	@ConditionalOnMissingBean(name = { "kvClientHealthIndicator", "kvClientHealthContributor" })
	@Nullable HealthContributor kvClientHealthContributor(KvClient client, KvConnectionDetails details,
			ObjectProvider<SecretCheck> secrets) {
		return details.getEndpoints().isEmpty() ? null
				: new KvRemoteHealthIndicator(ClientInternals.of(client).reader().background()::rangeAsync, secrets);
	}

}
