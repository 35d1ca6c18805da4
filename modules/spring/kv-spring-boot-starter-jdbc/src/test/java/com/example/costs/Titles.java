package com.example.costs;

import java.util.function.Supplier;

import dev.kvserver.spring.boot.lock.KvLocked;

import org.springframework.cache.annotation.Cacheable;
import org.springframework.stereotype.Component;

/** Cached methods, whose callers say what a load would return. */
@Component
class Titles {

	@Cacheable(cacheNames = "titles", key = "#id")
	public String local(String id, String stored) {
		return stored;
	}

	@Cacheable(cacheNames = "shared", key = "#id")
	public String shared(String id, String stored) {
		return stored;
	}

	@KvLocked("'titles'")
	public String locked(Supplier<String> work) {
		return work.get();
	}

}
