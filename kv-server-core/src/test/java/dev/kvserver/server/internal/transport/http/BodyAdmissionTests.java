package dev.kvserver.server.internal.transport.http;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** When a large body gets its reservation, and when it loses it. */
class BodyAdmissionTests {

	private static final int BYTES = 100_000;

	private final CompletableFuture<KvHttpResponse> synced = new CompletableFuture<>();

	private final TestHttp1Connection connection = new TestHttp1Connection(
			new HttpRoute("POST", "/sync", BYTES, (query) -> this.synced).awaitingOnlyServer(),
			new HttpRoute("POST", "/put", BYTES,
					(query) -> CompletableFuture.completedFuture(KvHttpResponse.text(200, "done"))),
			new HttpRoute("POST", "/lock", BYTES, (query) -> new CompletableFuture<>()));

	private final MemoryBudget budget = this.connection.account.bodyBudget();

	@AfterEach
	void close() {
		this.connection.close();
	}

	@Test
	void onlyALargeBodyWaits() {
		this.budget.take(this.budget.maxBytes());
		assertThat(post("/put", 60_000, 60_000)).contains("done");
		assertThat(post("/put", BYTES, BYTES)).isEmpty();

		this.budget.release(this.budget.maxBytes());

		assertThat(this.connection.responses()).contains("done");
		assertThat(this.budget.bytes()).isZero();
	}

	@Test
	void behindMostlyHealthyClientsTheWaitGoesOn() {
		this.budget.take(this.budget.maxBytes());
		assertThat(post("/put", BYTES, BYTES)).isEmpty();
		this.budget.noteLostSecond();
		this.connection.advance(Duration.ofSeconds(25));
		assertThat(this.connection.responses()).isEmpty();
		this.budget.release(this.budget.maxBytes());
		assertThat(this.connection.responses()).contains("done");
	}

	@Test
	void theTimeOfAStalledSenderIsLost() {
		post("/put", BYTES, 1);
		this.connection.advance(Duration.ofSeconds(1));
		assertThat(this.budget.lostSeconds()).isOne();
	}

	@Test
	void behindStalledClientsTheWaitIsLimited() {
		this.budget.take(this.budget.maxBytes());
		assertThat(post("/put", BYTES, BYTES)).isEmpty();
		IntStream.range(0, 10).forEach((second) -> this.budget.noteLostSecond());

		this.connection.advance(Duration.ofSeconds(20));

		assertThat(this.connection.responses()).contains("done");
		assertThat(this.budget.waiting()).isZero();
	}

	@Test
	void aClosedConnectionNoLongerWaits() {
		this.budget.take(this.budget.maxBytes());
		post("/put", BYTES, 0);
		assertThat(this.budget.waiting()).isOne();

		this.connection.account.evict();

		assertThat(this.connection.isOpen()).isFalse();
		assertThat(this.budget.waiting()).isZero();
	}

	@ParameterizedTest
	@ValueSource(ints = { BYTES - 1, BYTES })
	void aStalledSenderOrAWaitingCallLosesItsReservationButStillCounts(int sentBytes) {
		post("/lock", BYTES, sentBytes);
		this.connection.advance(Duration.ofSeconds(1));
		assertThat(this.budget.bytes()).isEqualTo(2 * BYTES);

		this.connection.advance(Duration.ofSeconds(1));

		assertThat(this.budget.bytes()).isZero();
		assertThat(this.connection.isOpen()).isTrue();
		assertThat(this.connection.memoryLimiter.bytes()).isGreaterThan(2 * BYTES);
	}

	@Test
	void aCompleteBodyThatAwaitsTheServerKeepsItsReservationUntilTheResponse() {
		post("/sync", BYTES, BYTES);
		IntStream.range(0, 30).forEach((second) -> this.connection.advance(Duration.ofSeconds(1)));
		assertThat(this.budget.bytes()).isEqualTo(2 * BYTES);
		assertThat(this.budget.lostSeconds()).isZero();

		this.synced.complete(KvHttpResponse.text(200, "done"));

		assertThat(this.connection.responses()).contains("done");
		assertThat(this.budget.bytes()).isZero();
	}

	@Test
	void anIncompleteBodyDoesNotAwaitTheServer() {
		post("/sync", BYTES, BYTES - 1);
		IntStream.range(0, 2).forEach((second) -> this.connection.advance(Duration.ofSeconds(1)));
		assertThat(this.budget.bytes()).isZero();
	}

	private String post(String path, int declaredBytes, int sentBytes) {
		return this.connection.send("POST " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + declaredBytes
				+ "\r\n\r\n" + "x".repeat(sentBytes));
	}

}
