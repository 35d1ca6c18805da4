package dev.kvserver.spring.boot.autoconfigure;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntSupplier;

import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.fixture.InMemoryServer;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;

/** An application whose own provider for ShedLock is based on that of the starter. */
class WrappedLockProviderTests {

	@Test
	void wrapperGetsTheConfiguredProviderAndIsPreferred() {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
					KvShedLockAutoConfiguration.class))
			.withUserConfiguration(KeptAlive.class)
			.withBean(Job.class)
			.withPropertyValues("kv.lock.prefix=shop/")
			.run((context) -> {
				assertThat(context.getBean(LockProvider.class)).isInstanceOf(KeepAliveLockProvider.class);
				KvClient client = context.getBean(KvClient.class);
				assertThat(context.getBean(Job.class).run(() -> client.getAll("shop/job/").size())).isOne();
			});
	}

	@Configuration(proxyBeanMethods = false)
	@EnableSchedulerLock(defaultLockAtMostFor = "1m")
	static class KeptAlive {

		@Bean
		ScheduledExecutorService renewals() {
			return Executors.newSingleThreadScheduledExecutor();
		}

		@Bean
		LockProvider lockProvider(ExtensibleLockProvider locks, ScheduledExecutorService renewals) {
			return new KeepAliveLockProvider(locks, renewals);
		}

	}

	static class Job {

		@SchedulerLock(name = "job")
		public Integer run(IntSupplier work) {
			return work.getAsInt();
		}

	}

}
