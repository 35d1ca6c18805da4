package dev.kvserver.spring.cache;

import java.util.List;

import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.spring.boot.internal.support.LaggingCopies;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Keeps the holder of a lock from reading entries that the previous one has evicted. */
final class CacheCatchUp implements LaggingCopies, SmartInitializingSingleton {

	private final ObjectProvider<KvCacheManager> beans;

	private volatile List<KvCacheManager> managers = List.of();

	CacheCatchUp(ObjectProvider<KvCacheManager> beans) {
		this.beans = beans;
	}

	@Override
	public void afterSingletonsInstantiated() {
		this.managers = this.beans.stream().toList();
	}

	@Override
	public void catchUp(OwnedKey lock) {
		this.managers.forEach((manager) -> manager.catchUp(lock));
	}

}
