package dev.kvserver.spring.boot.autoconfigure;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.internal.actuator.KvClientEndpoint;
import dev.kvserver.spring.boot.internal.actuator.KvJobsEndpoint;
import dev.kvserver.spring.boot.internal.actuator.KvJobsEndpointWebExtension;
import dev.kvserver.spring.boot.internal.actuator.SecretSanitizer;
import dev.kvserver.spring.boot.job.KvJobs;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the endpoint {@code kv} without
 * an embedded server, for the endpoint {@code kvjobs}, and for masking secrets in other
 * endpoints.
 */
@AutoConfiguration(after = KvCoordinationAutoConfiguration.class)
@ConditionalOnClass({ Endpoint.class, ConditionalOnAvailableEndpoint.class })
public final class KvClientEndpointAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	SecretSanitizer kvSecretSanitizer(Environment environment) {
		return new SecretSanitizer(environment);
	}

	@Bean
	@ConditionalOnBean(KvLeadership.class)
	@ConditionalOnSingleCandidate(KvLocks.class)
	@ConditionalOnMissingBean(value = KvClientEndpoint.class, name = "kvEndpoint")
	@ConditionalOnAvailableEndpoint
	KvClientEndpoint kvClientEndpoint(BeanFactory beans) {
		return new KvClientEndpoint(beans);
	}

	@Bean
	@ConditionalOnBean(KvJobs.class)
	@ConditionalOnMissingBean
	@ConditionalOnAvailableEndpoint
	KvJobsEndpoint kvJobsEndpoint(KvJobs jobs) {
		return new KvJobsEndpoint(jobs);
	}

	@Bean
	@ConditionalOnBean(KvJobsEndpoint.class)
	@ConditionalOnMissingBean
	@ConditionalOnAvailableEndpoint(exposure = EndpointExposure.WEB)
	KvJobsEndpointWebExtension kvJobsEndpointWebExtension(KvJobsEndpoint endpoint) {
		return new KvJobsEndpointWebExtension(endpoint);
	}

}
