package com.example.parcels;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import org.springframework.cache.annotation.Cacheable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;

/** The work that happens outside of a request's own transaction. */
@Service
public class Depot {

	private static final String SCAN = "update parcel set scans = scans + 1 where id = ?";

	private final JdbcTemplate jdbc;

	private final TransactionTemplate transactions;

	private final CompletableFuture<String> firstInventory = new CompletableFuture<>();

	Depot(JdbcTemplate jdbc, TransactionTemplate transactions) {
		this.jdbc = jdbc;
		this.transactions = transactions;
	}

	@Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
	public void takeInventory() {
		this.transactions.executeWithoutResult((status) -> this.jdbc.update("delete from parcel where scans > 100"));
		this.firstInventory.complete(Thread.currentThread().getName());
	}

	/** Waits for the first inventory, and returns the name of its thread. */
	public String awaitInventory() {
		return this.firstInventory.join();
	}

	@Async
	@Transactional
	public CompletableFuture<String> scanLater(long id) {
		this.jdbc.update(SCAN, id);
		return CompletableFuture.completedFuture(Thread.currentThread().getName());
	}

	@TransactionalEventListener
	@Transactional(propagation = Propagation.REQUIRES_NEW)
	public void scanOnArrival(Arrival arrival) {
		this.jdbc.update(SCAN, arrival.id());
	}

	/** No request calls this method, but its bean has Spring's cache advice. */
	@Cacheable("labels")
	public String label(long id) {
		return "Parcel " + id;
	}

	/** The event of a parcel that has arrived. */
	public record Arrival(long id) {

	}

}
