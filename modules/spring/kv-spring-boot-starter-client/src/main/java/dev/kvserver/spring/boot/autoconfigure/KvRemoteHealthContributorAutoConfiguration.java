package dev.kvserver.spring.boot.autoconfigure;

import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.spring.boot.internal.actuator.KvRemoteHealthIndicator;
import dev.kvserver.spring.boot.internal.secret.SecretCheck;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.CompositeHealthContributorConfiguration;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.context.annotation.Bean;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the health contributor
 * {@code kv} of an application without an embedded server.
 */
@AutoConfiguration(after = KvClientAutoConfiguration.class)
@ConditionalOnClass({ HealthContributor.class, ConditionalOnEnabledHealthIndicator.class })
@ConditionalOnBean(GrpcKvStore.class)
@ConditionalOnEnabledHealthIndicator("kv")
public final class KvRemoteHealthContributorAutoConfiguration
		extends CompositeHealthContributorConfiguration<KvRemoteHealthIndicator, GrpcKvStore> {

	KvRemoteHealthContributorAutoConfiguration(ObjectProvider<SecretCheck> secrets) {
		super((store) -> new KvRemoteHealthIndicator(store::range, secrets));
	}

	@Bean
	@ConditionalOnMissingBean(name = { "kvHealthIndicator", "kvHealthContributor" })
	HealthContributor kvHealthContributor(ConfigurableListableBeanFactory beanFactory) {
		return createContributor(beanFactory, GrpcKvStore.class);
	}

}
