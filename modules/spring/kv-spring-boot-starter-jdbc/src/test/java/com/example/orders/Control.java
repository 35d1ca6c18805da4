package com.example.orders;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import javax.sql.DataSource;

import com.example.orders.Mappings.Counted;
import com.example.orders.Mappings.Report;
import com.example.orders.Shop.Instance;
import dev.kvserver.client.concurrency.KvLocks;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.jpa.HibernateHints;

import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionTemplate;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compares requests with the same requests without a lock. Each one reads a row in some
 * way and within some scope, and then changes it.
 * <ul>
 * <li>Alone, it has exactly the result of its control, or is refused before its method
 * runs. With the declaration, it is never refused.</li>
 * <li>If the other instance changes the row between the read and the lock, the row ends
 * as if the acknowledged requests had run one after the other. If the whole request is
 * locked, that change waits for it.</li>
 * </ul>
 */
final class Control {

	private final Shop shop;

	private final Instance app;

	private final TransactionTemplate otherManager;

	/** The states of each type after one change and after two, without any lock. */
	private final Map<Class<?>, List<String>> serial = new HashMap<>();

	Control(Shop shop) {
		this.shop = shop;
		this.app = shop.first;
		JdbcTransactionManager manager = new JdbcTransactionManager(
				new DelegatingDataSource(this.app.bean(DataSource.class)));
		this.app.context().getBeanFactory().initializeBean(manager, "otherTransactionManager");
		this.otherManager = new TransactionTemplate(manager);
	}

	static boolean isRefusal(Throwable failure) {
		return failure instanceof IllegalTransactionStateException
				&& failure.getMessage().contains("A lock cannot protect what was read before it");
	}

	/** Checks at most that many patterns. The seed selects them, and their mappings. */
	void check(long seed, int limit) {
		for (Supplier<Counted> mapping : Mappings.COUNTED) {
			Row row = insert(mapping);
			this.app.transaction(() -> row.find(this.app).add());
			String once = state(row);
			this.app.transaction(() -> row.find(this.app).add());
			this.serial.put(row.type(), List.of(once, state(row)));
		}
		List<Pattern> patterns = new ArrayList<>();
		for (Scope scope : Scope.values()) {
			for (Load load : Load.values()) {
				for (Call call : Call.values()) {
					patterns.add(new Pattern(scope, load, call));
				}
			}
		}
		// Outside of a transaction, acquire would wait for the request's own lock.
		patterns.removeIf((each) -> each.scope() == Scope.REQUEST_LOCK && each.call() == Call.BEAN);
		// The manager only makes a difference for the call that a listener may make.
		patterns.removeIf((each) -> each.scope() == Scope.AFTER_COMMIT_OF_OTHER_MANAGER
				&& each.call() != Call.IN_NEW_TRANSACTION);
		Collections.shuffle(patterns, new SplittableRandom(seed));
		for (int i = 0; i < Math.min(limit, patterns.size()); i++) {
			Supplier<Counted> mapping = Mappings.COUNTED.get(i % Mappings.COUNTED.size());
			checkAlone(patterns.get(i), mapping);
			checkWithAnotherWriter(patterns.get(i), mapping);
		}
	}

	private void checkAlone(Pattern pattern, Supplier<Counted> mapping) {
		Run locked = new Run(pattern, insert(mapping), Locking.DEFAULT, false);
		boolean ran = locked.send();
		if (pattern.mustRun()) {
			assertThat(ran).as("whether %s has run", locked).isTrue();
		}
		if (!ran) {
			locked = new Run(pattern, insert(mapping), Locking.DECLARED, false);
			assertThat(locked.send()).as("whether %s has run", locked).isTrue();
		}
		Run control = new Run(pattern, insert(mapping), Locking.NONE, false);
		control.send();
		assertThat(locked.result()).as("the result of %s", locked).isEqualTo(control.result());
	}

	private void checkWithAnotherWriter(Pattern pattern, Supplier<Counted> mapping) {
		if (pattern.scope() == Scope.REQUEST_LOCK && pattern.load() == Load.READ_ONLY) {
			// Its control does not save the change either.
			return;
		}
		Run run = new Run(pattern, insert(mapping), Locking.DEFAULT, true);
		int acknowledged = run.send() ? 2 : 1;
		run.otherChange.join();
		assertThat(state(run.row)).as("the row after %s", run)
			.isEqualTo(this.serial.get(run.row.type()).get(acknowledged - 1));
	}

