package dev.kvserver.spring.boot.autoconfigure;

import java.util.List;
import java.util.concurrent.Executor;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.internal.coordination.ShedLockProvider;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import dev.kvserver.spring.boot.properties.KvLockProperties;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.TaskScheduler;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the locks of ShedLock.
 */
@AutoConfiguration(after = KvCoordinationAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnSingleCandidate(KvClient.class)
@EnableConfigurationProperties(KvLockProperties.class)
public final class KvShedLockAutoConfiguration {

	private static final String PROVIDER = "kvShedLockProvider";

	/**
	 * Executors interrupt their jobs when they are destroyed. That has to happen before
	 * the provider is closed, which waits for these jobs to release their locks.
	 */
	@Bean(PROVIDER)
	@ConditionalOnMissingBean(LockProvider.class)
	ShedLockProvider kvShedLockProvider(KvClient client, KvLockProperties properties,
			ConfigurableListableBeanFactory beans) {
		for (Class<?> type : List.of(Executor.class, TaskScheduler.class)) {
			for (String executor : beans.getBeanNamesForType(type, false, false)) {
				beans.registerDependentBean(PROVIDER, executor);
			}
		}
		return new ShedLockProvider(client, properties.getPrefix());
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvShedLockFeature")
	static SharedFeature kvShedLockFeature() {
		return new SharedFeature("ShedLock", (beans) -> beans.has(ShedLockProvider.class)
				&& beans.hasMethodWith("net.javacrumbs.shedlock.spring.annotation.SchedulerLock"));
	}

}
