package dev.kvserver.spring.cache;

import java.io.Serial;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import dev.kvserver.spring.cache.CacheProgram.Action;
import dev.kvserver.spring.cache.CacheProgram.Step;
import dev.kvserver.spring.cache.CachePromises.Place;
import dev.kvserver.spring.cache.CachePromises.Transaction;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * One run of a program, on these caches or on Caffeine. Only one thread runs at a time,
 * and no step depends on a hit, so both runs make the same reads. A step that would wait
 * for a row's lock, or that the database would refuse, is left out.
 */
final class ProgramRun {

	private final CacheProgram program;

	private final List<CachedTable> instances;

	private final ProgramRows rows;

	private final boolean shared;

	private final CachePromises promises;

	private final List<Read> reads = new ArrayList<>();

	/** The time of each thread's last miss in {@code get}, which a put may follow. */
	private final Map<Long, Long> misses = new HashMap<>();

	ProgramRun(CacheProgram program, List<CachedTable> instances, ProgramRows rows, boolean shared) {
		this.program = program;
		this.instances = instances;
		this.rows = rows;
		this.shared = shared;
		this.promises = new CachePromises(shared, program.mutable());
	}

	/** Runs the program, and then reads all keys in all instances. */
	List<Read> run() {
		this.rows.reset();
		onThread(0, (place) -> {
			this.instances.get(0).cache().clear();
			this.instances.get(1).catchUp();
			run(place, this.program.steps());
		});
		for (int instance = 0; instance < this.instances.size(); instance++) {
			onThread(instance, (place) -> IntStream.range(0, CacheProgram.KEYS)
				.forEach((key) -> read(place, Action.CACHEABLE, key)));
		}
		return this.reads;
	}

	private void onThread(int instance, Consumer<Place> action) {
		this.instances.get(instance).catchUp();
		Place place = new Place(this.promises.now(), instance, 0, null, null);
		CompletableFuture.runAsync(() -> action.accept(place), (task) -> new Thread(task).start()).join();
	}

	private void run(Place place, List<Step> steps) {
		for (Step step : steps) {
			try {
				run(place, step.action(), step.key(), (inner) -> run(inner, step.body()));
			}
			catch (CannotWrite ex) {
				// The method has failed, so Spring has not changed the cache.
			}
			table(place).awaitOwnChanges();
		}
	}

	private void run(Place place, Action action, int key, Consumer<Place> body) {
		Transaction transaction = place.transaction();
		switch (action) {
			case CACHEABLE, CACHEABLE_SYNC, CACHEABLE_UNLESS, CACHEABLE_FUTURE, GET, GET_OR_LOAD, RETRIEVE,
					PUT_IF_ABSENT ->
				read(place, action, key);
			case PUT, PUT_NULL, REFRESH, CACHE_PUT, CACHE_PUT_REFRESH, CACHE_PUT_FUTURE, CACHE_PUT_AFTER_CLEAR,
					CACHE_PUT_AROUND_TRANSACTION ->
				put(place, action, key, body);
			case EVICT, EVICT_IF_PRESENT, CACHE_EVICT, CACHE_EVICT_BEFORE, CACHE_EVICT_ALL, CLEAR, INVALIDATE ->
				evict(place, action, key, body);
			case PUT_AFTER_COMMIT -> putAfterCommit(place, key);
			case FALSE_CONDITIONS -> table(place).methods().changeNothing(key);
			case REQUIRED, REQUIRES_NEW, NESTED, READ_ONLY, REPEATABLE_READ -> inTransaction(place, action, body);
			case NOT_SUPPORTED -> {
				if (transaction != null) {
					template(place, TransactionDefinition.PROPAGATION_NOT_SUPPORTED)
						.executeWithoutResult((status) -> body.accept(place.within(null)));
				}
			}
			case AFTER_COMMIT, AFTER_COMPLETION -> register(place, action == Action.AFTER_COMMIT, body);
			case OTHER_THREAD, OTHER_INSTANCE -> {
				onThread((action == Action.OTHER_THREAD) ? place.instance() : 1 - place.instance(), body);
				this.instances.forEach(CachedTable::catchUp);
			}
			case OPEN_IN_VIEW -> {
				if (!TransactionSynchronizationManager.isSynchronizationActive() && place.ended() == null
						&& place.request() == 0) {
					Place request = new Place(place.thread(), place.instance(), this.promises.now(), null, null);
					table(place).handle(() -> body.accept(request));
				}
			}
			case ROLLBACK, CAUGHT_ERROR -> {
				if (transaction != null) {
					transaction.rollsBack |= action == Action.ROLLBACK;
					transaction.catchesAnError |= action == Action.CAUGHT_ERROR && !transaction.readOnly;
				}
			}
			case NULL_KEY -> useNullAsAKey(table(place).cache(), key);
		}
	}

