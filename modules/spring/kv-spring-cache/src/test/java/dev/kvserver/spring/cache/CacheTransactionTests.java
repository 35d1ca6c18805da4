package dev.kvserver.spring.cache;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import dev.kvserver.spring.cache.FaultyConnection.State;
import dev.kvserver.spring.cache.Instances.Instance;
import jakarta.servlet.FilterChain;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Two applications with annotated methods on one database, with default settings. */
@ParameterizedClass(name = "shared: {0}")
@ValueSource(booleans = { false, true })
class CacheTransactionTests {

	private static final int BOOKS = 100;

	private final Instances instances;

	private final JdbcConnectionPool database = JdbcConnectionPool
		.create("jdbc:h2:mem:" + UUID.randomUUID() + ";LOCK_TIMEOUT=60000", "", "");

	private final JdbcTemplate jdbc = new JdbcTemplate(this.database);

	private final AtomicInteger loads = new AtomicInteger();

	private final List<AnnotationConfigApplicationContext> contexts = new ArrayList<>();

	private final Application one;

	private final Application other;

	CacheTransactionTests(boolean shared) {
		this.instances = new Instances(shared);
		this.jdbc.execute("create table book (id bigint primary key, title varchar)");
		this.jdbc.update("insert into book select x, 'old' from system_range(1, ?)", BOOKS);
		this.one = start();
		this.other = start();
	}

	private Application start() {
		Instance instance = this.instances.start();
		AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
		this.contexts.add(context);
		JdbcTransactionManager transactions = new JdbcTransactionManager(this.database);
		context.register(Caching.class);
		context.registerBean(InterceptorInstaller.class, InterceptorInstaller::new);
		context.registerBean(KvCacheManager.class, instance::manager);
		context.registerBean(JdbcTransactionManager.class, () -> transactions);
		context.registerBean(Books.class, () -> new Books(this.jdbc, this.loads));
		context.refresh();
		return new Application(instance, context.getBean(Books.class), transactions);
	}

	@AfterEach
	void close() {
		this.contexts.forEach(AnnotationConfigApplicationContext::close);
		this.instances.close();
		this.database.dispose();
	}

	@Test
	void readBeforeTheCommitDoesNotOutlastIt() {
		this.one.write((status) -> {
			this.one.books().rename(1, "new");
			elsewhere(() -> assertEverywhere(1, "old"));
			assertThat(this.one.books().title(1)).isEqualTo("new");
			assertThat(this.one.books().titleOnce(1)).isEqualTo("new");
			assertThat(this.one.books().titleLater(1)).isCompletedWithValue("new");
			assertThat(this.one.books().titleLaterOnce(1)).isCompletedWithValue("new");
			elsewhere(() -> assertEverywhere(1, "old"));
		});
		assertEverywhere(1, "new");
	}

	@Test
	void changeReachesTheEntryOfTheSameNumberInAnotherType() {
		LongStream.rangeClosed(1, 4).forEach((id) -> assertEverywhere(id, "old"));
		this.jdbc.update("update book set title = 'new'");
		this.one.books().evict(1);
		this.one.write((status) -> this.one.books().evict("2"));
		this.one.books().put(3, "new");
		this.one.books().evict("04");
		LongStream.rangeClosed(1, 3).forEach((id) -> assertEverywhere(id, "new"));
		assertEverywhere(4, "old");
	}

	@Test
	void typesThatAreBothLookedUpHaveTheirOwnEntries() {
		assertEverywhere(1, "old");
		assertThat(this.one.instance().cache().get(1, () -> "number")).isEqualTo("number");
		this.jdbc.update("update book set title = 'new'");
		this.one.books().evict(1);
		assertThat(this.one.instance().cache().get(1)).isNull();
		assertEverywhere(1, "old");
	}

	@Test
	void clearIsRepeatedBeforeThePutsArePublished() {
		this.one.write((status) -> {
			this.one.books().save(3, "replaced");
			this.one.books().renameAll("new");
			this.one.books().save(2, "saved");
			elsewhere(() -> assertEverywhere(1, "old"));
			assertThat(this.one.books().title(1)).isEqualTo("new");
			assertThat(this.one.instance().cache().get(2L, String.class)).isEqualTo("saved");
		});
		assertThat(this.one.instance().cache().get(2L, String.class)).isEqualTo("saved");
		assertEverywhere(1, "new");
		assertEverywhere(2, "saved");
		assertEverywhere(3, "new");
	}

