package dev.kvserver.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.internal.access.ServerInternals;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static dev.kvserver.client.TwoInstances.LONG;
import static dev.kvserver.client.TwoInstances.get;
import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** With the alarm NOSPACE, what needs a put fails at once. Locks and the rest work. */
class FullStoreTests {

	private final TestServer server = new TestServer();

	private final KvClient client = KvClient.builder(this.server.server().store()).requestTimeout(LONG).build();

	@AfterEach
	void stop() {
		this.client.close();
		this.server.close();
	}

	@Test
	void locksUseTheReserveAndValuesDoNot() throws Exception {
		KvLocks locks = new KvLocks(this.client, "", LONG);
		KvOwnership permit = locks.semaphore("a", 1).acquire();
		setFull(true);
		CompletableFuture<KvOwnership> waiting = locks.semaphore("a", 1).acquireAsync();
		await().until(() -> this.client.getAll("a/").size() == 2);
		assertThat(List.of(locks.acquire("b"), locks.readWriteLock("c").acquireRead(),
				locks.readWriteLock("d").acquireWrite()))
			.allMatch(KvOwnership::isHeld);
		assertNoSpace(new KvCounters(this.client, "").counter("e").idGenerator(10)::next);
		assertNoSpace(() -> this.client.put("f", ""));
		permit.close();
		assertThat(get(waiting).isHeld()).isTrue();
	}

	@Test
	void reserveIsReachedOverTheNetworkAndWithinANamespace() throws Exception {
		try (GrpcKvStore store = this.server.grpc().build();
				KvClient remote = KvClient.builder(store).namespace("app/").requestTimeout(LONG).build()) {
			setFull(true);
			assertThat(new KvLocks(remote, "", LONG).acquire("a").isHeld()).isTrue();
			assertNoSpace(() -> remote.put("b", ""));
		}
	}

	private void setFull(boolean full) {
		ServerInternals.of(this.server.server()).controls().alarm(AlarmType.NOSPACE, full, LONG);
	}

	private static ThrowableAssertAlternative<EtcdException> assertNoSpace(ThrowingCallable call) {
		return assertThatExceptionOfType(EtcdException.class).isThrownBy(call)
			.matches((ex) -> ex.error() == EtcdError.NO_SPACE);
	}

}
