package dev.kvserver.spring.session;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.grpc.Context;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.kvserver.api.EtcdError;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.HeldCall;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKvExtension;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class TemporaryKeysTests {

	@RegisterExtension
	final TestKvExtension server = TestKvExtension.builder().transport(Transport.IN_PROCESS).build();

	@Test
	void keysThatArriveDuringADeletionAreCombined() throws Exception {
		KvClient client = this.server.client();
		TemporaryKeys keys = new TemporaryKeys(ClientInternals.of(client).writer());
		List<String> names = IntStream.range(0, TemporaryKeys.MAX_KEYS + 2).mapToObj((i) -> "new/" + i).toList();
		names.forEach((name) -> client.put(name, ""));
		long before = client.put("new/first", "");

		HeldCall held = this.server.kv().delay(KvMethod.DELETE_RANGE);
		CompletableFuture<?> first = keys.delete("new/first");
		held.awaitArrival();
		List<CompletableFuture<?>> others = names.stream().<CompletableFuture<?>>map(keys::delete).toList();
		// A full batch does not wait.
		others.get(TemporaryKeys.MAX_KEYS - 1).get();
		assertThat(client.getAll("new/")).hasSize(3);
		assertThat(List.of(first, others.get(TemporaryKeys.MAX_KEYS))).noneMatch(CompletableFuture::isDone);

		held.release();
		others.get(others.size() - 1).get();
		assertThat(client.getAll("new/")).isEmpty();
		assertThat(client.put("next", "")).as("after three deletions").isEqualTo(before + 4);
	}

	@Test
	void failureOnlyLeavesItsOwnKeys() throws Exception {
		KvClient client = this.server.client();
		TemporaryKeys keys = new TemporaryKeys(ClientInternals.of(client).writer());
		client.put("new/a", "");
		client.put("new/b", "");
		this.server.kv().failNext(KvMethod.DELETE_RANGE, EtcdError.TIMEOUT);
		keys.delete("new/a").get();
		keys.delete("new/b").get();
		assertThat(client.getAll("new/")).extracting(KvEntry::keyText).containsExactly("new/a");
	}

	@Test
	void cancelledCallerDoesNotCancelTheDeletion() throws Exception {
		KvClient client = this.server.client();
		client.put("new/a", "");
		Context.CancellableContext cancelled = Context.ROOT.withCancellation();
		cancelled.close();
		cancelled.call(() -> new TemporaryKeys(ClientInternals.of(client).writer()).delete("new/a").get());
		assertThat(client.getAll("new/")).isEmpty();
	}

}
