package dev.kvserver.spring.boot.internal.coordination;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.locks.Lock;

import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvIntegrationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvShedLockAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.lock.KvLockRegistry;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.aggregator.AggregatingMessageHandler;
import org.springframework.integration.annotation.InboundChannelAdapter;
import org.springframework.integration.annotation.Poller;
import org.springframework.integration.annotation.Role;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.integration.support.SmartLifecycleRoleController;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Spring Integration's locks and leaders.
 */
class KvIntegrationAutoConfigurationTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, KvIntegrationAutoConfiguration.class,
				KvShedLockAutoConfiguration.class))
		.withPropertyValues("kv.server.mode=standalone");

	@Test
	void locksAreKeysInTheStore() {
		this.runner.run((context) -> {
			assertThat(context).hasSingleBean(LockProvider.class);
			Lock lock = context.getBean(KvLockRegistry.class).obtain("file:/a");
			KvLocks locks = context.getBean(KvLocks.class);
			assertThat(lock.tryLock()).isTrue();
			try {
				assertThat(context.getBean(KvClient.class).getAll("locks/file:%2Fa/")).hasSize(1);
				assertThat(locks.tryAcquire("file:")).isNotNull();
			}
			finally {
				lock.unlock();
			}
		});
	}

	@Test
	@SuppressWarnings("LockNotBeforeTry") // the locks end with the context
	void lockEndsAfterItsTimeToLiveUnlessTheRegistryRenewsAll() {
		this.runner.run((context) -> {
			KvLockRegistry renewing = new KvLockRegistry(context.getBean(KvLocks.class));
			renewing.setRenewalTaskScheduler(new ThreadPoolTaskScheduler());
			renewing.obtain("renewed").lock(Duration.ofNanos(1));
			KvLockRegistry registry = context.getBean(KvLockRegistry.class);
			DistributedLock lock = registry.obtain("a");
			lock.lock(Duration.ofMillis(1));
			KvClient client = context.getBean(KvClient.class);
			await().until(() -> client.getAll("locks/a/").isEmpty());
			assertThatIllegalStateException().isThrownBy(() -> registry.renewLock("a"));
			assertThat(lock.tryLock(Duration.ofMinutes(1), Duration.ofMillis(1))).isTrue();
			await().until(() -> client.getAll("locks/a/").isEmpty());
			assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock);
			renewing.obtain("renewed").unlock();
			client.close();
			assertThatExceptionOfType(CannotAcquireLockException.class).isThrownBy(lock::tryLock);
		});
	}

	@Test
	void aspectsCanProxyTheClassesOfTheAdapters() {
		this.runner.run((context) -> {
			for (String name : List.of("kvLockRegistry", "kvShedLockProvider", "metadataStore")) {
				ProxyFactory proxies = new ProxyFactory(context.getBean(name));
				proxies.setProxyTargetClass(true);
				assertThat(proxies.getProxy()).isInstanceOf(context.getType(name));
			}
		});
	}

	@Test
	void candidateWithoutAnInitiatorJoinsNoElection() {
		this.runner.withBean(DefaultCandidate.class)
			.run((context) -> assertThat(context.getBean(KvLeadership.class).roles()).isEmpty());
	}

	@Test
	void aggregatorLocksItsGroupInTheStore() {
		this.runner.withUserConfiguration(Endpoints.class).run((context) -> {
			KvClient client = context.getBean(KvClient.class);
			QueueChannel output = new QueueChannel();
			AggregatingMessageHandler aggregator = new AggregatingMessageHandler(
					(group) -> group.size() + " messages, " + client.getAll("locks/").size() + " lock");
			aggregator.setLockRegistry(context.getBean(LockRegistry.class));
			aggregator.setOutputChannel(output);
			aggregator.setBeanFactory(context);
			aggregator.afterPropertiesSet();
			for (int i = 1; i <= 2; i++) {
				aggregator.handleMessage(MessageBuilder.withPayload(i)
					.setCorrelationId("a")
					.setSequenceNumber(i)
					.setSequenceSize(2)
					.build());
			}
			assertThat(requireNonNull(output.receive(30_000)).getPayload()).isEqualTo("2 messages, 1 lock");
		});
	}

	@Test
	void initiatorRunsTheEndpointsOfItsRoleOnlyInTheLeader() {
		try (RemoteServer server = new RemoteServer(null)) {
			ApplicationContextRunner instance = this.runner.withUserConfiguration(Endpoints.class, Election.class)
				.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + server.endpoint(),
						"kv.client.request-timeout=30s", "kv.lock.time-to-live=5m");
			instance.run((first) -> {
				SmartLifecycleRoleController ofFirst = first.getBean(SmartLifecycleRoleController.class);
				await().until(() -> ofFirst.allEndpointsRunning("files"));
				instance.run((second) -> {
					SmartLifecycleRoleController ofSecond = second.getBean(SmartLifecycleRoleController.class);
					await().until(() -> second.getBean(KvClient.class).getAll("locks/files/").size() == 2);
					assertThat(ofSecond.noEndpointsRunning("files")).isTrue();
					first.getBean(LockRegistryLeaderInitiator.class).stop();
					await().until(() -> ofFirst.noEndpointsRunning("files") && ofSecond.allEndpointsRunning("files"));
				});
			});
		}
	}

	@Test
	void integrationsAreOptional() {
		this.runner
			.withClassLoader(
					new FilteredClassLoader("org.springframework.integration", "net.javacrumbs", "org.reactivestreams"))
			.run((context) -> assertThat(context).hasSingleBean(KvLocks.class)
				.doesNotHaveBean("kvLockRegistry")
				.doesNotHaveBean("kvShedLockProvider"));
	}

	@Configuration(proxyBeanMethods = false)
	@EnableIntegration
	static class Endpoints {

		@Bean
		@Role("files")
		@InboundChannelAdapter(channel = "nullChannel", autoStartup = "false", poller = @Poller(fixedDelay = "100"))
		MessageSource<String> files() {
			return () -> new GenericMessage<>("file");
		}

	}

	/** The example of the manual. */
	@Configuration(proxyBeanMethods = false)
	static class Election {

		@Bean
		LockRegistryLeaderInitiator filesLeader(LockRegistry<?> locks) {
			return new LockRegistryLeaderInitiator(locks, new DefaultCandidate("file-reader", "files"));
		}

	}

}
