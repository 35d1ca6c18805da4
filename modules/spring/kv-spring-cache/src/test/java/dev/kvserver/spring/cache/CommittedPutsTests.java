package dev.kvserver.spring.cache;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import dev.kvserver.spring.cache.Instances.Instance;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import dev.kvserver.spring.cache.internal.local.ChangeHistory;
import dev.kvserver.spring.cache.internal.local.FeedPosition;
import dev.kvserver.spring.cache.internal.transaction.TransactionSpan;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.cache.Cache;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** What becomes of puts in cases that the generated programs do not cover. */
@ParameterizedClass(name = "shared: {0}")
@ValueSource(booleans = { false, true })
class CommittedPutsTests {

	private final JdbcConnectionPool database = JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "", "");

	private final Instances instances;

	private final Instance instance;

	private final CachedTable table;

	private final Cache cache;

	CommittedPutsTests(boolean shared) {
		this.instances = new Instances(shared);
		this.instance = this.instances.start();
		this.table = new CachedTable(this.instance.manager(), this.database);
		this.cache = this.table.cache();
	}

	@AfterEach
	void close() {
		this.table.close();
		this.instances.close();
		this.database.dispose();
	}

	@Test
	void putTakesOneRequestAtOnceAndOneAtTheCommit() {
		inTransaction((status) -> this.cache.put("grants the lease", "value"));
		int before = this.instance.connection().requestCount();
		inTransaction((status) -> this.cache.put(1, "value"));
		// A shared value needs a new lease whenever its deadline passes a whole step.
		assertThat(this.instance.connection().requestCount() - before).isBetween(2,
				this.instances.properties().isShared() ? 3 : 2);
	}

	@Test
	void overlappingTransactionsLeaveNoEntry() {
		inTransaction((first) -> {
			this.cache.put(1, "first");
			elsewhere(() -> inTransaction((second) -> this.cache.put(1, "second")));
		});
		assertThat(this.cache.get(1)).isNull();
	}

	@Test
	void putAfterAnEarlierMissDoesNotReplaceACommittedPut() {
		CompletableFuture<?> missed = new CompletableFuture<>();
		CompletableFuture<?> committed = new CompletableFuture<>();
		List<CompletableFuture<?>> loaders = new ArrayList<>();
		inTransaction((status) -> {
			this.cache.put(1, "new");
			loaders.add(onThread(() -> {
				this.cache.get(1);
				missed.complete(null);
				committed.join();
				this.cache.put(1, "old");
			}));
			missed.join();
		});
		committed.complete(null);
		loaders.getFirst().join();
		assertThat(this.cache.get(1, String.class)).isNotEqualTo("old");
	}

	@Test
	void putOfALoaderIsPublished() {
		inTransaction((status) -> this.table.methods().load(1, () -> this.table.methods().put(1, () -> "value")));
		assertThat(this.cache.get(1, String.class)).isEqualTo("value");
	}

	@Test
	void rollbacksLeaveAnImmutableValue() {
		Instant revoked = Instant.EPOCH;
		this.table.handle(() -> {
			inTransaction((status) -> {
				this.cache.put(1, revoked);
				status.rollbackToSavepoint(status.createSavepoint());
				inTransaction(TransactionStatus::setRollbackOnly);
			});
			inTransaction(TransactionStatus::setRollbackOnly);
		});
		assertThat(this.cache.get(1, Instant.class)).isEqualTo(revoked);
	}

	@Test
	void copyThatIsOutdatedAtTheCommitIsNotPublished() {
		List<String> entity = new ArrayList<>(List.of("version 1"));
		inTransaction((status) -> {
			this.cache.put(1, entity);
			entity.set(0, "version 2");
		});
		assertThat(this.cache.get(1, () -> entity)).containsExactly("version 2");
	}

	@Test
	void putIfAbsentDoesNotOutlastAnOverlappingChange() {
		inTransaction((status) -> {
			elsewhere(() -> this.cache.evict(1));
			assertThat(this.cache.putIfAbsent(1, "of a snapshot")).isNull();
		});
		assertThat(this.cache.get(1)).isNull();
	}

	@Test
	void lastOfSeveralAsynchronousPutsIsKept() {
		this.instance.hold("other", "confirmed");
		CompletableFuture<?> first = this.instance.connection().delayNextPutOrTransaction();
		var unused = this.table.methods().putLater(1, () -> "first");
		await().until(() -> first.getNumberOfDependents() > 0);
		unused = this.table.methods().putLater(1, () -> "second");
		unused = this.table.methods().putLater(1, () -> "third");
		first.complete(null);
		this.table.awaitOwnChanges();
		assertThat(this.cache.get(1, String.class)).isEqualTo("third");
	}

	@Test
	void historyOutlastsTheManyChangesOfOneTransaction() {
		TransactionSpan transaction = new TransactionSpan(new FeedPosition(null, 1));
		ChangeHistory history = new ChangeHistory();
		history.add(EntryId.of("earlier"), 1, null);
		LongStream.range(2, 20_000)
			.forEach((revision) -> history.add(EntryId.of("key"), revision, transaction.author()));
		assertThat(history.meets(EntryId.of("key"), transaction.condition(), Long.MAX_VALUE)).isTrue();
		history.add(EntryId.of("key"), 20_000, null);
		LongStream.range(20_001, 40_000)
			.forEach((revision) -> history.add(EntryId.of("key"), revision, transaction.author()));
		assertThat(history.meets(EntryId.of("key"), transaction.condition(), Long.MAX_VALUE)).isFalse();
	}

	private void inTransaction(Consumer<TransactionStatus> action) {
		TransactionTemplate template = new TransactionTemplate(this.table.transactions());
		template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		template.executeWithoutResult(action);
	}

	private static void elsewhere(Runnable action) {
		onThread(action).join();
	}

	private static CompletableFuture<?> onThread(Runnable action) {
		return CompletableFuture.runAsync(action, (task) -> new Thread(task).start());
	}

}
