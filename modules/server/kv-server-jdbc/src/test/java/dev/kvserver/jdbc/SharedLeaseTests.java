package dev.kvserver.jdbc;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.proto.etcdserverpb.LeaseExpireRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.TcpProxy;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Leases follow a clock that the tests move. The contact with the database does not. */
class SharedLeaseTests extends OnPostgres {

	/** Allows for what slow rounds and the reconnection of others add to a lease. */
	private static final Duration EXTENSION = Duration.ofSeconds(10);

	private final ManualClock clock = new ManualClock(0);

	private KvServer leader;

	private KvServer follower;

	@BeforeEach
	void startInstances() {
		this.leader = start();
		this.follower = start();
	}

	private KvServer start() {
		return startInstance((database, options) -> options.clock(this.clock));
	}

	/** Returns a lease whose time the leader has started. */
	private long lease(String key, long seconds) {
		long lease = grant(this.follower, seconds);
		join(this.follower.store().put(putOf(key, "leased").toBuilder().setLease(lease).build()));
		join(this.leader.store().leaseKeepAlive(lease));
		remaining(this.leader, lease);
		return lease;
	}

	private static long remaining(KvServer instance, long lease) {
		return join(instance.store().leaseTimeToLive(lease)).getTTL();
	}

	/**
	 * Lets the rest of a lease pass, and waits for its end while the clock stands still.
	 * Only a new term allows more time, since an outage starts all leases again.
	 */
	private void assertEndsWithin(long seconds, String key) {
		Set<Long> terms = new HashSet<>();
		await("the end of the lease").until(() -> {
			if (terms.add(this.follower.status().term())) {
				this.clock.advance(EXTENSION.plusSeconds(seconds));
			}
			return value(this.follower, key).isEmpty();
		});
	}

	@Test
	void renewalOnAnyInstanceCountsAndMakesNoRevision() {
		long renewed = lease("renewed", 1_000);
		lease("forgotten", 100);
		long revision = this.follower.status().revision();
		this.clock.advance(Duration.ofSeconds(50));

		LeaseKeepAliveResponse renewal = join(this.follower.store().leaseKeepAlive(renewed));

		assertThat(renewal.getTTL()).isEqualTo(1_000);
		assertThat(remaining(this.leader, renewed)).isGreaterThanOrEqualTo(1_000);
		assertThat(this.leader.status().revision()).isEqualTo(revision);
		assertEndsWithin(50, "forgotten");
		assertThat(value(this.follower, "renewed")).isEqualTo("leased");
		assertThat(join(this.follower.store().leaseKeepAlive(1234)).getTTL()).isZero();
	}

	@Test
	void newInstanceReportsTheTimeThatTheLeaderCounts() {
		long lease = lease("key", 200);
		KvServer late = start();

		await().until(() -> {
			this.clock.advance(Duration.ofSeconds(20));
			long ofLeader = remaining(this.leader, lease);
			return ofLeader < 190 && ofLeader > 0 && remaining(late, lease) == ofLeader;
		});
		assertThat(remaining(late, 1234)).isEqualTo(-1);
	}

	@Test
	void nextLeaderContinuesALongLeaseFromItsCheckpoint() {
		long lease = lease("key", 100_000);
		await("the time of several checkpoints").until(() -> {
			this.clock.advance(Duration.ofMinutes(1));
			return remaining(this.follower, lease) < 99_000;
		});

		this.follower.close();
		this.leader.close();

		assertThat(remaining(start(), lease)).isBetween(1L, 99_800L);
	}

