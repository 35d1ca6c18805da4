package dev.kvserver.spring.boot.autoconfigure.endpoint;

import java.util.List;

import dev.kvserver.client.KvLocks;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.config.KvConfigRefusal;
import dev.kvserver.spring.boot.autoconfigure.config.KvConfigWatch;
import dev.kvserver.spring.boot.autoconfigure.coordination.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.interceptor.InterceptorChain;
import dev.kvserver.spring.boot.autoconfigure.service.ApplicationRegistration;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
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
 * {@link EnableAutoConfiguration Auto-configuration} for the endpoints {@code kv} and
 * {@code kvsnapshot}.
 */
@AutoConfiguration(after = { KvServerAutoConfiguration.class, KvCoordinationAutoConfiguration.class })
@ConditionalOnClass({ Endpoint.class, ConditionalOnAvailableEndpoint.class })
public final class KvServerEndpointAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	SecretSanitizer kvSecretSanitizer(Environment environment) {
		return new SecretSanitizer(environment);
	}

	@Bean
	@ConditionalOnBean(KvServer.class)
	@ConditionalOnMissingBean
	@ConditionalOnAvailableEndpoint
	KvServerEndpoint kvEndpoint(KvServer server, ObjectProvider<KvLeadership> leadership, ObjectProvider<KvLocks> locks,
			ObjectProvider<ApplicationRegistration> registration, ObjectProvider<KvConfigWatch> config,
			ObjectProvider<InterceptorChain> chain) {
		return new KvServerEndpoint(server, () -> {
			KvLeadership leads = leadership.getIfAvailable();
			KvLocks holds = locks.getIfUnique();
			return (leads != null && holds != null) ? CoordinationReport.of(leads, holds, registration.getIfAvailable())
					: null;
		}, () -> refusals(config), () -> chain.stream().flatMap((each) -> each.names().stream()).toList());
	}

	@Bean
	@ConditionalOnBean(KvLeadership.class)
	@ConditionalOnSingleCandidate(KvLocks.class)
	@ConditionalOnMissingBean({ KvServer.class, KvClientEndpoint.class })
	@ConditionalOnAvailableEndpoint
	KvClientEndpoint kvClientEndpoint(KvLeadership leadership, KvLocks locks,
			ObjectProvider<ApplicationRegistration> registration, ObjectProvider<KvConfigWatch> config) {
		return new KvClientEndpoint(() -> CoordinationReport.of(leadership, locks, registration.getIfAvailable()),
				() -> refusals(config));
	}

	private static List<KvConfigRefusal> refusals(ObjectProvider<KvConfigWatch> config) {
		KvConfigWatch watch = config.getIfAvailable();
		return (watch != null) ? watch.refusals() : List.of();
	}

	@Bean
	@ConditionalOnBean(KvServer.class)
	@ConditionalOnMissingBean
	@ConditionalOnAvailableEndpoint
	KvSnapshotWebEndpoint kvSnapshotWebEndpoint(KvServer server) {
		return new KvSnapshotWebEndpoint(server);
	}

}
