package com.example.rows;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

import dev.kvserver.testing.Postgres;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.api.Named.named;

/** Caches in an application with R2DBC. The control is the row itself. */
class ReactiveRowsTests {

	private static final AtomicLong ids = new AtomicLong();

	@AutoClose
	private static final Postgres postgres = Postgres.create();

	private static final String database = postgres.createDatabase();

	@AutoClose
	private static ConfigurableApplicationContext application;

	private final long id = ids.incrementAndGet();

	private final Balances balances = application.getBean(Balances.class);

	@BeforeAll
	static void start() {
		postgres.execute(database, "create table account (id bigint primary key, balance int)");
		application = start("kv.cache.caches.balances.shared=false");
	}

	private static ConfigurableApplicationContext start(String property) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("kv.server.listen.enabled=false", "kv.server.mode=standalone", property,
					"url=r2dbc:postgresql://%s:%s@127.0.0.1:%d/%s".formatted(Postgres.USER, Postgres.PASSWORD,
							postgres.port(), database))
			.run();
	}

	@BeforeEach
	void openAccount() {
		postgres.execute(database, "insert into account values (" + this.id + ", 100)");
	}

	static List<Named<BiFunction<Balances, Long, Publisher<?>>>> operations() {
		return List.of(named("a put", (balances, id) -> balances.put(id, 150)),
				named("an eviction", (balances, id) -> balances.evict(id, 150)),
				named("a load", (balances, id) -> balances.set(id, 150).then(balances.find(id))),
				named("a combined load", (balances, id) -> balances.set(id, 150).then(balances.findOnce(id))),
				named("a Flux", (balances, id) -> balances.set(id, 150).thenMany(balances.findAll(id))));
	}

	@ParameterizedTest
	@MethodSource("operations")
	void operationWithinATransactionIsRefused(BiFunction<Balances, Long, Publisher<?>> operation) {
		// The first round finds no entries, and the second finds those of the assertion.
		for (int round = 0; round < 2; round++) {
			assertThatIllegalStateException()
				.isThrownBy(() -> inTransaction(application, operation.apply(this.balances, this.id)))
				.withMessageContainingAll("Balances.", "reactive transaction", "calls the transactional one");
			assertCachesHave(100);
		}
	}

	@Test
	void annotationsAroundATransactionFollowItsOutcome() {
		assertCachesHave(100);
		this.balances.evictAround(this.id, 150).block();
		assertCachesHave(150);
		this.balances.putAround(this.id, 200, false).block();
		assertCachesHave(200);
		this.balances.putAround(this.id, 250, true).block();
		assertCachesHave(200);
	}

	@Test
	void putOutsideOfOrAroundACommittedTransactionIsKept() {
		Cache cache = requireNonNull(application.getBean(CacheManager.class).getCache("balances"));
		this.balances.put(this.id, 120).block();
		this.balances.put(this.id, 150).block();
		assertThat(cache.get(this.id, Integer.class)).isEqualTo(150);
		this.balances.putAround(this.id, 200, false).block();
		assertThat(cache.get(this.id, Integer.class)).isEqualTo(200);
	}

	@Test
	void putAroundATransactionWithACaughtErrorIsNotKept() {
		this.balances.putAroundACaughtError(this.id, 150).block();
		assertCachesHave(100);
	}

	@Test
	void refusalInAReadOnlyTransactionHasARemedyThatWorks() {
		DefaultTransactionDefinition readOnly = new DefaultTransactionDefinition();
		readOnly.setReadOnly(true);
		TransactionalOperator transactions = TransactionalOperator
			.create(application.getBean(R2dbcTransactionManager.class), readOnly);
		assertThatIllegalStateException()
			.isThrownBy(() -> transactions.transactional(this.balances.find(this.id)).block())
			.withMessageContaining("read-only")
			.withMessageNotContaining("transaction-aware");
		assertThat(this.balances.findAround(this.id).block()).isEqualTo(100);
		this.balances.set(this.id, 150).block();
		assertThat(this.balances.findAround(this.id).block()).isEqualTo(100);
	}

	@Test
	void loadsOutsideOfATransactionAreCached() {
		assertCachesHave(100);
		this.balances.set(this.id, 150).block();
		assertThat(this.balances.find(this.id).block()).isEqualTo(100);
	}

	@Test
	void cachesThatIgnoreTransactionsRefuseNothing() {
		try (ConfigurableApplicationContext unaware = start("kv.cache.transaction-aware=false")) {
			inTransaction(unaware, unaware.getBean(Balances.class).put(this.id, 150));
			assertThat(row()).isEqualTo(150);
		}
	}

	private static void inTransaction(ConfigurableApplicationContext context, Publisher<?> work) {
		context.getBean(TransactionalOperator.class).transactional(Flux.from(work)).blockLast();
	}

	private void assertCachesHave(int balance) {
		assertThat(this.balances.find(this.id).block()).isEqualTo(row()).isEqualTo(balance);
		assertThat(this.balances.findAll(this.id).blockLast()).isEqualTo(balance);
	}

	private int row() {
		return (int) postgres.number(database, "select balance from account where id = " + this.id);
	}

	@EnableAutoConfiguration
	@EnableCaching
	static class Application {

		@Bean
		ConnectionFactory connections(Environment environment) {
			return ConnectionFactories.get(environment.getRequiredProperty("url"));
		}

		@Bean
		R2dbcTransactionManager transactionManager(ConnectionFactory connections) {
			return new R2dbcTransactionManager(connections);
		}

		@Bean
		Balances balances(ConnectionFactory connections, TransactionalOperator transactions) {
			return new Balances(DatabaseClient.create(connections), transactions);
		}

	}

	@CacheConfig("balances")
	static class Balances {

		private final DatabaseClient client;

		private final TransactionalOperator transactions;

		Balances(DatabaseClient client, TransactionalOperator transactions) {
			this.client = client;
			this.transactions = transactions;
		}

		@Cacheable
		public Mono<Integer> find(long id) {
			return this.client.sql("select balance from account where id = " + id).mapValue(Integer.class).one();
		}

		@Cacheable(sync = true)
		public Mono<Integer> findOnce(long id) {
			return find(id);
		}

		@Cacheable
		public Mono<Integer> findAround(long id) {
			return this.transactions.transactional(find(id));
		}

		@Cacheable("lists")
		public Flux<Integer> findAll(long id) {
			return find(id).flux();
		}

		public Mono<Integer> set(long id, int balance) {
			return this.client.sql("update account set balance = " + balance + " where id = " + id)
				.then()
				.thenReturn(balance);
		}

		@CachePut(key = "#id")
		public Mono<Integer> put(long id, int balance) {
			return set(id, balance);
		}

		@CacheEvict(key = "#id")
		public Mono<Integer> evict(long id, int balance) {
			return set(id, balance);
		}

		@CacheEvict(cacheNames = { "balances", "lists" }, key = "#id")
		@Transactional
		public Mono<Integer> evictAround(long id, int balance) {
			return set(id, balance);
		}

		@CachePut(key = "#id")
		@CacheEvict(cacheNames = "lists", key = "#id")
		public Mono<Integer> putAround(long id, int balance, boolean rollsBack) {
			return this.transactions.execute((transaction) -> {
				if (rollsBack) {
					transaction.setRollbackOnly();
				}
				return set(id, balance);
			}).single();
		}

		@CachePut(key = "#id")
		public Mono<Integer> putAroundACaughtError(long id, int balance) {
			Mono<Void> error = this.client.sql("select 1 / 0").then().onErrorComplete();
			return this.transactions.transactional(set(id, balance).then(error)).onErrorComplete().thenReturn(balance);
		}

	}

}
