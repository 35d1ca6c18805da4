package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.HeldCall;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKvExtension;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.ReactiveFindByIndexNameSessionRepository;
import org.springframework.session.SaveMode;
import org.springframework.session.UuidSessionIdGenerator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs the contract on the reactive repository. */
class ReactiveSessionTests extends KvSessionContract {

	@RegisterExtension
	final TestKvExtension server = TestKvExtension.builder().transport(Transport.IN_PROCESS).build();

	@Override
	KvClient client() {
		return this.server.client();
	}

	@Override
	void advance(Duration time) {
		this.server.kv().advance(time);
	}

	@Override
	FindByIndexNameSessionRepository<KvSession> repository(SessionStore store) {
		ReactiveKvSessionRepository reactive = new ReactiveKvSessionRepository(store);
		return new FindByIndexNameSessionRepository<>() {

			@Override
			public KvSession createSession() {
				return requireNonNull(reactive.createSession().block());
			}

			@Override
			public void save(KvSession session) {
				reactive.save(session).block();
			}

			@Override
			public @Nullable KvSession findById(String id) {
				return reactive.findById(id).block();
			}

			@Override
			public void deleteById(String id) {
				reactive.deleteById(id).block();
			}

			@Override
			public Map<String, KvSession> findByIndexNameAndIndexValue(String name, String value) {
				return requireNonNull(reactive.findByIndexNameAndIndexValue(name, value).block());
			}

			@Override
			public Map<String, KvSession> findByPrincipalName(String name) {
				return requireNonNull(reactive.findByPrincipalName(name).block());
			}

		};
	}

	@Test
	void reactiveAttributeNamesThePrincipalForBothKindsOfApplications() {
		KvSession session = this.other.createSession();
		session.setAttribute(ReactiveFindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ann");
		this.other.save(session);
		assertThat(this.other.findByPrincipalName("ann")).containsOnlyKeys(session.getId());
		assertThat(this.other.findByIndexNameAndIndexValue(PRINCIPAL, "ann")).containsOnlyKeys(session.getId());
	}

	@Test
	void secondSaveOfANewSessionWaitsForTheFirst() {
		ReactiveKvSessionRepository reactive = new ReactiveKvSessionRepository(
				store(this.application, SaveMode.ON_SET_ATTRIBUTE, UuidSessionIdGenerator.getInstance()));
		KvSession session = requireNonNull(reactive.createSession().block());
		HeldCall held = this.server.kv().delay(KvMethod.TXN);
		CompletableFuture<?> first = reactive.save(session).toFuture();
		held.awaitArrival();
		session.setAttribute("a", 1);
		session.changeSessionId();
		CompletableFuture<?> second = reactive.save(session).toFuture();
		held.release();
		CompletableFuture.allOf(first, second).join();
		assertThat(attributes(find(session))).isEqualTo(Map.of("a", 1));
		advance(TemporaryKeys.DELAY);
		assertThat(keys()).filteredOn((key) -> key.startsWith("data/")).hasSize(1);
	}

}