	private void read(Place place, Action action, int key) {
		if (action == Action.PUT_IF_ABSENT && this.shared && place.surrounding() != null
				&& place.surrounding().snapshot) {
			// Others would see the snapshot's row until the transaction ends.
			return;
		}
		Optional<String> promise = this.promises.promised(place, key);
		CachedTable.Methods methods = table(place).methods();
		Cache cache = table(place).cache();
		Object row = value(this.rows.read(key));
		AtomicBoolean missed = new AtomicBoolean();
		Supplier<@Nullable Object> loader = () -> {
			missed.set(true);
			return row;
		};
		Object result = switch (action) {
			case CACHEABLE -> methods.load(key, loader);
			case CACHEABLE_SYNC -> methods.loadOnce(key, loader);
			case CACHEABLE_UNLESS -> methods.loadUnless(key, loader);
			case CACHEABLE_FUTURE -> methods.loadLater(key, loader).join();
			case GET_OR_LOAD -> cache.get(key, loader::get);
			case RETRIEVE -> cache.retrieve(key, () -> CompletableFuture.completedFuture(loader.get())).join();
			default -> {
				ValueWrapper found = (action == Action.GET) ? cache.get(key) : cache.putIfAbsent(key, row);
				yield (found != null) ? found.get() : loader.get();
			}
		};
		String text = Objects.toString(result);
		boolean current = text.equals(Objects.toString(row)) || this.rows.mayBeRead(place, key, text);
		this.reads.add(new Read(action + "(" + key + ")", !missed.get(), text, current, promise));
		if (missed.get()) {
			afterMiss(place, action, key);
		}
	}

	private void afterMiss(Place place, Action action, int key) {
		Transaction transaction = place.transaction();
		boolean async = action == Action.CACHEABLE_FUTURE || action == Action.RETRIEVE;
		if (action == Action.GET) {
			this.misses.put(place.thread(), this.promises.now());
		}
		else if (action == Action.PUT_IF_ABSENT
				&& (this.shared || (transaction != null && transaction.changed.contains(key)))) {
			this.promises.put(place, key, this.promises.now(), Long.MAX_VALUE);
		}
		// Nobody waits until the result of an asynchronous load has reached the store.
		else if (action != Action.CACHEABLE_UNLESS && !(async && this.shared)) {
			this.promises.loaded(place, key);
		}
	}

