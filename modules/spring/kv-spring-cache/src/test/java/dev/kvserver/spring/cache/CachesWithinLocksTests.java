package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.function.Supplier;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.internal.lock.KvLockedBeanPostProcessor;
import dev.kvserver.spring.boot.lock.KvLocked;
import dev.kvserver.spring.cache.FaultyConnection.State;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The holder of a lock does not read what another instance has evicted before. */
class CachesWithinLocksTests {

	private final KvServer server = KvServer.open(KvServerOptions.builder().build());

	private final FaultyConnection connection = new FaultyConnection(this.server.store());

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final KvClient otherClient = KvClient.builder(this.server.store()).build();

	private final KvCacheManager other = new KvCacheManager(this.otherClient, new KvCacheProperties());

	private Cache stock;

	@BeforeEach
	void cacheAValue() {
		KvCacheProperties properties = new KvCacheProperties();
		properties.setMaxStaleness(Duration.ofSeconds(1));
		this.context.registerBean(KvClient.class, () -> KvClient.builder(this.connection).build());
		this.context.registerBean(KvCacheManager.class,
				() -> new KvCacheManager(this.context.getBean(KvClient.class), properties));
		// The locks have a connection of their own, whose watches are never behind.
		this.context.registerBean(KvLocks.class, () -> new KvLocks(this.otherClient));
		this.context.registerBean(KvLockedBeanPostProcessor.class,
				() -> new KvLockedBeanPostProcessor(this.context.getBeanFactory()));
		this.context.register(Application.class, Locked.class);
		this.context.refresh();
		this.stock = this.context.getBean(KvCacheManager.class).getCache("stock");
		await().until(() -> {
			this.stock.get("tea", () -> 1);
			return this.stock.get("tea") != null;
		});
		this.connection.set(State.WATCH_BEHIND);
		this.other.getCache("stock").evict("tea");
	}

	@AfterEach
	void stop() {
		this.context.close();
		this.other.close();
		this.otherClient.close();
		this.server.close();
	}

	private Object read() {
		return requireNonNull(this.stock.get("tea", () -> 2));
	}

	@Test
	void lockedMethodSeesTheEviction() {
		assertThat(this.context.getBean(Locked.class).call(this::read)).isEqualTo(2);
	}

	@Test
	void holderOfTheBeansLockSeesTheEviction() throws InterruptedException {
		try (KvOwnership lock = this.context.getBean(KvLocks.class).acquire("tea")) {
			assertThat(read()).isEqualTo(2);
			assertThat(lock.isHeld()).isTrue();
		}
	}

	@EnableCaching
	@ImportAutoConfiguration(KvCacheAutoConfiguration.class)
	static class Application {

	}

	static class Locked {

		@KvLocked("'tea'")
		Object call(Supplier<Object> work) {
			return work.get();
		}

	}

}
