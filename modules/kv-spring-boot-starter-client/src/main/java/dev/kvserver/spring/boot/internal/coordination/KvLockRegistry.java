package dev.kvserver.spring.boot.internal.coordination;

import java.util.concurrent.locks.Lock;

import org.springframework.integration.support.locks.LockRegistry;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.concurrency.KvLocks;

/**
 * Spring Integration's {@link LockRegistry}, based on {@link KvLocks}.
 *
 * @param locks the locks of the client
 */
public record KvLockRegistry(KvLocks locks) implements LockRegistry<Lock> {

	@Override
	public Lock obtain(Object lockKey) {
		return this.locks.lock(Keys.escape(lockKey.toString()));
	}

}