	@Test
	void rollbackLeavesNeitherPutsNorLoads() {
		this.one.write((status) -> {
			this.one.books().save(1, "new");
			this.jdbc.update("update book set title = 'new'");
			assertThat(List.of(this.one.books().title(1), this.one.books().title(2), this.one.books().titleOnce(3),
					this.one.books().titleLater(4).join(), this.one.books().titleLaterOnce(5).join()))
				.containsOnly("new");
			this.one.instance().cache().putIfAbsent(6L, "new");
			elsewhere(() -> LongStream.rangeClosed(1, 5).forEach((id) -> assertEverywhere(id, "old")));
			status.setRollbackOnly();
		});
		LongStream.rangeClosed(1, 6).forEach((id) -> assertEverywhere(id, "old"));
	}

	@Test
	void rollbackToASavepointDropsItsValues() {
		this.one.write((outer) -> {
			this.one.run(TransactionDefinition.PROPAGATION_NESTED, (nested) -> {
				this.one.books().save(1, "new");
				this.jdbc.update("update book set title = 'new'");
				this.one.books().title(2);
				nested.setRollbackOnly();
			});
			assertThat(this.one.books().title(1)).isEqualTo("old");
		});
		assertEverywhere(1, "old");
		assertEverywhere(2, "old");
	}

	@ParameterizedTest
	@ValueSource(ints = { TransactionDefinition.PROPAGATION_REQUIRES_NEW, TransactionDefinition.PROPAGATION_NESTED })
	void rollbackDropsAnObjectThatWasChangedInPlace(int propagation) {
		Books books = this.one.books();
		books.editable(1);
		books.editable(2);
		books.editable(3);
		books.title(4);
		this.one.write((outer) -> {
			books.editable(3);
			this.one.instance().timer().skip(Instances.STALENESS);
		});
		this.one.write((outer) -> this.one.run(propagation, (status) -> {
			// The first lookup has to confirm the feed, and the second is a plain hit.
			books.editable(1).append(" and new");
			books.editable(2).append(" and new");
			books.title(4);
			status.setRollbackOnly();
		}));
		assertThat(books.editable(1)).hasToString("old");
		assertThat(books.editable(2)).hasToString("old");
		int before = this.loads.get();
		books.editable(3);
		books.title(4);
		assertThat(this.loads).hasValue(before);
	}

	@Test
	void rollbackDropsMoreObjectsThanItRemembers() {
		this.instances.properties().setMaxEntries(2);
		Application small = start();
		small.write((status) -> {
			for (long id : List.of(1L, 2L, 3L, 4L)) {
				elsewhere(() -> {
					small.instance().cache().clear();
					small.books().editable(id);
				});
				small.books().editable(id).append(" and new");
			}
			status.setRollbackOnly();
		});
		assertThat(small.books().editable(4)).hasToString("old");
	}

	@Test
	void innerTransactionHasItsOwnEntries() {
		this.one.write((outer) -> {
			this.one.books().save(1, "outer");
			assertThat(this.one.books().title(2)).isEqualTo("old");
			this.one.run(TransactionDefinition.PROPAGATION_REQUIRES_NEW, (inner) -> {
				assertThat(this.one.books().title(1)).isEqualTo("old");
				this.one.books().rename(2, "inner");
			});
			assertThat(this.one.books().title(1)).isEqualTo("outer");
			assertThat(this.one.books().title(2)).isEqualTo("inner");
			outer.setRollbackOnly();
		});
		assertEverywhere(1, "old");
		assertEverywhere(2, "inner");
	}

	@Test
	void oldSnapshotIsNotPublished() {
		for (long id : List.of(1L, 2L)) {
			this.one.inSnapshot(id == 1, () -> {
				elsewhere(() -> this.other.write((status) -> this.other.books().rename(id, "new")));
				// In the first round, this instance has not used the cache yet.
				this.one.instance().timer().skip(Instances.STALENESS);
				assertThat(this.one.books().title(id)).isEqualTo("old");
				int before = this.loads.get();
				assertThat(this.one.books().titleOnce(id)).isEqualTo("old");
				assertThat(this.loads).hasValue(before);
			});
			assertEverywhere(id, "new");
		}
	}

	@Test
	void oldSnapshotIsNotSharedWhileTheWatchIsBehind() {
		this.one.books().title(2);
		this.one.inSnapshot(false, () -> {
			this.one.instance().connection().set(State.WATCH_BEHIND);
			elsewhere(() -> this.other.books().rename(1, "new"));
			assertThat(this.one.books().title(1)).isEqualTo("old");
			this.one.catchUpAfterTheNextRequest();
		});
		this.one.instance().connection().set(State.UP);
		assertEverywhere(1, "new");
	}

