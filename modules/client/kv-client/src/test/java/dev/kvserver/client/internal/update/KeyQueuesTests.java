package dev.kvserver.client.internal.update;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.OverBudgetException;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;

import static dev.kvserver.client.TwoInstances.LONG;
import static dev.kvserver.client.TwoInstances.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** All kinds of writes wait in the same queue. */
class KeyQueuesTests {

	private static final ByteString KEY = Keys.of("a");

	private final TwoInstances instances = new TwoInstances();

	private final KvClient client = this.instances.near;

	@AfterEach
	void stop() {
		this.instances.close();
	}

	@Test
	void updatesBehindABlockingOneAreCombined() throws Exception {
		KvValues<String> values = KvValues.of(this.client, "", KvCodec.text());
		List<CompletableFuture<@Nullable String>> results = new ArrayList<>();
		values.update("a", (none) -> {
			assertThat(this.instances.start(() -> {
				results.add(values.updateAsync("a", (value) -> value + "2"));
				return results.add(values.updateAsync("a", (value) -> value + "3"));
			})).succeedsWithin(LONG);
			return "1";
		});
		assertThat(get(results.get(1))).isEqualTo("123");
		assertThat(requireNonNull(this.client.get("a")).version()).isEqualTo(2);
	}

	@Test
	void combinedUpdatePassesAFunctionThatWaitsForIt() {
		ClientParts parts = ClientInternals.of(this.client);
		KeyUpdates impatient = new KeyUpdates(parts.reader(), parts.writer(), parts.leases(),
				new KeyQueues(Duration.ofMillis(1), parts.tracing()), parts.scheduler(), "", false);
		impatient.run(KEY, LONG, (none) -> {
			assertThat(
					this.instances.start(() -> impatient.submit(KEY, LONG, (any) -> Change.replace(KEY, true)).join()))
				.succeedsWithin(LONG);
			return Change.none(true);
		});
	}

	@Test
	void budgetRefusalsDoNotCountAsAnOutage() throws Exception {
		KeyQueues queues = ClientInternals.of(this.client).keyQueues();
		CompletableFuture<Boolean> refusal = new CompletableFuture<>();
		List<CompletableFuture<Boolean>> results = Stream.of(refusal, refusal, CompletableFuture.completedFuture(true))
			.map((write) -> queues.submit(KEY, () -> write))
			.toList();
		refusal.completeExceptionally(new OverBudgetException("full"));
		assertThat(get(results.get(2))).isTrue();
	}

}
