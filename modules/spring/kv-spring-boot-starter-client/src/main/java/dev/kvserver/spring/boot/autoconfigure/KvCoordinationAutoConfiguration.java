package dev.kvserver.spring.boot.autoconfigure;

import java.time.Duration;
import java.util.List;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvLockListener;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.runtime.ProcessIdentity;
import dev.kvserver.spring.boot.internal.coordination.ExecutorsFirst;
import dev.kvserver.spring.boot.internal.coordination.LockLifecycle;
import dev.kvserver.spring.boot.internal.job.JobProcessorInstaller;
import dev.kvserver.spring.boot.internal.job.JobRegistry;
import dev.kvserver.spring.boot.internal.job.StoredJobs;
import dev.kvserver.spring.boot.internal.leader.KvLeaderOnlyBeanPostProcessor;
import dev.kvserver.spring.boot.internal.leader.LeadershipLifecycle;
import dev.kvserver.spring.boot.internal.lock.KvLockedBeanPostProcessor;
import dev.kvserver.spring.boot.internal.lock.LockName;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import dev.kvserver.spring.boot.job.KvJobs;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.lock.KvLocked;
import dev.kvserver.spring.boot.properties.KvLeaderProperties;
import dev.kvserver.spring.boot.properties.KvLockProperties;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.annotation.RegisterReflection;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for locks, counters and jobs, and
 * for methods annotated with {@link KvLocked} or {@link KvLeaderOnly}.
 */
@AutoConfiguration(after = KvClientAutoConfiguration.class)
@ConditionalOnBean(KvClient.class)
@EnableConfigurationProperties({ KvLockProperties.class, KvLeaderProperties.class })
public final class KvCoordinationAutoConfiguration {

	@Bean
	@ConditionalOnMissingBean
	@ConditionalOnSingleCandidate(KvClient.class)
	KvLocks kvLocks(KvClient client, KvLockProperties properties, ObjectProvider<KvLockListener> listeners,
			KvLeaderProperties leader, Environment environment) {
		checkPositive("kv.lock.time-to-live", properties.getTimeToLive());
		return new KvLocks(client, properties.getPrefix(), properties.getTimeToLive(),
				new LockListeners(listeners.orderedStream().toList()), identity(leader, environment));
	}

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
	@RegisterReflection(classes = LockName.Root.class, memberCategories = MemberCategory.INVOKE_PUBLIC_METHODS)
	static KvLockedBeanPostProcessor kvLockedBeanPostProcessor(ConfigurableListableBeanFactory beans) {
		return new KvLockedBeanPostProcessor(beans);
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvLockedFeature")
	static SharedFeature kvLockedFeature() {
		return new SharedFeature("@KvLocked", (beans) -> beans.hasMethodWith(KvLocked.class.getName()));
	}

	@Bean
	@ConditionalOnMissingBean(name = "kvLeaderOnlyFeature")
	static SharedFeature kvLeaderOnlyFeature() {
		return new SharedFeature("@KvLeaderOnly", (beans) -> beans.hasMethodWith(KvLeaderOnly.class.getName()));
	}

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(name = "kvLockLifecycle")
	@ConditionalOnSingleCandidate(KvLocks.class)
	LockLifecycle kvLockLifecycle(KvLocks locks, ConfigurableApplicationContext context) {
		return new LockLifecycle(context, locks);
	}

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(name = "kvLockShutdownOrder", search = SearchStrategy.CURRENT)
	ExecutorsFirst kvLockShutdownOrder(ConfigurableListableBeanFactory beans) {
		return new ExecutorsFirst(beans, KvLocks.class);
	}

	@Bean
	@ConditionalOnMissingBean
	@ConditionalOnSingleCandidate(KvClient.class)
	KvCounters kvCounters(KvClient client) {
		return new KvCounters(client);
	}

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
	static KvLeaderOnlyBeanPostProcessor kvLeaderOnlyBeanPostProcessor(ConfigurableListableBeanFactory beans,
			Environment environment) {
		return new KvLeaderOnlyBeanPostProcessor(beans, applicationName(environment));
	}

	/**
	 * Creates beans with leader-only methods eagerly. With a lazy bean, this instance
	 * would not join the election until the first call, so that call would be skipped.
	 */
	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(name = "kvLeaderOnlyLazyInitializationExcludeFilter", search = SearchStrategy.CURRENT)
	static LazyInitializationExcludeFilter kvLeaderOnlyLazyInitializationExcludeFilter() {
		return (name, definition, type) -> !KvLeaderOnlyBeanPostProcessor.annotatedMethods(type).isEmpty();
	}

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean
	LeadershipLifecycle kvLeadership(ApplicationContext context, ObjectProvider<KvClient> clients,
			KvLeaderProperties properties, KvLeaderOnlyBeanPostProcessor methods) {
		checkPositive("kv.leader.time-to-live", properties.getTimeToLive());
		LeadershipLifecycle.Settings settings = new LeadershipLifecycle.Settings(properties.getPrefix(),
				properties.getTimeToLive(), identity(properties, context.getEnvironment()),
				properties.getHandOverTimeout());
		return new LeadershipLifecycle(context, clients::getObject, settings, methods);
	}

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
	static JobProcessorInstaller kvJobProcessorInstaller() {
		return new JobProcessorInstaller();
	}

	@Bean
	@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
	@ConditionalOnMissingBean
	static JobRegistry kvJobRegistry(ObjectProvider<LeadershipLifecycle> leadership) {
		return new JobRegistry(leadership);
	}

	@Bean
	@ConditionalOnMissingBean(KvJobs.class)
	StoredJobs kvJobs(ObjectProvider<KvClient> clients, ObjectProvider<LeadershipLifecycle> leadership,
			JobRegistry registry, Environment environment) {
		return new StoredJobs(SingletonSupplier.of(clients::getObject), SingletonSupplier.of(leadership::getObject),
				registry, applicationName(environment));
	}

	/** Calls all listeners of the application. */
	private static final class LockListeners implements KvLockListener {

		private final List<KvLockListener> all;

		LockListeners(List<KvLockListener> all) {
			this.all = all;
		}

		@Override
		public void onAcquired(String name, Duration waited) {
			this.all.forEach((listener) -> listener.onAcquired(name, waited));
		}

		@Override
		public void onLost(String name) {
			this.all.forEach((listener) -> listener.onLost(name));
		}

	}

	static void checkPositive(String property, Duration value) {
		if (value.isNegative() || value.isZero()) {
			throw new InvalidConfigurationPropertyValueException(property, value, "It must be above 0.");
		}
	}

	private static String applicationName(Environment environment) {
		String name = environment.getProperty("spring.application.name", "");
		return name.isEmpty() ? "application" : name;
	}

	static String identity(KvLeaderProperties properties, Environment environment) {
		String identity = properties.getIdentity();
		return (identity != null) ? identity : applicationName(environment) + "@" + ProcessIdentity.NAME;
	}

}
