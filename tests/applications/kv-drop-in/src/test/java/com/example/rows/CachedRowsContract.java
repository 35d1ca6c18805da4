package com.example.rows;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;

import com.example.library.Visitor;
import dev.kvserver.testing.DatabaseServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

/** Caches keep only what the database has committed. The control is the row itself. */
@TestInstance(Lifecycle.PER_CLASS)
abstract class CachedRowsContract {

	private static final AtomicLong ids = new AtomicLong();

	private DatabaseServer server;

	private ConfigurableApplicationContext application;

	private Accounts accounts;

	private String database;

	private long id;

	abstract DatabaseServer createServer();

	/** The balance after a transaction has set it to 150, and has caught an error. */
	abstract int balanceAfterACaughtError();

	@BeforeAll
	void start() {
		this.server = createServer();
		this.database = this.server.createDatabase();
		this.application = Bank.start(this.server.url(this.database));
		this.accounts = this.application.getBean(Accounts.class);
	}

	@AfterAll
	void stop() {
		this.application.close();
		this.server.close();
	}

	@BeforeEach
	void openAccount() {
		this.id = ids.incrementAndGet();
		this.accounts.open(this.id);
	}

	List<Named<LongFunction<Account>>> waysToGetAnEntity() {
		return List.of(named("a load", this.accounts::find), named("a combined load", this.accounts::findOnce),
				named("a put", this.accounts::refresh), named("a read-only transaction", (id) -> findIn(true, id)),
				named("an earlier transaction", (id) -> findIn(false, id)));
	}

	private Account findIn(boolean readOnly, long account) {
		TransactionTemplate template = new TransactionTemplate(transactions().getTransactionManager());
		template.setReadOnly(readOnly);
		return template.execute((status) -> this.accounts.find(account));
	}

	@ParameterizedTest
	@MethodSource("waysToGetAnEntity")
	void rollbackDropsWhatItsRequestHasLoadedOrRead(LongFunction<Account> way) throws Exception {
		Runnable failedWithdrawal = () -> {
			Account account = way.apply(this.id);
			inTransaction((status) -> {
				account.balance--;
				status.setRollbackOnly();
			});
		};
		// The first request finds no entry, and the second finds that of the assertion.
		for (int round = 0; round < 2; round++) {
			request(failedWithdrawal);
			assertThat(this.accounts.find(this.id).balance).isEqualTo(row()).isEqualTo(100);
		}
	}

	@Test
	void entryOutlastsACommitOfItsRequestAndTheRollbacksOfOthers() throws Exception {
		Account cached = this.accounts.find(this.id);
		request(() -> inTransaction((status) -> this.accounts.find(this.id)));
		request(() -> inTransaction(TransactionStatus::setRollbackOnly));
		assertThat(this.accounts.find(this.id)).isSameAs(cached);
	}

	List<Named<Runnable>> changesWithACaughtError() {
		Runnable put = () -> this.accounts.set(this.id, 150);
		Runnable evict = () -> this.accounts.setAndEvict(this.id, 150);
		Runnable load = () -> assertThat(this.accounts.balance(this.id)).isEqualTo(150);
		Runnable putDirectly = () -> requireNonNull(caches().getCache("shared")).put(this.id, 150);
		Runnable putAfterCommit = () -> TransactionSynchronizationManager
			.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCommit() {
					putDirectly.run();
				}

			});
		return List.of(named("a put", withACaughtError(put)), named("a put and a load", withACaughtError(put, load)),
				named("an eviction and a load", withACaughtError(evict, load)),
				named("a put through the Cache", withACaughtError(evict, putDirectly)),
				named("a put in a callback", withACaughtError(evict, putAfterCommit)),
				named("a put around the transaction", () -> this.accounts.setAndOpenUnlessExists(this.id, 150)));
	}

	private Runnable withACaughtError(Runnable... steps) {
		return () -> inTransaction((status) -> {
			List.of(steps).forEach(Runnable::run);
			assertThat(this.accounts.openUnlessExists(this.id)).isFalse();
		});
	}

	@ParameterizedTest
	@MethodSource("changesWithACaughtError")
	void commitThatMayBeARollbackLeavesNoWrongEntry(Runnable change) {
		this.accounts.balance(this.id);
		change.run();
		assertThat(this.accounts.balance(this.id)).isEqualTo(row()).isEqualTo(balanceAfterACaughtError());
	}

	@Test
	void loadOfARowThatACaughtErrorMayUndoIsNotKept() {
		withACaughtError(
				() -> this.application.getBean(JdbcTemplate.class)
					.update("update account set balance = 150 where id = ?", this.id),
				() -> this.accounts.balance(this.id))
			.run();
		assertThat(this.accounts.balance(this.id)).isEqualTo(row()).isEqualTo(balanceAfterACaughtError());
	}

	@Test
	void committedPutsOfARequestCanBeRead() throws Exception {
		request(() -> {
			inTransaction((status) -> this.accounts.set(this.id, 120));
			inTransaction((status) -> this.accounts.set(this.id, 150));
		});
		for (String cache : List.of("balances", "shared")) {
			assertThat(requireNonNull(caches().getCache(cache)).get(this.id, Integer.class)).isEqualTo(150);
		}
	}

	@Test
	void otherLoadsOfATransactionAndPutsWithoutOneAreKept() {
		inTransaction((status) -> {
			this.accounts.set(-1, 0);
			this.accounts.balance(this.id);
		});
		assertThat(requireNonNull(caches().getCache("shared")).get(this.id, Integer.class)).isEqualTo(100);
		this.accounts.set(this.id, 150);
		assertThat(requireNonNull(caches().getCache("shared")).get(this.id, Integer.class)).isEqualTo(150);
	}

	private int row() {
		return (int) this.server.number(this.database, "select balance from account where id = " + this.id);
	}

	private void request(Runnable handler) throws Exception {
		this.application.getBean(Bank.class).nextRequest.set(handler);
		new Visitor(this.application.getEnvironment().getRequiredProperty("local.server.port", Integer.class)).get("/");
	}

	private void inTransaction(Consumer<TransactionStatus> action) {
		transactions().executeWithoutResult(action);
	}

	private TransactionTemplate transactions() {
		return this.application.getBean(TransactionTemplate.class);
	}

	private CacheManager caches() {
		return this.application.getBean(CacheManager.class);
	}

}