	private Row insert(Supplier<Counted> mapping) {
		Counted entity = mapping.get();
		this.app.transaction(() -> this.app.entities().persist(entity));
		return new Row(entity.getClass(),
				this.app.bean(EntityManagerFactory.class).getPersistenceUnitUtil().getIdentifier(entity), entity.tag);
	}

	private String state(Row row) {
		return this.app.transactions().execute((status) -> {
			status.setRollbackOnly();
			return this.app.entities().find(row.type(), row.id(), CacheRetrieveMode.BYPASS).state();
		});
	}

	/** What surrounds the read and the call. After a commit, the call is a listener's. */
	private enum Scope {

		NONE, VIEW, SUPPORTS, TRANSACTION, SUSPENDED, OTHER_MANAGER, AFTER_COMMIT, AFTER_COMMIT_OF_OTHER_MANAGER,
		REQUEST_LOCK

	}

	private enum Load {

		FIND, QUERY, READ_ONLY, PROXY, PROXY_AND_QUERY, REPORT, CLEARED, PROJECTION, JDBC;

		boolean leavesNoEntity() {
			return this == PROXY || this == CLEARED || this == PROJECTION || this == JDBC;
		}

	}

	private enum Call {

		WITH_ID, WITH_WHAT_WAS_READ, IN_NEW_TRANSACTION, BEAN

	}

	private enum Locking {

		NONE, DEFAULT, DECLARED

	}

	private record Pattern(Scope scope, Load load, Call call) {

		/** Whether it follows the remedies, so that a refusal would be wrong. */
		boolean mustRun() {
			boolean passesEntity = this.call == Call.WITH_WHAT_WAS_READ && this.load != Load.PROJECTION
					&& this.load != Load.JDBC;
			return switch (this.scope) {
				case NONE, SUPPORTS -> !passesEntity;
				case VIEW -> !passesEntity && this.load.leavesNoEntity();
				case TRANSACTION, SUSPENDED, OTHER_MANAGER -> false;
				case AFTER_COMMIT -> this.call == Call.IN_NEW_TRANSACTION;
				case AFTER_COMMIT_OF_OTHER_MANAGER -> this.load.leavesNoEntity();
				case REQUEST_LOCK -> true;
			};
		}

	}

	private record Row(Class<? extends Counted> type, Object id, String tag) {

		Counted find(Instance instance) {
			return instance.entities().find(this.type, this.id);
		}

	}

	private final class Run {

		private final Instance app = Control.this.app;

		private final Pattern pattern;

		private final Row row;

		private final Locking locking;

		private final boolean otherWriter;

		/** What the method has seen after its change, once it has run. */
		private String seen;

		private CompletableFuture<?> otherChange = CompletableFuture.completedFuture(null);

		Run(Pattern pattern, Row row, Locking locking, boolean otherWriter) {
			this.pattern = pattern;
			this.row = row;
			this.locking = locking;
			this.otherWriter = otherWriter;
		}

		/** Returns {@code false} if it was refused. */
		boolean send() {
			try {
				switch (this.pattern.scope()) {
					case NONE -> readAndCall();
					case VIEW -> this.app.request(this::readAndCall);
					case SUPPORTS -> this.app.transaction(Propagation.SUPPORTS, this::readAndCall);
					case TRANSACTION -> this.app.transaction(this::readAndCall);
					case SUSPENDED -> this.app.transaction(() -> {
						Object read = read();
						this.app.transaction(Propagation.NOT_SUPPORTED, () -> call(read));
					});
					case OTHER_MANAGER -> Control.this.otherManager.executeWithoutResult((status) -> readAndCall());
					case AFTER_COMMIT -> callAfter(this.app.transactions());
					case AFTER_COMMIT_OF_OTHER_MANAGER -> callAfter(Control.this.otherManager);
					case REQUEST_LOCK -> {
						if (this.locking == Locking.NONE) {
							this.app.request(this::readAndCall);
						}
						else {
							this.app.lockedRequest(this.row.tag(), this::readAndCall);
						}
					}
				}
				return true;
			}
			catch (RuntimeException ex) {
				if (isRefusal(ex) && this.seen == null) {
					return false;
				}
				if (this.otherWriter) {
					throw new AssertionError("An unexpected failure of " + this, ex);
				}
				// Some requests also fail without a lock, such as one that changes a
				// read-only
				// entity.
				this.seen = ex.getClass().getName();
				return true;
			}
		}

