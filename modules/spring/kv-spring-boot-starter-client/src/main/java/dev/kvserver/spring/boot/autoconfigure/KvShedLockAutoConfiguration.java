package dev.kvserver.spring.boot.autoconfigure;

import net.javacrumbs.shedlock.core.LockProvider;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.internal.coordination.ExecutorsFirst;
import dev.kvserver.spring.boot.internal.sharing.ConditionalOnMissingOrWrappingBean;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import dev.kvserver.spring.boot.lock.KvLockProvider;
import dev.kvserver.spring.boot.properties.KvLeaderProperties;
import dev.kvserver.spring.boot.properties.KvLockProperties;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for the locks of ShedLock.
 */
@AutoConfiguration(after = KvCoordinationAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnSingleCandidate(KvClient.class)
@EnableConfigurationProperties({ KvLockProperties.class, KvLeaderProperties.class })
public final class KvShedLockAutoConfiguration {

	@Bean
	@Fallback
	@ConditionalOnMissingOrWrappingBean(LockProvider.class)
	KvLockProvider kvShedLockProvider(KvClient client, KvLockProperties properties, KvLeaderProperties leader,
			Environment environment) {
		return new KvLockProvider(client, properties.getPrefix(),
				KvCoordinationAutoConfiguration.identity(leader, environment));
	}

	/**
	 * Destroys executors before lock providers, since a closing provider waits for the
	 * interrupted jobs to release their locks. This includes the application's own
	 * providers, which may wrap a provider that is closed with the client.
	 */
	@Bean
	@ConditionalOnMissingBean(name = "kvShedLockShutdownOrder")
	SmartInitializingSingleton kvShedLockShutdownOrder(ConfigurableListableBeanFactory beans) {
		return new ExecutorsFirst(beans, LockProvider.class);
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvShedLockFeature")
	static SharedFeature kvShedLockFeature() {
		return new SharedFeature("ShedLock", (beans) -> beans.has(KvLockProvider.class)
				&& beans.hasMethodWith("net.javacrumbs.shedlock.spring.annotation.SchedulerLock"));
	}

}