	@Test
	void entityOfTheRequestIsNotPublished() throws Exception {
		this.one.books().title(3);
		FilterChain request = (in, out) -> {
			elsewhere(() -> this.other.books().rename(1, "new"));
			this.one.books().titleOf(1, "old");
			this.one.write((status) -> this.one.books().titleOf(1, "old"));
			this.one.books().title(2);
		};
		handle(request, true);
		assertEverywhere(1, "new");
		assertThat(this.one.instance().cache().get(2L)).isNotNull();
	}

	@Test
	void rollbackDropsWhatARequestWithoutOpenInViewHolds() throws Exception {
		Books books = this.one.books();
		handle((in, out) -> {
			StringBuilder title = books.editable(1);
			this.one.write((status) -> {
				title.append(" and new");
				status.setRollbackOnly();
			});
		}, false);
		assertThat(books.editable(1)).hasToString("old");
	}

	@Test
	void innerRollbackDropsWhatTheOuterTransactionHolds() {
		Books books = this.one.books();
		books.editable(1);
		this.one.write((outer) -> {
			List<StringBuilder> titles = List.of(books.editable(1), books.editable(2));
			this.one.run(TransactionDefinition.PROPAGATION_REQUIRES_NEW, (inner) -> {
				titles.forEach((title) -> title.append(" and new"));
				inner.setRollbackOnly();
			});
		});
		assertThat(books.editable(1)).hasToString("old");
		assertThat(books.editable(2)).hasToString("old");
	}

	@SuppressWarnings("NullAway") // the filter only passes the request on
	private void handle(FilterChain request, boolean openInView) throws Exception {
		new CacheRequestFilter(this.contexts.get(0).getBeanProvider(KvCacheManager.class), openInView).doFilter(null,
				null, request);
	}

	@Test
	void putOfAMethodThatOnlyReadsInATransactionIsKept() {
		this.one.books().saveAnd(1, "new", () -> this.one.inSnapshot(true, () -> this.one.books().title(2)));
		assertThat(this.one.instance().cache().get(1L, String.class)).isEqualTo("new");
	}

	@Test
	void putThatIsOvertakenIsDropped() {
		this.one.books().saveAnd(1, "first", () -> elsewhere(() -> this.other.books().save(1, "second")));
		assertEverywhere(1, "second");
		this.one.instance().connection().set(State.WATCH_BEHIND);
		this.one.books().saveAnd(1, "third", () -> {
			elsewhere(() -> this.other.books().save(1, "fourth"));
			this.one.catchUpAfterTheNextRequest();
		});
		assertEverywhere(1, "fourth");
	}

	@Test
	void transactionsKeepTheirHits() {
		this.one.inSnapshot(true, () -> {
			this.one.books().title(1);
			elsewhere(() -> this.one.books().title(1));
		});
		this.one.write((status) -> {
			LongStream.of(1, 2, 2).forEach(this.one.books()::title);
			for (long id = 3; id <= BOOKS; id++) {
				this.one.books().save(id, "draft");
				this.one.books().save(id, "new");
				assertThat(this.one.books().title(id)).isEqualTo("new");
			}
		});
		this.one.books().save(1, "new");
		LongStream.of(1, 2).forEach(this.one.books()::title);
		if (this.instances.properties().isShared()) {
			LongStream.of(1, 2).forEach(this.other.books()::title);
		}
		assertThat(this.loads).hasValue(2);
		LongStream.rangeClosed(3, BOOKS).forEach((id) -> assertThat(this.one.books().title(id)).isEqualTo("new"));
		assertThat(this.loads).hasValue(2);
	}

	@Test
	void withoutAwarenessAPutIsVisibleAtOnce() {
		this.instances.properties().setTransactionAware(false);
		Application unaware = start();
		unaware.write((status) -> {
			unaware.books().save(1, "new");
			status.setRollbackOnly();
		});
		assertThat(unaware.books().title(1)).isEqualTo("new");
	}