		List<String> result() {
			return List.of(this.seen, state(this.row));
		}

		private void readAndCall() {
			call(read());
		}

		private void callAfter(TransactionTemplate transactions) {
			AtomicReference<Object> read = new AtomicReference<>();
			this.app
				.request(() -> this.app.afterTransaction(transactions, () -> read.set(read()), () -> call(read.get())));
		}

		/** Reads in a transaction, as a repository does. */
		private Object read() {
			return this.app.transactions().execute((status) -> read(this.app.entities()));
		}

		private Object read(EntityManager entities) {
			String from = "from " + this.row.type().getSimpleName() + " where tag = '" + this.row.tag() + "'";
			return switch (this.pattern.load()) {
				case FIND -> this.row.find(this.app);
				case QUERY -> entities.createQuery(from, this.row.type()).getSingleResult();
				case READ_ONLY -> entities.createQuery(from, this.row.type())
					.setHint(HibernateHints.HINT_READ_ONLY, true)
					.getSingleResult();
				case PROXY -> entities.getReference(this.row.type(), this.row.id());
				case PROXY_AND_QUERY -> {
					entities.getReference(this.row.type(), this.row.id());
					yield entities.createQuery(from, this.row.type()).getSingleResult();
				}
				case REPORT -> entities.createNativeQuery("SELECT 1 AS id", Report.class).getSingleResult();
				case CLEARED -> {
					Counted entity = this.row.find(this.app);
					entities.clear();
					yield entity;
				}
				case PROJECTION -> entities.createQuery("select hits " + from, Integer.class).getSingleResult();
				case JDBC -> this.app.jdbc().sql("SELECT COUNT(*) FROM Seat").query(int.class).single();
			};
		}

		private void call(Object read) {
			String item = this.row.tag();
			if (this.otherWriter) {
				Instance other = Control.this.shop.second;
				this.otherChange = CompletableFuture
					.runAsync(() -> other.locked().required(item, () -> this.row.find(other).add()));
				if (this.pattern.scope() == Scope.REQUEST_LOCK) {
					await("the other writer").until(() -> other.locks().queue("stock/" + item).size() == 2);
				}
				else {
					this.otherChange.join();
				}
			}
			Call call = this.pattern.call();
			Object argument = (call == Call.WITH_WHAT_WAS_READ) ? read : this.row.id();
			Runnable work = () -> change(argument);
			boolean separate = call == Call.IN_NEW_TRANSACTION;
			Locked locked = this.app.locked();
			if (this.locking == Locking.NONE) {
				this.app.transaction(separate ? Propagation.REQUIRES_NEW : Propagation.REQUIRED, work);
			}
			else if (call == Call.BEAN) {
				KvLocks locks = (this.locking == Locking.DECLARED) ? this.app.locks().allowingEarlierReads()
						: this.app.locks();
				Execution.holding(() -> locks.acquire("stock/" + item), () -> this.app.transaction(work));
			}
			else if (this.locking == Locking.DECLARED) {
				if (separate) {
					locked.declaredNew(item, work);
				}
				else {
					locked.declared(item, argument, work);
				}
			}
			else if (separate) {
				locked.requiresNew(item, work);
			}
			else {
				locked.passing(item, argument, work);
			}
		}

		/** Saves an entity that it was given, as {@code save} of a repository does. */
		private void change(Object argument) {
			this.seen = "";
			Counted entity = (argument instanceof Counted passed) ? this.app.entities().merge(passed)
					: this.row.find(this.app);
			entity.add();
			this.seen = entity.state();
		}

		@Override
		public String toString() {
			return this.pattern + " of " + this.row.type().getSimpleName() + " with the locking " + this.locking;
		}

	}

}