	private void put(Place place, Action action, int key, Consumer<Place> body) {
		CachedTable.Methods methods = table(place).methods();
		long begin = this.promises.now();
		long since = Long.MAX_VALUE;
		switch (action) {
			case CACHE_PUT -> methods.put(key, () -> {
				body.accept(place);
				return write(place, key);
			});
			case CACHE_PUT_REFRESH -> methods.put(key, () -> value(this.rows.read(key)));
			case CACHE_PUT_FUTURE -> methods.putLater(key, () -> write(place, key)).join();
			case CACHE_PUT_AFTER_CLEAR -> methods.clearAndPut(key, () -> {
				changeAll(place);
				return write(place, key);
			});
			case CACHE_PUT_AROUND_TRANSACTION -> methods.put(key, () -> writeInTransaction(place, key, body));
			default -> {
				since = this.misses.getOrDefault(place.thread(), since);
				table(place).cache().put(key, switch (action) {
					case PUT -> write(place, key);
					case REFRESH -> value(this.rows.read(key));
					default -> value(this.rows.write(place, key, null, this.promises.now()));
				});
			}
		}
		this.promises.put(place, key, begin, since);
	}

	/** Returns the written value, even if the transaction has not stored it. */
	private @Nullable Object writeInTransaction(Place place, int key, Consumer<Place> body) {
		AtomicReference<@Nullable Object> written = new AtomicReference<>();
		inTransaction(place, Action.NESTED, (inner) -> {
			body.accept(inner);
			if (this.rows.canWrite(inner, key)) {
				written.set(write(inner, key));
				// Callbacks could read the cache before the method's put.
				if (TransactionSynchronizationManager.getSynchronizations()
					.stream()
					.anyMatch(Callback.class::isInstance)) {
					table(inner).cache().evict(key);
					this.promises.changed(inner, key);
				}
			}
		});
		if (!this.rows.isLastWrite(place, key, written.get())) {
			throw new CannotWrite();
		}
		return written.get();
	}

	private void putAfterCommit(Place place, int key) {
		Transaction transaction = place.transaction();
		if (transaction != null) {
			Object value = write(place, key);
			table(place).cache().evict(key);
			this.promises.changed(place, key);
			register(place, true, (callback) -> {
				if (!transaction.hasUndoneWrites && this.rows.isLastWrite(place, key, value)) {
					table(place).cache().put(key, value);
					this.promises.put(callback, key, this.promises.now(), Long.MAX_VALUE);
				}
			});
		}
	}

	private void evict(Place place, Action action, int key, Consumer<Place> body) {
		CachedTable table = table(place);
		Runnable method = () -> {
			body.accept(place);
			write(place, key);
		};
		switch (action) {
			case CACHE_EVICT -> table.methods().evict(key, method);
			case CACHE_EVICT_ALL -> table.methods().clear(method);
			case CACHE_EVICT_BEFORE -> table.methods().evictBefore(key, () -> {
				this.promises.changed(place, key);
				method.run();
			});
			default -> {
				method.run();
				switch (action) {
					case EVICT -> table.cache().evict(key);
					case EVICT_IF_PRESENT -> table.cache().evictIfPresent(key);
					case CLEAR -> table.cache().clear();
					default -> table.cache().invalidate();
				}
			}
		}
		this.promises.changed(place, key);
		if (action == Action.CACHE_EVICT_ALL || action == Action.CLEAR || action == Action.INVALIDATE) {
			changeAll(place);
		}
	}

	private void changeAll(Place place) {
		IntStream.range(0, CacheProgram.KEYS).forEach((key) -> this.promises.changed(place, key));
	}

	private void inTransaction(Place place, Action action, Consumer<Place> body) {
		Transaction outer = place.transaction();
		if (outer != null && action == Action.REQUIRED) {
			template(place, TransactionDefinition.PROPAGATION_REQUIRED)
				.executeWithoutResult((status) -> body.accept(place));
		}
		else if (outer != null && action == Action.NESTED) {
			withSavepoint(place, outer, body);
		}
		else {
			inNewTransaction(place, action, body);
		}
	}

