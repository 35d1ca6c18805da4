package dev.kvserver.spring.boot.autoconfigure.coordination;

import dev.kvserver.client.KvLocks;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.support.SmartLifecycleRoleController;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the locks and leaders of Spring
 * Integration.
 */
@AutoConfiguration(after = KvCoordinationAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnBean(KvLeadership.class)
public final class KvIntegrationAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean(LockRegistry.class)
	@ConditionalOnSingleCandidate(KvLocks.class)
	KvLockRegistry kvLockRegistry(KvLocks locks) {
		return new KvLockRegistry(locks);
	}

	@Bean
	@ConditionalOnMissingBean
	IntegrationCandidates kvIntegrationCandidates(KvLeadership leadership, ObjectProvider<Candidate> candidates,
			ObjectProvider<SmartLifecycleRoleController> controllers, ApplicationEventPublisher events) {
		return new IntegrationCandidates(leadership, candidates, controllers, new DefaultLeaderEventPublisher(events));
	}

}
