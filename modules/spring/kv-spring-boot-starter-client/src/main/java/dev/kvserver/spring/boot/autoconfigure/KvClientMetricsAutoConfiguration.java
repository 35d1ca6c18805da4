package dev.kvserver.spring.boot.autoconfigure;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.internal.actuator.BudgetMeters;
import dev.kvserver.spring.boot.internal.actuator.ClientMeters;
import dev.kvserver.spring.boot.internal.actuator.CoordinationMeters;
import dev.kvserver.spring.boot.internal.actuator.EncryptionMeters;
import dev.kvserver.spring.boot.internal.actuator.JobMeters;
import dev.kvserver.spring.boot.internal.actuator.ListenerMeters;
import dev.kvserver.spring.boot.internal.actuator.RefusalMeters;
import dev.kvserver.spring.boot.internal.job.JobRegistry;
import dev.kvserver.spring.boot.internal.listener.KvListenerBeanPostProcessor;
import dev.kvserver.spring.boot.internal.lock.KvLockedBeanPostProcessor;
import dev.kvserver.spring.boot.leader.KvLeadership;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the meters of locks, leaders,
 * jobs, listeners and budgets, and {@code grpc.client.*} for calls to external servers.
 * <p>
 * All beans are binders, and none depends on the registry. The registry depends on the
 * application's filters and customizers, and the classes that declare them may need locks
 * or a client.
 */
@AutoConfiguration(afterName = { "org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration",
		"org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration" })
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean(MeterRegistry.class)
public final class KvClientMetricsAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	CoordinationMeters kvCoordinationMeters(ObjectProvider<KvLeadership> leadership, ObjectProvider<KvLocks> locks) {
		return new CoordinationMeters(leadership, locks);
	}

	@Bean
	@ConditionalOnMissingBean
	RefusalMeters kvRefusalMeters(ObjectProvider<KvLockedBeanPostProcessor> locks) {
		return new RefusalMeters(locks);
	}

	@Bean
	@ConditionalOnMissingBean
	JobMeters kvJobMeters(ObjectProvider<JobRegistry> jobs) {
		return new JobMeters(jobs);
	}

	@Bean
	@ConditionalOnMissingBean
	EncryptionMeters kvEncryptionMeters(ObjectProvider<KvClient> clients) {
		return new EncryptionMeters(clients);
	}

	@Bean
	@ConditionalOnMissingBean
	BudgetMeters kvBudgetMeters(ObjectProvider<KvClient> clients) {
		return new BudgetMeters(clients);
	}

	@Bean
	@ConditionalOnMissingBean
	ListenerMeters kvListenerMeters(ObjectProvider<KvListenerBeanPostProcessor> listeners) {
		return new ListenerMeters(listeners);
	}

	@Bean
	@Order(Ordered.HIGHEST_PRECEDENCE)
	@ConditionalOnMissingBean(name = "kvClientMetrics")
	ClientMeters kvClientMetrics() {
		return new ClientMeters();
	}

}
