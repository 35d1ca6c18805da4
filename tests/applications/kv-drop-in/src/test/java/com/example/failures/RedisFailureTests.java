package com.example.failures;

import java.util.concurrent.locks.Lock;

import org.junit.jupiter.api.BeforeAll;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/** The control. */
class RedisFailureTests extends ProxiedFailureContract {

	@BeforeAll
	static void startInstances() {
		start(Integer.getInteger("spring.data.redis.port", 6379), (port) -> {
			ConfigurableApplicationContext instance = Kiosk.start("spring.cache.type=redis",
					"spring.data.redis.port=" + port, "spring.data.redis.timeout=10s");
			instance.getBeanFactory()
				.registerSingleton("locks",
						new RedisLockRegistry(instance.getBean(RedisConnectionFactory.class), "locks", 5_000));
			return instance;
		});
	}

	/** This registry waits for the timeout of its command, and then fails. */
	@Override
	boolean tryLockInOutage(Lock lock) throws InterruptedException {
		try {
			return super.tryLockInOutage(lock);
		}
		catch (CannotAcquireLockException ex) {
			return false;
		}
	}

}
