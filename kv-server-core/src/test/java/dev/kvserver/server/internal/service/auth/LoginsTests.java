package dev.kvserver.server.internal.service.auth;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.Passwords;
import dev.kvserver.server.internal.store.auth.SimpleTokens;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class LoginsTests {

	private final AuthStore auth = new AuthStore(new SimpleTokens(300, 1_000), false);

	private final Passwords passwords = new Passwords(4, new byte[32]);

	/** The tasks for the pool. */
	private final Deque<Runnable> hashing = new ArrayDeque<>();

	private final List<Throwable> refused = new ArrayList<>();

	private final Logins logins = new Logins(this.auth, this.passwords, () -> "random", (request, completion) -> {
		throw new AssertionError("unexpected login");
	}, new ReadBarrier(ReadBarrier.Reader::ready), this.hashing::add);

	LoginsTests() {
		WriteBatch batch = new MemoryStorage().newBatch();
		this.auth.addUser(AuthUserAddRequest.newBuilder().setName("root").setHashedPassword(hash("root")).build(),
				batch);
		this.auth.grantRole("root", "root", batch);
		this.auth.enable(batch);
		this.auth.publish();
	}

	private String hash(String password) {
		String hash = this.passwords.hash(password);
		assertThat(Base64.getDecoder().decode(hash)).hasSize(60);
		return hash;
	}

	/** Otherwise the response time would reveal which users exist. */
	@ParameterizedTest
	@ValueSource(strings = { "root", "nobody" })
	void aWrongPasswordIsHashedEvenWithoutSuchAUser(String user) {
		login(user, "guess");
		assertThat(this.refused).isEmpty();
		this.hashing.remove().run();
		assertThat(this.refused).singleElement().hasToString(EtcdError.AUTH_FAILED.exception().toString());
	}

	/** Hashing the password would show that it is wrong. */
	@Test
	void aLoginThatWasAbandonedInTheQueueIsNotHashed() {
		AtomicBoolean abandoned = new AtomicBoolean();
		this.logins.authenticate(AuthenticateRequest.newBuilder().setName("root").setPassword("guess").build(),
				new Completion() {
					@Override
					public void done(Message response) {
						throw new AssertionError(response);
					}

					@Override
					public void failed(Throwable failure) {
						LoginsTests.this.refused.add(failure);
					}

					@Override
					public boolean isAbandoned() {
						return abandoned.get();
					}
				});
		abandoned.set(true);

		this.hashing.remove().run();

		assertThat(this.refused).singleElement().hasToString(EtcdError.TIMEOUT.exception().toString());
	}

	@Test
	void theHashForUnknownUsersIsAsExpensive() {
		assertThat(this.passwords.dummyHash().toStringUtf8()).hasSize(60).startsWith("$2a$04$");
		assertThat(this.passwords.check(this.passwords.dummyHash(), "guess")).isFalse();
	}

	private void login(String user, String password) {
		this.logins.authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(password).build(),
				Completion.of((response) -> {
					throw new AssertionError(response);
				}, this.refused::add));
	}

}
