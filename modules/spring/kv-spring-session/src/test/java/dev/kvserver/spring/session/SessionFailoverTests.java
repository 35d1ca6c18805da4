package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import dev.kvserver.spring.boot.test.TestKvExtension;
import org.springframework.session.FlushMode;
import org.springframework.session.SaveMode;
import org.springframework.session.UuidSessionIdGenerator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Saves whose responses are lost, with the receipts of our server and without. */
class SessionFailoverTests {

	@RegisterExtension
	final TestKvExtension server = TestKvExtension.builder().build();

	/** Runs in place of the response to the next transaction. */
	private final AtomicReference<@Nullable Runnable> meanwhile = new AtomicReference<>();

	@ParameterizedTest
	@CsvSource({ "true, true", "true, false", "false, true", "false, false" })
	void eachWriteTakesEffectOnce(boolean applied, boolean receipts) {
		try (KvClient lossy = client(losing(applied, receipts));
				KvClient plain = client(this.server.client().store())) {
			KvSessionRepository sessions = repository(lossy);
			KvSessionRepository other = repository(plain);
			KvSession session = sessions.createSession();
			withLoss(() -> sessions.save(session));
			session.setAttribute("a", "first");
			this.meanwhile.set(() -> {
				KvSession same = requireNonNull(other.findById(session.getId()));
				same.setAttribute("a", "second");
				other.save(same);
			});
			sessions.save(session);
			String former = session.getId();
			withLoss(session::changeSessionId);
			assertThat(other.findById(former)).isNull();
			assertThat(requireNonNull(other.findById(session.getId())).<String>getAttribute("a"))
				.isEqualTo(applied ? "second" : "first");
			withLoss(() -> sessions.deleteById(session.getId()));
			assertThat(other.findById(session.getId())).isNull();
		}
	}

	@ParameterizedTest
	@CsvSource({ "true, true", "true, false", "false, true", "false, false" })
	void accessIsStoredOnceAndKeepsAChangeInBetween(boolean applied, boolean login) {
		try (KvClient lossy = client(losing(applied, false)); KvClient plain = client(this.server.client().store())) {
			KvSessionRepository other = repository(plain);
			KvSession session = other.createSession();
			session.setAttribute(login ? SessionContract.PRINCIPAL : "name", "ann");
			other.save(session);
			KvSession reader = requireNonNull(repository(lossy).findById(session.getId()));
			reader.setLastAccessedTime(session.getLastAccessedTime());
			repository(lossy).save(reader);

			reader.setLastAccessedTime(session.getLastAccessedTime().plusSeconds(300));
			this.meanwhile.set(() -> {
				session.setAttribute("a", 1);
				other.save(session);
			});
			repository(lossy).save(reader);
			KvSession found = requireNonNull(other.findById(session.getId()));
			assertThat(found.<Integer>getAttribute("a")).isOne();
			assertThat(found.getLastAccessedTime()).isEqualTo(reader.getLastAccessedTime());
		}
	}

	private void withLoss(Runnable write) {
		this.meanwhile.set(() -> {
		});
		write.run();
		assertThat(this.meanwhile.get()).isNull();
	}

	private static KvClient client(KvStore store) {
		return KvClient.builder(store).secrets(() -> List.of("a secret that is long enough for both clients")).build();
	}

	private KvSessionRepository repository(KvClient client) {
		return new KvSessionRepository(new SessionStore(client,
				new SessionSettings("sessions/", Duration.ofMinutes(30), SaveMode.ON_SET_ATTRIBUTE,
						new KvSerialization(getClass().getClassLoader()), UuidSessionIdGenerator.getInstance(),
						new PrincipalIndex(), false)),
				FlushMode.ON_SAVE);
	}

	private KvStore losing(boolean applied, boolean receipts) {
		KvStore store = this.server.client().store();
		return new ForwardingKvStore() {

			@Override
			public CompletableFuture<RangeResponse> range(RangeRequest request) {
				return store.range(receipts ? request : request.toBuilder().clearReceiptOf().build());
			}

			@Override
			protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
					Function<KvStore, CompletableFuture<T>> send) {
				Runnable action = (request instanceof TxnRequest && !Requests.isRead(request))
						? SessionFailoverTests.this.meanwhile.getAndSet(null) : null;
				return (action == null) ? send.apply(store) : CompletableFuture.supplyAsync(() -> {
					if (applied) {
						send.apply(store).join();
					}
					action.run();
					throw new KvUnavailableException("The connection is lost", null);
				}, DaemonThreads.ASYNC);
			}

			@Override
			public Watch watch(WatchCreateRequest request, WatchListener listener) {
				return store.watch(request, listener);
			}

		};
	}

}