	private void inNewTransaction(Place outside, Action action, Consumer<Place> body) {
		Transaction transaction = new Transaction(this.promises.now(), action == Action.READ_ONLY,
				action == Action.REPEATABLE_READ);
		Place place = outside.within(transaction);
		TransactionTemplate template = template(place, TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		template.setReadOnly(transaction.readOnly);
		template.setIsolationLevel(transaction.snapshot ? TransactionDefinition.ISOLATION_REPEATABLE_READ
				: TransactionDefinition.ISOLATION_DEFAULT);
		template.executeWithoutResult((status) -> {
			this.rows.takeSnapshot();
			body.accept(place);
			if (transaction.catchesAnError) {
				this.rows.catchAnError();
			}
			if (transaction.rollsBack) {
				status.setRollbackOnly();
			}
		});
		end(place, transaction);
	}

	private void end(Place place, Transaction transaction) {
		if (!transaction.ended) {
			transaction.ended = true;
			this.rows.unlock(transaction, this.promises.now());
			this.promises.ended(place, transaction,
					!transaction.rollsBack && !(transaction.catchesAnError && this.rows.abortsAfterAnError()));
		}
	}

	private void withSavepoint(Place place, Transaction transaction, Consumer<Place> body) {
		boolean outerRollsBack = transaction.rollsBack;
		transaction.rollsBack = false;
		long savepoint = this.promises.now();
		template(place, TransactionDefinition.PROPAGATION_NESTED).executeWithoutResult((status) -> {
			body.accept(place);
			if (transaction.rollsBack) {
				status.setRollbackOnly();
				transaction.hasUndoneWrites = true;
				this.promises.rolledBack(place, transaction, savepoint);
			}
		});
		transaction.rollsBack = outerRollsBack;
	}

	private void register(Place place, boolean afterCommit, Consumer<Place> body) {
		Transaction transaction = place.transaction();
		// After a transaction within afterCompletion, Spring no longer shows that the
		// thread still has the connection, whose reads could come from a snapshot.
		if (transaction != null && (afterCommit || !transaction.snapshot)) {
			TransactionSynchronizationManager.registerSynchronization(new Callback(afterCommit, () -> {
				end(place, transaction);
				body.accept(place.afterwards());
			}));
		}
	}

	@SuppressWarnings("NullAway") // Caffeine refuses all of these calls
	private static void useNullAsAKey(Cache cache, int variant) {
		List<Runnable> calls = (variant == 0) ? List.of(() -> cache.put(null, "value"), () -> cache.get(null))
				: List.of(() -> cache.putIfAbsent(null, "value"), () -> cache.evict(null));
		calls.forEach((call) -> assertThat(catchThrowable(call::run)).withFailMessage("a null key is accepted")
			.isInstanceOf(NullPointerException.class));
	}

	private @Nullable Object write(Place place, int key) {
		long now = this.promises.now();
		return value(this.rows.write(place, key, this.rows.nextText(), now));
	}

	@SuppressWarnings("UnnecessaryStringBuilder") // it is the mutable value
	private @Nullable Object value(@Nullable String text) {
		return (text != null && this.program.mutable()) ? new StringBuilder(text) : text;
	}

	private CachedTable table(Place place) {
		return this.instances.get(place.instance());
	}

	private TransactionTemplate template(Place place, int propagation) {
		TransactionTemplate template = new TransactionTemplate(table(place).transactions());
		template.setPropagationBehavior(propagation);
		return template;
	}

	/**
	 * The outcome of a read.
	 *
	 * @param current whether the database has the value for this reader
	 * @param promise describes an entry that the reader had to find
	 */
	record Read(String step, boolean hit, String value, boolean current, Optional<String> promise) {

	}

	/** Ends a step that cannot write its row. */
	static final class CannotWrite extends RuntimeException {

		@Serial
		private static final long serialVersionUID = 1L;

	}

	private record Callback(boolean onlyAfterCommit, Runnable action) implements TransactionSynchronization {

		@Override
		public void afterCommit() {
			if (this.onlyAfterCommit) {
				this.action.run();
			}
		}

		@Override
		public void afterCompletion(int status) {
			if (!this.onlyAfterCommit) {
				this.action.run();
			}
		}

	}

}
