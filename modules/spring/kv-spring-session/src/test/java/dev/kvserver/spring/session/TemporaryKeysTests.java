package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.common.collect.Maps;
import io.grpc.Context;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.kvserver.api.EtcdError;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.HeldCall;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKvExtension;
import org.springframework.session.FlushMode;
import org.springframework.session.SaveMode;
import org.springframework.session.UuidSessionIdGenerator;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class TemporaryKeysTests {

	@RegisterExtension
	final TestKvExtension server = TestKvExtension.builder().transport(Transport.IN_PROCESS).build();

	private TemporaryKeys keys() {
		ClientParts parts = ClientInternals.of(this.server.client());
		return new TemporaryKeys(parts.writer(), parts.scheduler().timer());
	}

	private SessionStore store() {
		return new SessionStore(this.server.client(),
				new SessionSettings("sessions/", Duration.ofMinutes(30), SaveMode.ON_SET_ATTRIBUTE,
						new KvSerialization(null), UuidSessionIdGenerator.getInstance(), new PrincipalIndex(), false));
	}

	@Test
	void loginsAndLogoutsTakeEffectAtOnceAndShareOneDeletion() {
		KvSessionRepository sessions = new KvSessionRepository(store(), FlushMode.ON_SAVE);
		long before = this.server.kv().revision();
		for (int visitor = 0; visitor < 5; visitor++) {
			KvSession session = sessions.createSession();
			sessions.save(session);
			String former = session.getId();
			session.changeSessionId();
			assertThat(sessions.findById(former)).isNull();
			sessions.deleteById(session.getId());
			assertThat(sessions.findById(session.getId())).isNull();
		}
		this.server.kv().advance(TemporaryKeys.DELAY);
		await("the deletion").until(() -> this.server.client().getAll("sessions/").isEmpty());
		assertThat(this.server.kv().revision()).isEqualTo(before + 5 * 3 + 1);
	}

	@Test
	void stopDeletesTheKeysThatWait() {
		SessionStore store = store();
		SessionLifecycle lifecycle = new SessionLifecycle(store, (event) -> {
		});
		lifecycle.start();
		KvSession session = KvSession.create(store, null);
		session.save().join();
		store.delete(session.getId()).join();
		assertThat(this.server.client().getAll("sessions/")).hasSize(1);
		lifecycle.stop();
		assertThat(this.server.client().getAll("sessions/")).isEmpty();
	}

	@Test
	void keysThatArriveDuringADeletionAreCombined() throws Exception {
		KvClient client = this.server.client();
		TemporaryKeys keys = keys();
		List<String> names = IntStream.range(0, TemporaryKeys.MAX_SESSIONS + 2).mapToObj((i) -> "new/" + i).toList();
		Map<String, Long> revisions = Maps.toMap(names, (name) -> client.put(name, ""));
		long before = client.put("new/first", "");

		HeldCall held = this.server.kv().delay(KvMethod.TXN);
		CompletableFuture<?> first = keys.delete(List.of("new/first"), before, false);
		held.awaitArrival();
		List<CompletableFuture<?>> others = new ArrayList<>();
		revisions.forEach((name, revision) -> others.add(keys.delete(List.of(name), revision, false)));
		// A full batch does not wait.
		others.get(TemporaryKeys.MAX_SESSIONS - 1).get();
		assertThat(client.getAll("new/")).hasSize(3);
		assertThat(List.of(first, others.get(TemporaryKeys.MAX_SESSIONS))).noneMatch(CompletableFuture::isDone);

		held.release();
		others.get(others.size() - 1).get();
		assertThat(client.getAll("new/")).isEmpty();
		assertThat(client.put("next", "")).as("after three deletions").isEqualTo(before + 4);
	}

	@Test
	void keyOfALaterSessionWithTheSameIdStays() throws Exception {
		KvClient client = this.server.client();
		TemporaryKeys keys = keys();
		keys.delete(List.of("access/a"), client.put("access/a", "ended"), true).get();
		keys.delete(List.of("access/b"), client.put("access/b", "ended"), true).get();
		client.put("access/a", "later");
		keys.flush().get();
		assertThat(client.getAll("access/")).extracting(KvEntry::keyText).containsExactly("access/a");
	}

	@Test
	void failureOnlyLeavesItsOwnKeys() throws Exception {
		KvClient client = this.server.client();
		TemporaryKeys keys = keys();
		long first = client.put("new/a", "");
		long second = client.put("new/b", "");
		this.server.kv().failNext(KvMethod.TXN, EtcdError.TIMEOUT);
		keys.delete(List.of("new/a"), first, false).get();
		keys.delete(List.of("new/b"), second, false).get();
		assertThat(client.getAll("new/")).extracting(KvEntry::keyText).containsExactly("new/a");
	}

	@Test
	void cancelledCallerDoesNotCancelTheDeletion() throws Exception {
		KvClient client = this.server.client();
		long revision = client.put("new/a", "");
		Context.CancellableContext cancelled = Context.ROOT.withCancellation();
		cancelled.close();
		cancelled.call(() -> keys().delete(List.of("new/a"), revision, false).get());
		assertThat(client.getAll("new/")).isEmpty();
	}

}
