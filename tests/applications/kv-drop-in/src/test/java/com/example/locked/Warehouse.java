package com.example.locked;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.lock.KvLocked;
import jakarta.persistence.EntityManager;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.data.repository.Repository;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** An application that reads a row, adds one, and writes it. */
@EnableAutoConfiguration
@EnableCaching
@EnableJpaRepositories(considerNestedRepositories = true)
@EnableMethodSecurity
class Warehouse {

	private final JdbcClient jdbc;

	private final KvLocks locks;

	Warehouse(JdbcClient jdbc, KvLocks locks) {
		this.jdbc = jdbc;
		this.locks = locks;
	}

	@KvLocked(value = "'stock/' + #item", maxWait = "2m")
	@Transactional
	void reserveWithJdbc(String item) {
		increment(item);
	}

	@KvLocked(value = "'stock/' + #item", maxWait = "2m")
	@Transactional
	void reserveWithJpa(String item, EntityManager entities) {
		entities.find(Stock.class, item).reserved++;
	}

	@KvLocked(value = "'stock/' + #item", maxWait = "2m", allowEarlierReads = true)
	@Transactional
	void reserveForCaller(String item) {
		increment(item);
	}

	@Transactional
	void reserveWithTheLockInside(String item) throws InterruptedException {
		KvOwnership lock = this.locks.allowingEarlierReads().acquire("stock/" + item);
		try (lock) {
			increment(item);
		}
	}

	private void increment(String item) {
		int reserved = this.jdbc.sql("SELECT reserved FROM stock WHERE item = ?").param(item).query(int.class).single();
		this.jdbc.sql("UPDATE stock SET reserved = ? WHERE item = ?").params(reserved + 1, item).update();
	}

	@KvLocked(value = "'stock/' + #item", maxWait = "2m", allowEarlierReads = true)
	@Transactional
	void reserveAnd(String item, Runnable more) {
		increment(item);
		more.run();
	}

	@KvLocked("'stock/' + #item")
	@Transactional
	void reserveAndLoseTheLock(String item, boolean interruptible) throws InterruptedException {
		increment(item);
		this.locks.releaseAll();
		if (interruptible) {
			new CountDownLatch(1).await();
		}
	}

	@KvLocked(value = "'stock/' + #item", allowEarlierReads = true)
	@Transactional(propagation = Propagation.REQUIRES_NEW)
	void reserveSeparately(String item) {
		increment(item);
	}

	@KvLocked(value = "'stock/' + #item", maxWait = "0")
	@PreAuthorize("#item != 'secret'")
	@Cacheable(cacheNames = "stock", key = "#item")
	<T> T guarded(String item, Supplier<T> work) {
		return work.get();
	}

	interface Stocks extends Repository<Stock, String> {

		@KvLocked(value = "'stock/' + #item", maxWait = "0")
		Optional<Stock> findByItem(String item);

	}

}
