package com.example.orders;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.Lock;

import com.example.orders.Request.Call;
import com.example.orders.Request.Caller;
import com.example.orders.Request.Read;
import com.example.orders.Request.Way;
import com.example.orders.Shop.Instance;
import dev.kvserver.client.lease.KvOwnership;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs a request in an instance, and notes which reservations were acknowledged. */
final class Execution {

	private final Instance instance;

	private final Request request;

	private final List<String> items;

	private final List<String> acknowledged = new ArrayList<>();

	/** The reservations that depend on the caller's transaction. */
	private final List<String> pending = new ArrayList<>();

	Execution(Instance instance, Request request, List<String> items) {
		this.instance = instance;
		this.request = request;
		this.items = items;
	}

	Request request() {
		return this.request;
	}

	/** An item is listed once for each reservation, even if the request failed later. */
	List<String> acknowledged() {
		return this.acknowledged;
	}

	void run() {
		try {
			Runnable work = this.request.lockedFirst()
					? () -> this.instance.locked().allPlain(this.items, this::runCaller) : this::runCaller;
			if (this.request.view()) {
				this.instance.request(work);
			}
			else {
				work.run();
			}
		}
		catch (Rollback ex) {
			// The request has asked for it.
		}
	}

	private void runCaller() {
		Caller caller = this.request.caller();
		if (caller == Caller.NONE) {
			runCalls();
			return;
		}
		TransactionTemplate transaction = this.instance.transactions();
		if (caller == Caller.SUPPORTS) {
			transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);
		}
		if (caller == Caller.READ_COMMITTED) {
			transaction.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
		}
		transaction.executeWithoutResult((status) -> runCalls());
		this.acknowledged.addAll(this.pending);
	}

	private void runCalls() {
		boolean joins = this.request.caller().hasTransaction();
		List<Call> calls = this.request.calls();
		for (int i = 0; i < calls.size(); i++) {
			Call call = calls.get(i);
			String item = this.items.get(call.item());
			List<String> reserved = (call.way() == Way.COLLECTION) ? this.items.subList(call.item(), this.items.size())
					: List.of(item);
			read(call.before(), item);
			if (call.unsaved()) {
				this.instance.stocks().findById(item).orElseThrow().annotate(UUID.randomUUID().toString());
			}
			boolean fails = this.request.rollback() && !joins && i == calls.size() - 1;
			lock(call, reserved, () -> this.instance.transaction(() -> reserve(call, reserved, fails)));
			((joins && !call.way().suspends()) ? this.pending : this.acknowledged).addAll(reserved);
		}
		read(this.request.after(), this.items.get(calls.get(0).item()));
		if (this.request.rollback()) {
			throw new Rollback();
		}
	}

	private void lock(Call call, List<String> reserved, Runnable work) {
		String item = reserved.get(0);
		String name = "stock/" + item;
		Locked locked = this.instance.locked();
		switch (call.way()) {
			case PLAIN -> locked.plain(item, work);
			case REQUIRED -> locked.required(item, work);
			case REQUIRES_NEW -> locked.requiresNew(item, work);
			case SUPPORTS -> locked.supports(item, work);
			case NOT_SUPPORTED -> locked.notSupported(item, work);
			case MANDATORY -> locked.mandatory(item, work);
			case NEVER -> locked.never(item, work);
			case NESTED -> locked.nested(item, work);
			case COLLECTION -> locked.all(reserved, work);
			case ENTITY -> {
				locked.reserve(item, this.instance.stocks().findById(item).orElseThrow());
				this.instance.bean(Counts.class).evict(item);
			}
			case ACQUIRE -> holding(() -> this.instance.locks().acquire(name), work);
			case ACQUIRE_INSIDE ->
				this.instance.transaction(() -> holding(() -> this.instance.locks().acquire(name), work));
			case WRITE_LOCK -> holding(() -> this.instance.locks().readWriteLock(name).acquireWrite(), work);
			case JAVA_LOCK -> {
				Lock lock = this.instance.locks().lock(name);
				lock.lock();
				try {
					work.run();
				}
				finally {
					lock.unlock();
				}
			}
		}
	}

	static void holding(Acquisition acquisition, Runnable work) {
		try {
			KvOwnership lock = acquisition.acquire();
			try (lock) {
				work.run();
			}
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private void reserve(Call call, List<String> reserved, boolean fails) {
		for (String item : reserved) {
			if (this.request.jdbc()) {
				this.instance.reserveWithJdbc(item);
			}
			else {
				this.instance.reserveWithJpa(item);
			}
			if (call.put()) {
				this.instance.bean(Counts.class).put(item);
			}
			else {
				this.instance.bean(Counts.class).evict(item);
			}
		}
		if (fails) {
			throw new Rollback();
		}
	}

	private Object read(Read read, String item) {
		Stocks stocks = this.instance.stocks();
		boolean lazy = this.request.caller().hasTransaction()
				|| (this.request.view() && this.request.caller() == Caller.NONE);
		return switch (read) {
			case NOTHING -> item;
			case FIND_BY_ID -> stocks.findById(item);
			case EXISTS -> stocks.existsById(item);
			case FINDER -> stocks.findByItem(item);
			case PROXY -> lazy ? stocks.getReferenceById(item) : item;
			case ASSOCIATION -> lazy ? stocks.findByItem(item).shelf().countStocks() : item;
			case LAZY_COLLECTION -> lazy ? stocks.findByItem(item).countTickets() : item;
			case JDBC -> this.instance.jdbc()
				.sql("SELECT COUNT(*) FROM Stock WHERE item = ?")
				.param(item)
				.query(int.class)
				.single();
			case LOCAL_CACHE -> this.instance.bean(Counts.class).local(item);
			case SHARED_CACHE -> this.instance.bean(Counts.class).shared(item);
		};
	}

	interface Acquisition {

		KvOwnership acquire() throws InterruptedException;

	}

	private static final class Rollback extends RuntimeException {

		private static final long serialVersionUID = 1L;

	}

}
