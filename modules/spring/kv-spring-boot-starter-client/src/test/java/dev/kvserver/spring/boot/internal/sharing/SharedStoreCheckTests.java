package dev.kvserver.spring.boot.internal.sharing;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.Lock;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.autoconfigure.KvBucket4jAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvIntegrationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvShedLockAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvTemplateAutoConfiguration;
import dev.kvserver.spring.boot.data.KvMetadataStore;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadership;
import io.github.bucket4j.distributed.proxy.AsyncProxyManager;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.metadata.ConcurrentMetadataStore;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Applications whose store is private. */
class SharedStoreCheckTests {

	private static final String PRIVATE = "but its KV store is private";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, KvListenerAutoConfiguration.class,
				KvTemplateAutoConfiguration.class, KvShedLockAutoConfiguration.class, KvBucket4jAutoConfiguration.class,
				KvIntegrationAutoConfiguration.class, KvServiceAutoConfiguration.class))
		.withInitializer((context) -> context.setClassLoader(getClass().getClassLoader()))
		.withPropertyValues("kv.client.request-timeout=1m", "kv.server.mode=embedded");

	@ParameterizedTest
	@ValueSource(classes = { Job.class, LockedJob.class, RegistryUser.class, Election.class, Limiter.class,
			AsyncLimiter.class })
	void declaredFeatureFailsBeforeTheServerOpens(Class<?> bean) {
		this.runner.withBean(bean)
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining(PRIVATE)
				.hasStackTraceContaining("Error creating bean with name 'kvServer'"));
	}

	@Test
	void adviceNamesTheMissingModuleForClusters() {
		String advice = "A cluster: add 'dev.kvserver:kv-server-raft' and set 'kv.cluster.secret'";
		this.runner.withBean(Job.class)
			.run((context) -> assertThat(context).getFailure().hasStackTraceContaining(advice));
	}

	@Test
	void registrationIsDeclared() {
		assertRejected(this.runner.withPropertyValues("kv.registration.enabled=true"));
	}

	@ParameterizedTest
	@ValueSource(classes = { LocksUser.class, CountersUser.class, LeadershipUser.class, ServicesUser.class,
			MetadataUser.class, SetterUser.class, Bookings.class })
	void injectionCountsAsUse(Class<?> bean) {
		assertRejected(this.runner.withBean(bean));
		this.runner.withBean(bean)
			.withPropertyValues("kv.server.mode=standalone")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void endpointsOnThisHostDoNotShareTheStore() {
		assertRejected(this.runner.withBean(Job.class)
			.withPropertyValues("kv.client.endpoints=localhost:1,http://[::1]:1,127.0.0.1:1"));
	}

	@Test
	void featureIsFoundIfTheDefinitionHidesIt() {
		assertRejected(this.runner.withBean("job", Object.class, Job::new));
	}

	@Test
	void ownClientOfTheEmbeddedServerIsCheckedWithLazyInitialization() {
		assertRejected(this.runner.withBean(Job.class)
			.withUserConfiguration(OwnClient.class)
			.withInitializer((context) -> context
				.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor())));
	}

	@Test
	void childContextIsChecked() {
		this.runner.run((parent) -> assertRejected(this.runner.withParent(parent).withBean(Job.class)));
	}

	@Test
	void serverOnAnotherHostIsShared() {
		this.runner.withBean(LockedJob.class)
			.withPropertyValues("kv.client.endpoints=localhost.invalid:2379")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void plainKeysAndDiscoveryNeedNoDeclaration() {
		this.runner.withBean(Reader.class).run((context) -> {
			KvClient client = context.getBean(Reader.class).client();
			client.put("a", "1");
			assertThat(client.get("a")).isNotNull();
			assertThat(context.getBean(KvServices.class).instances("a")).isEmpty();
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "locks", "semaphores", "counters", "leader election", "ShedLock", "typed values",
			"Spring Integration's metadata" })
	void featureThatIsLookedUpFailsWhenItIsUsed(String feature) {
		this.runner.run((context) -> {
			assertThatThrownBy(() -> use(feature, context)).hasMessageContainingAll("uses " + feature + ", but",
					"kv.server.mode=standalone");
			assertThatThrownBy(() -> use("locks", context)).hasMessageContaining(PRIVATE);
		});
		this.runner.withPropertyValues("kv.server.mode=standalone").run((context) -> use(feature, context));
	}

	@Test
	void featureThatIsUsedDuringTheStartFailsIt() {
		assertRejected(this.runner.withBean(Migration.class));
	}

	private static void use(String feature, ApplicationContext context) throws InterruptedException {
		switch (feature) {
			case "locks" -> context.getBean(KvLocks.class).acquire("a").close();
			case "semaphores" -> context.getBean(KvLocks.class).semaphore("a", 2).acquire().close();
			case "counters" -> context.getBean(KvCounters.class).counter("a");
			case "leader election" -> context.getBean(KvLeadership.class).leadership("a");
			case "typed values" -> KvValues.of(context.getBean(KvClient.class), "a/", KvCodec.text()).put("a", "b");
			case "ShedLock" -> context.getBean(LockProvider.class)
				.lock(new LockConfiguration(Instant.now(), "a", Duration.ofHours(1), Duration.ZERO))
				.orElseThrow()
				.unlock();
			default -> context.getBean(KvMetadataStore.class).putIfAbsent("a", "b");
		}
	}

	@Test
	void applicationInAPackageOfSpringIsSearched() {
		DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
		beans.registerBeanDefinition("leader", new RootBeanDefinition(LockRegistryLeaderInitiator.class));
		assertThat(new DeclaredBeans(beans).injects(LockRegistry.class)).isFalse();
		AutoConfigurationPackages.register(beans, LockRegistryLeaderInitiator.class.getPackageName());
		assertThat(new DeclaredBeans(beans).injects(LockRegistry.class)).isTrue();
	}

	@Test
	void trainingRunIsExemptButACheckpointIsNot() {
		// Spring only reads the property for the first context, and would end the JVM.
		new ApplicationContextRunner().run((first) -> assertThat(first).hasNotFailed());
		this.runner.withBean(Job.class)
			.withSystemProperties("spring.context.exit=onRefresh")
			.run((context) -> assertThat(context).hasNotFailed());
		assertRejected(this.runner.withBean(Job.class).withSystemProperties("spring.context.checkpoint=onRefresh"));
	}

	private static void assertRejected(ApplicationContextRunner application) {
		application.run((context) -> assertThat(context).getFailure().hasStackTraceContaining(PRIVATE));
	}

	static class Job {

		@KvLeaderOnly
		void run() {
		}

	}

	static class LockedJob {

		@SchedulerLock(name = "job")
		void run() {
		}

	}

	record RegistryUser(LockRegistry<?> locks) {

	}

	record Bookings(KvTemplate kv) {
	}

	record Reader(KvClient client) {
	}

	record LocksUser(KvLocks locks) {
	}

	record CountersUser(ObjectProvider<KvCounters> counters) {
	}

	static class LeadershipUser {

		@Autowired
		@Nullable KvLeadership leadership;

	}

	static class SetterUser {

		@Nullable Lock lock;

		@Autowired
		void setLocks(KvLocks locks) {
			this.lock = locks.lock("a");
		}

	}

	record Migration(KvClient client) implements InitializingBean {

		@Override
		public void afterPropertiesSet() {
			new KvCounters(this.client).counter("a");
		}

	}

	record ServicesUser(KvServices services) {
	}

	record MetadataUser(ConcurrentMetadataStore store) {
	}

	static class OwnClient {

		@Bean
		KvClient client(KvStore store) {
			return KvClient.builder(store).build();
		}

	}

	record Limiter(ProxyManager<String> buckets) {
	}

	record AsyncLimiter(AsyncProxyManager<String> buckets) {
	}

	static class Election {

		@Bean
		LockRegistryLeaderInitiator initiator(LockRegistry<?> locks) {
			return new LockRegistryLeaderInitiator(locks);
		}

	}

}
