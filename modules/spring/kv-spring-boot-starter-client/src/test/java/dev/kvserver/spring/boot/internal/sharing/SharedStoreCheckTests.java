package dev.kvserver.spring.boot.internal.sharing;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.Lock;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.spring.boot.autoconfigure.KvBucket4jAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvIntegrationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvServiceAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvShedLockAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvTemplateAutoConfiguration;
import dev.kvserver.spring.boot.data.KvMetadataStore;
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
import org.junit.jupiter.api.extension.ExtendWith;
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
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.metadata.ConcurrentMetadataStore;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Applications whose store is private, on a platform and elsewhere. */
@ExtendWith(OutputCaptureExtension.class)
class SharedStoreCheckTests {

	private static final String PRIVATE = "but its KV store is private";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, KvListenerAutoConfiguration.class,
				KvTemplateAutoConfiguration.class, KvShedLockAutoConfiguration.class, KvBucket4jAutoConfiguration.class,
				KvIntegrationAutoConfiguration.class, KvServiceAutoConfiguration.class))
		.withInitializer((context) -> context.setClassLoader(getClass().getClassLoader()))
		.withPropertyValues("kv.client.request-timeout=1m");

	private final ApplicationContextRunner pod = this.runner
		.withPropertyValues("spring.main.cloud-platform=kubernetes");

	@ParameterizedTest
	@ValueSource(classes = { Job.class, LockedJob.class, RegistryUser.class, Election.class, Limiter.class,
			AsyncLimiter.class })
	void declaredFeatureFailsBeforeTheServerOpens(Class<?> bean) {
		this.pod.withBean(bean)
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining(PRIVATE)
				.hasStackTraceContaining("Error creating bean with name 'kvServer'"));
	}

	@Test
	void adviceNamesTheMissingModuleForClusters() {
		String advice = "A cluster: add 'dev.kvserver:kv-server-raft' and set 'kv.cluster.secret'";
		this.pod.withBean(Job.class).run((context) -> assertThat(context).getFailure().hasStackTraceContaining(advice));
	}

	@Test
	void registrationIsDeclared() {
		assertRejected(this.pod.withPropertyValues("kv.registration.enabled=true"));
	}

	@ParameterizedTest
	@ValueSource(classes = { LocksUser.class, CountersUser.class, LeadershipUser.class, ServicesUser.class,
			MetadataUser.class, SetterUser.class })
	void injectionCountsAsUse(Class<?> bean) {
		assertRejected(this.pod.withBean(bean));
		this.pod.withBean(bean)
			.withPropertyValues("kv.server.mode=standalone")
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void endpointsOnThisHostDoNotShareTheStore() {
		assertRejected(this.pod.withBean(Job.class)
			.withPropertyValues("kv.client.endpoints=localhost:1,http://[::1]:1,127.0.0.1:1"));
	}

	@Test
	void featureIsFoundIfTheDefinitionHidesIt() {
		assertRejected(this.pod.withBean("job", Object.class, Job::new));
	}

	@Test
	void ownClientOfTheEmbeddedServerIsCheckedWithLazyInitialization() {
		assertRejected(this.pod.withBean(Job.class)
			.withUserConfiguration(OwnClient.class)
			.withInitializer((context) -> context
				.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor())));
	}

	@Test
	void childContextIsChecked() {
		this.pod.run((parent) -> assertRejected(this.pod.withParent(parent).withBean(Job.class)));
	}

	@Test
	void serverOnAnotherHostIsShared(CapturedOutput output) {
		this.pod.withBean(LockedJob.class)
			.withPropertyValues("kv.client.endpoints=localhost.invalid:2379")
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output).doesNotContain("The application uses");
	}

	@ParameterizedTest
	@ValueSource(strings = { "locks", "semaphores", "counters", "leader election", "service discovery", "ShedLock",
			"Spring Integration's metadata" })
	void otherFeaturesWarnOnceWhenTheyAreUsed(String feature, CapturedOutput output) {
		this.runner.run((context) -> {
			assertThat(output).doesNotContain(PRIVATE);
			use(feature, context);
			use("counters", context);
			assertThat(output).containsOnlyOnce(PRIVATE).contains("uses " + feature + ", but");
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "locks", "semaphores", "counters", "leader election", "ShedLock" })
	void featureThatIsLookedUpFailsInADeployment(String feature) {
		this.pod.run((context) -> {
			assertThatThrownBy(() -> use(feature, context)).hasMessageContainingAll("uses " + feature + ", but",
					"kv.server.mode=standalone");
			assertThatThrownBy(() -> use("locks", context)).hasMessageContaining(PRIVATE);
		});
		this.pod.withPropertyValues("kv.server.mode=standalone").run((context) -> use(feature, context));
	}

	@Test
	void featureThatIsUsedDuringTheStartFailsIt() {
		assertRejected(this.pod.withBean(Migration.class));
	}

	@ParameterizedTest
	@ValueSource(strings = { "service discovery", "Spring Integration's metadata" })
	void featureThatAFrameworkUsesUnaskedOnlyWarns(String feature, CapturedOutput output) {
		this.pod.run((context) -> use(feature, context));
		assertThat(output).containsOnlyOnce(PRIVATE);
	}

	private static void use(String feature, ApplicationContext context) throws InterruptedException {
		switch (feature) {
			case "locks" -> context.getBean(KvLocks.class).acquire("a").close();
			case "semaphores" -> context.getBean(KvLocks.class).semaphore("a", 2).acquire().close();
			case "counters" -> context.getBean(KvCounters.class).counter("a");
			case "leader election" -> context.getBean(KvLeadership.class).leadership("a");
			case "service discovery" -> context.getBean(KvServices.class).instances("a");
			case "ShedLock" -> context.getBean(LockProvider.class)
				.lock(new LockConfiguration(Instant.now(), "a", Duration.ofHours(1), Duration.ZERO))
				.orElseThrow()
				.unlock();
			default -> context.getBean(KvMetadataStore.class).putIfAbsent("a", "b");
		}
	}

	@Test
	void oneLineIsLoggedWithoutAPlatform(CapturedOutput output) {
		this.runner.withPropertyValues("spring.main.cloud-platform=none", "K_SERVICE=shop")
			.withBean(Job.class)
			.withBean(LockedJob.class)
			.run((context) -> use("locks", context));
		assertThat(output).containsOnlyOnce(PRIVATE).containsPattern("@KvLeaderOnly, ShedLock, but.*mode=standalone");
	}

	@Test
	void applicationInAPackageOfSpringIsSearched() {
		DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
		beans.registerBeanDefinition("leader", new RootBeanDefinition(LockRegistryLeaderInitiator.class));
		assertThat(new DeclaredBeans(beans).injects(LockRegistry.class)).isFalse();
		AutoConfigurationPackages.register(beans, LockRegistryLeaderInitiator.class.getPackageName());
		assertThat(new DeclaredBeans(beans).injects(LockRegistry.class)).isTrue();
	}

	@ParameterizedTest
	@ValueSource(strings = { "spring.context.exit", "spring.context.checkpoint" })
	void trainingRunsStartOnAPlatform(String property) {
		// Spring only reads the property for the first context, and would end the JVM.
		new ApplicationContextRunner().run((first) -> assertThat(first).hasNotFailed());
		this.pod.withBean(Job.class)
			.withSystemProperties(property + "=onRefresh")
			.run((context) -> assertThat(context).hasNotFailed());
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
