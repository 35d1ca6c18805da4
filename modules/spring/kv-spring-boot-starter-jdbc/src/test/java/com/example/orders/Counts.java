package com.example.orders;

import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;

/** Caches the number of reservations, in a local and in a shared cache. */
@CacheConfig(cacheNames = { "local", "shared" })
class Counts {

	private final Stocks stocks;

	Counts(Stocks stocks) {
		this.stocks = stocks;
	}

	@Cacheable("local")
	int local(String item) {
		return this.stocks.reserved(item);
	}

	@Cacheable("shared")
	int shared(String item) {
		return this.stocks.reserved(item);
	}

	@CachePut
	int put(String item) {
		return this.stocks.reserved(item);
	}

	@CacheEvict
	void evict(String item) {
	}

}
