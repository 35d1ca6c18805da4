package dev.kvserver.spring.boot.internal.job;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Hourly;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** An instance with a job hands over while its leader's listener is in a call. */
@Tag("integration")
class HandOverTests extends JobInstances {

	private static final String LONG_HAND_OVER = "kv.leader.hand-over-timeout=1h";

	private final List<String> received = new CopyOnWriteArrayList<>();

	/** Is waited for without regard to interruptions, like a JDBC statement. */
	private final CompletableFuture<Void> statement = new CompletableFuture<>();

	private volatile Runnable handling = this.statement::join;

	@AfterEach
	void endStatement() {
		this.statement.complete(null);
	}

	@Test
	void turnThatFallsDueIsLeftToTheSuccessor() {
		Instance blue = startWithListener("blue", LONG_HAND_OVER).awaitLead();
		Instance green = startWithListener("green");
		beginCall();
		CompletableFuture<Void> handedOver = blue.leadership().stepDown("shop");
		advance("1h", blue, green);
		assertThat(this.work.runs).isEmpty();
		this.statement.complete(null);
		handedOver.join();
		green.awaitRuns("green");
		assertThat(this.received).containsExactly("blue: first");

		green.context.close();
		advance("1h", blue);
		blue.awaitRuns("green", "blue");
	}

	@Test
	void roleDoesNotWaitForTheListenerOfAnother() {
		Instance blue = startWithListener("blue", LONG_HAND_OVER, "orders.role=orders").awaitLead();
		Instance green = startWithListener("green", "orders.role=orders");
		beginCall();
		CompletableFuture<Void> closed = CompletableFuture.runAsync(blue.context::close, Thread::startVirtualThread);
		await("the role of the job").until(() -> green.leadership().leadership("shop") != null);
		assertThat(leaderOf("orders")).isEqualTo("blue");
		this.statement.complete(null);
		closed.join();
		this.client.put("orders/2", "second");
		await().untilAsserted(() -> assertThat(this.received).containsExactly("blue: first", "green: second"));
	}

	@Test
	void callThatIgnoresItsInterruptionKeepsTheLeadershipAndIsRepeated() {
		Instance blue = startWithListener("blue", "kv.leader.hand-over-timeout=1ms");
		startWithListener("green");
		beginCall();
		blue.leadership().stepDown("shop").join();
		assertThat(leaderOf("shop")).isEqualTo("blue");
		assertThat(this.received).containsExactly("blue: first");
		this.statement.complete(null);
		await().untilAsserted(() -> assertThat(this.received).containsExactly("blue: first", "green: first"));
	}

	@Test
	void interruptedCallIsRepeatedAndNotLoggedAsAFailure(CapturedOutput output) {
		this.work.mayEnd = new CountDownLatch(1);
		this.handling = () -> this.work.run("listener");
		Instance blue = startWithListener("blue", "kv.leader.hand-over-timeout=1ms");
		startWithListener("green");
		beginCall();
		blue.context.close();
		await().untilAsserted(() -> assertThat(this.received).containsExactly("blue: first", "green: first"));
		assertThat(output).contains("Orders.changed, since the leadership of 'shop' ends").doesNotContain("has failed");
	}

	private void beginCall() {
		this.client.put("orders/1", "first");
		await("the call").until(() -> !this.received.isEmpty());
	}

	private String leaderOf(String role) {
		return KvElection.queue(this.client, "leaders/", role).getFirst().identity();
	}

	private Instance startWithListener(String name, String... properties) {
		Instance instance = new Instance(name, properties);
		instance.context.register(Listening.class);
		instance.context.registerBean("jobs", Hourly.class, step(name));
		instance.context.registerBean("orders", Orders.class, () -> new Orders((order) -> {
			this.received.add(name + ": " + order);
			this.handling.run();
		}));
		instance.context.refresh();
		await("the candidacies").until(() -> instance.leadership()
			.roles()
			.stream()
			.allMatch((role) -> instance.leadership().candidates(role).contains(name)));
		return instance;
	}

	@ImportAutoConfiguration(KvListenerAutoConfiguration.class)
	static class Listening {

	}

	static class Orders {

		private final Consumer<String> handler;

		Orders(Consumer<String> handler) {
			this.handler = handler;
		}

		@KvLeaderOnly("${orders.role:shop}")
		@KvListener(prefix = "orders/")
		void changed(String order) {
			this.handler.accept(order);
		}

	}

}