	@Test
	void cachesEqualTheDatabaseAfterConcurrentTransactions() {
		SplittableRandom seeds = new SplittableRandom(1);
		for (int round = 0; round < Integer.getInteger("kv.rounds", 10); round++) {
			List.of(this.one, this.one, this.other, this.other).stream().map((application) -> {
				SplittableRandom random = new SplittableRandom(seeds.nextLong());
				return onThread(() -> request(application, random));
			}).toList().forEach(CompletableFuture::join);
			assertEverywhere(1, requireNonNull(this.jdbc.queryForObject(Books.SELECT, String.class, 1)));
		}
	}

	private void request(Application application, SplittableRandom random) {
		Books books = application.books();
		String title = "title " + random.nextInt();
		List<Runnable> steps = List.of(() -> books.title(1), () -> books.titleOnce(1), () -> books.rename(1, title),
				() -> books.save(1, title));
		switch (random.nextInt(3)) {
			case 0 -> steps.get(random.nextInt(4)).run();
			case 1 -> application.inSnapshot(random.nextBoolean(), steps.get(random.nextInt(2)));
			default -> application.write((status) -> {
				random.ints(2, 0, 4).forEach((step) -> steps.get(step).run());
				if (random.nextInt(4) == 0) {
					status.setRollbackOnly();
				}
			});
		}
	}

	private void assertEverywhere(long id, String title) {
		for (Application application : List.of(this.other, this.one)) {
			application.instance().afterTheBound();
			assertThat(application.books().title(id)).as("book %d", id).isEqualTo(title);
		}
	}

	private static void elsewhere(Runnable action) {
		onThread(action).join();
	}

	private static CompletableFuture<?> onThread(Runnable action) {
		return CompletableFuture.runAsync(action, (task) -> new Thread(task).start());
	}

	private record Application(Instance instance, Books books, JdbcTransactionManager transactions) {

		void write(Consumer<TransactionStatus> action) {
			run(TransactionDefinition.PROPAGATION_REQUIRED, action);
		}

		void run(int propagation, Consumer<TransactionStatus> action) {
			TransactionTemplate template = new TransactionTemplate(this.transactions);
			template.setPropagationBehavior(propagation);
			template.executeWithoutResult(action);
		}

		/** Takes the snapshot before the action, and without using the cache. */
		void inSnapshot(boolean readOnly, Runnable action) {
			TransactionTemplate template = new TransactionTemplate(this.transactions);
			template.setIsolationLevel(Connection.TRANSACTION_REPEATABLE_READ);
			template.setReadOnly(readOnly);
			template.executeWithoutResult((status) -> {
				this.books.readAll();
				action.run();
			});
		}

		void catchUpAfterTheNextRequest() {
			this.instance.connection().afterNextResponse(() -> this.instance.connection().set(State.UP));
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableCaching
	static class Caching {

	}

	@CacheConfig("books")
	static class Books {

		static final String SELECT = "select title from book where id = ?";

		private final JdbcTemplate jdbc;

		private final AtomicInteger loads;

		Books(JdbcTemplate jdbc, AtomicInteger loads) {
			this.jdbc = jdbc;
			this.loads = loads;
		}

		public void readAll() {
			this.jdbc.queryForList("select * from book");
		}

		@Cacheable
		public String title(long id) {
			this.loads.incrementAndGet();
			return requireNonNull(this.jdbc.queryForObject(SELECT, String.class, id));
		}

		@Cacheable(sync = true)
		public String titleOnce(long id) {
			return title(id);
		}

		@Cacheable
		public CompletableFuture<String> titleLater(long id) {
			return CompletableFuture.completedFuture(title(id));
		}

		@Cacheable(sync = true)
		public CompletableFuture<String> titleLaterOnce(long id) {
			return titleLater(id);
		}

		@Cacheable
		public StringBuilder editable(long id) {
			return new StringBuilder(title(id));
		}

		@Cacheable(key = "#id")
		public String titleOf(long id, String readEarlier) {
			return readEarlier;
		}

		@CacheEvict(key = "#id")
		public void rename(long id, String title) {
			this.jdbc.update("update book set title = ? where id = ?", title, id);
		}

		@CacheEvict
		public void evict(Object key) {
		}

		@CachePut(key = "#key")
		public String put(Object key, String title) {
			return title;
		}

		@CacheEvict(allEntries = true)
		public void renameAll(String title) {
			this.jdbc.update("update book set title = ?", title);
		}

		@CachePut(key = "#id")
		public String save(long id, String title) {
			rename(id, title);
			return title;
		}

		@CachePut(key = "#id")
		public String saveAnd(long id, String title, Runnable afterwards) {
			rename(id, title);
			afterwards.run();
			return title;
		}

	}

}