	@Test
	void renewalBeforeALateRevocationKeepsTheLease() {
		long lease = lease("key", 10);
		TcpProxy network = this.database.network(this.leader);
		ByteString ids = LeaseExpireRequest.newBuilder().addIDs(lease).build().toByteString();
		CompletableFuture<Boolean> held = network
			.holdWithin(DatabaseServer.statementWith(ids.toString(StandardCharsets.ISO_8859_1)), 10_000);
		this.clock.advance(EXTENSION.plusSeconds(10));
		await("the revocation").until(held::isDone);

		assertThat(join(this.follower.store().leaseKeepAlive(lease)).getTTL()).isEqualTo(10);
		network.release();

		assertThat(value(this.leader, "key")).isEqualTo("leased");
		assertThat(value(this.follower, "key")).isEqualTo("leased");
		assertEndsWithin(10, "key");
	}

	@Test
	void silentLeaderIsReplacedAndDelaysNeitherWritesNorRenewals() {
		long lease = lease("key", 10);
		this.database.network(this.leader).hold();

		assertThat(join(this.follower.store().leaseKeepAlive(lease)).getTTL()).isEqualTo(10);
		put(this.follower, "other", "");

		assertEndsWithin(10, "key");
		await("its removal").until(() -> this.follower.status().members().size() == 1);
		this.database.network(this.leader).release();
		this.cluster.awaitReady(this.leader);
		put(this.leader, "back", "");
		assertThat(value(this.leader, "key")).isEmpty();
		assertThat(this.leader.status().members()).hasSize(2);
	}

	@Test
	void waitForASilentInstanceAfterAnOutageExpiresNoLease() {
		long lease = lease("key", 10);
		this.database.network(start()).hold();
		server.crash();
		server.start();
		for (KvServer instance : List.of(this.leader, this.follower)) {
			await("a read").ignoreExceptionsInstanceOf(KvException.class)
				.until(() -> value(instance, "key").equals("leased"));
		}
		CompletableFuture<?> write = this.leader.store().put(putOf("held", ""));
		// This read takes a round, which would have carried the write.
		assertThat(value(this.leader, "held")).isEmpty();

		this.clock.advance(Duration.ofMinutes(1));

		assertThat(write).as("a write that waits for the silent instance").isNotDone();

		await().ignoreExceptionsInstanceOf(KvException.class).until(() -> put(this.leader, "after", "") > 0);
		this.cluster.awaitReady(this.follower);
		assertThat(join(this.follower.store().leaseKeepAlive(lease)).getTTL()).isEqualTo(10);
	}

	@Test
	void outageFailsCallsAndExpiresNoLease() {
		long lease = lease("key", 10);
		server.crash();
		CompletableFuture<?> write = this.follower.store().put(putOf("late", "written"));
		RangeRequest key = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
		CompletableFuture<?> read = this.leader.store().range(key);
		this.clock.advance(Duration.ofHours(1));
		try {
			assertThat(refusalOf(write).isOutcomeUnknown()).isTrue();
			assertThat(refusalOf(read).isOutcomeUnknown()).isFalse();
			assertThat(this.follower.store().put(putOf("late", "refused"))).as("without a wait")
				.isCompletedExceptionally();
			assertThat(join(this.leader.store().range(key.toBuilder().setSerializable(true).build())).getCount())
				.isOne();
			assertThat(this.leader.health().reason()).contains("The database jdbc:postgresql:", "cannot be used");
			assertThat(this.leader.health().live()).isTrue();
			assertThat(metric(this.leader, "kvserver_database_up")).isZero();
			await("the timeout of the write").until(() -> metric(this.follower, "etcd_server_proposals_pending") == 0);
		}
		finally {
			server.start();
		}

		await().ignoreExceptionsInstanceOf(KvException.class).until(() -> remaining(this.follower, lease) >= 10);
		this.cluster.awaitReady(this.leader);
		assertThat(value(this.leader, "key")).isEqualTo("leased");
		assertThat(value(this.leader, "late")).isEmpty();
		assertThat(this.leader.health().reason()).isEmpty();
		assertEndsWithin(10, "key");
	}

	private static KvOutageException refusalOf(CompletableFuture<?> call) {
		return assertThatExceptionOfType(KvOutageException.class).isThrownBy(() -> join(call))
			.withMessageStartingWith("The database jdbc:postgresql:")
			.actual();
	}

}
