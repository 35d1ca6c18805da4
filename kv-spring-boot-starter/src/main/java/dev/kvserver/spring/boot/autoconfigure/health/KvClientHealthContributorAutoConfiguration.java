package dev.kvserver.spring.boot.autoconfigure.health;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.client.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.client.KvConnectionDetails;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.context.annotation.Bean;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the health contributor
 * {@code kvClient} of an application that has an embedded server and a client of external
 * servers.
 */
@AutoConfiguration(after = KvClientAutoConfiguration.class)
@ConditionalOnClass({ HealthContributor.class, ConditionalOnEnabledHealthIndicator.class })
@ConditionalOnBean({ KvServer.class, KvConnectionDetails.class })
@ConditionalOnSingleCandidate(KvClient.class)
@ConditionalOnEnabledHealthIndicator("kv")
public final class KvClientHealthContributorAutoConfiguration {

	/** There is no contributor without endpoints: the client uses the embedded server. */
	@Bean
	@ConditionalOnMissingBean(name = { "kvClientHealthIndicator", "kvClientHealthContributor" })
	@Nullable HealthContributor kvClientHealthContributor(KvClient client, KvConnectionDetails details) {
		return details.getEndpoints().isEmpty() ? null : new KvRemoteHealthIndicator(client.background().store());
	}

}
