package dev.kvserver.spring.boot.internal.coordination;

import java.util.concurrent.locks.Lock;

import org.springframework.integration.support.locks.LockRegistry;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.concurrency.KvLocks;

/**
 * Spring Integration's {@link LockRegistry}, based on {@link KvLocks}.
 */
public final class KvLockRegistry implements LockRegistry<Lock> {

	private final KvLocks locks;

	public KvLockRegistry(KvLocks locks) {
		this.locks = locks;
	}

	@Override
	public Lock obtain(Object lockKey) {
		return this.locks.lock(Keys.escape(lockKey.toString()));
	}

}
