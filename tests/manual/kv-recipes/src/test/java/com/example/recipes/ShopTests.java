package com.example.recipes;

import java.time.Instant;
import java.util.List;
import java.util.UUID;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import dev.kvserver.client.queue.KvQueue;
import dev.kvserver.client.queue.KvQueues;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.test.HeldCall;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKv;
import dev.kvserver.spring.boot.test.TestKvExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Items that follow the commits of a database, which outlives the instances. */
class ShopTests {

	@RegisterExtension
	final TestKvExtension server = new TestKvExtension();

	private final String database = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

	private ConfigurableApplicationContext instance;

	@BeforeEach
	void start() {
		this.instance = Instances.start(this.server, Shop.class, "shop", "spring.datasource.url=" + this.database,
				"spring.main.web-application-type=none", "shop.resubmit-interval=200ms",
				"spring.modulith.events.staleness.check-interval=200ms");
		sql("CREATE TABLE IF NOT EXISTS orders (id VARCHAR(36) PRIMARY KEY, customer VARCHAR(255))").update();
	}

	@AfterEach
	void stop() {
		this.instance.close();
	}

	@Test
	void onlyACommitAddsAnItem() {
		this.instance.getBean(TransactionTemplate.class).executeWithoutResult((transaction) -> {
			order("ann");
			assertThat(publications()).hasSize(1);
			transaction.setRollbackOnly();
		});
		assertThat(publications()).isEmpty();
		order("bob");
		assertThat(awaitItems()).containsExactly(onlyOrder("bob"));
	}

	@Test
	void refusedItemIsAddedWithoutARestart() {
		orderWhileTheStoreIsFull();
		agePublications();
		assertThat(awaitItems()).containsOnly(onlyOrder("ann"));
	}

	/** An instance that dies can leave the row in any of these states. */
	@ParameterizedTest
	@ValueSource(strings = { "FAILED", "PUBLISHED", "PROCESSING", "RESUBMITTED" })
	void missingItemIsAddedAfterARestart(String status) {
		orderWhileTheStoreIsFull();
		sql("UPDATE event_publication SET status = ?").param(status).update();
		stop();
		start();
		agePublications();
		assertThat(awaitItems()).containsOnly(onlyOrder("ann"));
	}

	@Test
	void itemIsAddedAgainIfItsCompletionIsLost() {
		this.instance.getBean(TransactionTemplate.class).executeWithoutResult((transaction) -> {
			order("ann");
			sql("CREATE TABLE before_completion AS SELECT * FROM event_publication").update();
		});
		assertThat(awaitItems()).hasSize(1);
		sql("INSERT INTO event_publication SELECT * FROM before_completion").update();
		agePublications();
		assertThat(awaitItems()).hasSizeGreaterThan(1).containsOnly(onlyOrder("ann"));
	}

	@Test
	void listenerHoldsNoConnectionWhileItWaitsForTheStore() {
		// After a resubmission, the election sends no further transaction.
		refusedItemIsAddedWithoutARestart();
		HeldCall add = this.server.kv().delay(KvMethod.TXN);
		order("bob");
		add.awaitArrival();
		HikariPoolMXBean pool = this.instance.getBean(HikariDataSource.class).getHikariPoolMXBean();
		await("an idle pool").until(() -> pool.getActiveConnections() == 0);
		assertThat(publications()).containsExactly("PROCESSING");
		add.release();
		assertThat(awaitItems()).extracting(Shop.OrderPlaced::customer).contains("bob");
	}

	private void orderWhileTheStoreIsFull() {
		TestKv.Outage outage = this.server.kv().noSpace();
		order("ann");
		await("the failure").until(() -> publications().contains("FAILED"));
		assertThat(items()).isEmpty();
		outage.close();
	}

	private void order(String customer) {
		this.instance.getBean(Shop.class).order(customer);
	}

	private Shop.OrderPlaced onlyOrder(String customer) {
		return new Shop.OrderPlaced(UUID.fromString(sql("SELECT id FROM orders").query(String.class).single()),
				customer);
	}

	private void agePublications() {
		sql("UPDATE event_publication SET publication_date = :past, last_resubmission_date = :past")
			.param("past", Instant.EPOCH)
			.update();
	}

	private List<String> publications() {
		return sql("SELECT status FROM event_publication").query((row, number) -> row.getString(1)).list();
	}

	private List<Shop.OrderPlaced> awaitItems() {
		await("the completion").until(() -> publications().isEmpty());
		return items();
	}

	private List<Shop.OrderPlaced> items() {
		KvQueue<Shop.OrderPlaced> queue = this.instance.getBean(KvQueues.class)
			.queue("confirmations", this.instance.getBean(KvTemplate.class).codec(Shop.OrderPlaced.class));
		return queue.queued().list().map((item) -> item.value()).toList();
	}

	private JdbcClient.StatementSpec sql(String statement) {
		return this.instance.getBean(JdbcClient.class).sql(statement);
	}

}
