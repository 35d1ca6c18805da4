package dev.kvserver.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import dev.kvserver.proto.extensionpb.SpaceReport;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What a full store still offers to our own client, and what it tells the operator. */
class SpaceReserveTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final int QUOTA_BYTES = 1_000_000;

	@Test
	void reserveAcceptsSmallWritesThatRequestItUntilItIsFull() {
		try (KvServer server = open()) {
			KvStore store = server.store();
			fill(store, "a/");
			await("the alarm").until(() -> ServerInternals.of(server).controls().hasAlarm(AlarmType.NOSPACE));
			LeaseGrantRequest grant = Requests.leaseGrant(TIMEOUT);
			assertNoSpace(() -> store.leaseGrant(grant).join());
			assertNoSpace(() -> store.txn(put("lock", 10)).join());
			assertNoSpace(() -> store.txn(put("lock", 10).toBuilder().setWantsReserve(true).build()).join());

			long lease = store.leaseGrant(grant.toBuilder().setWantsReserve(true).build()).join().getID();
			assertNoSpace(() -> store.txn(put("lock", 10, lease)).join());
			assertNoSpace(() -> store.txn(put("lock", 5_000, lease).toBuilder().setWantsReserve(true).build()).join());
			store.txn(put("lock", 10, lease).toBuilder().setWantsReserve(true).build()).join();
			assertNoSpace(() -> IntStream.range(0, 1_000)
				.mapToObj(
						(key) -> store.txn(put("lock/" + key, 3_500, lease).toBuilder().setWantsReserve(true).build()))
				.forEach(CompletableFuture::join));
		}
	}

	@Test
	void reserveNeedsAPermission() {
		try (AuthServer auth = AuthServer.open()) {
			for (String user : List.of("restricted", "trusted")) {
				auth.addUser(user);
				auth.grant(user, Permission.Type.READWRITE, "locks/", "locks0");
			}
			auth.grant("restricted", Permission.Type.READ, "lock-reserve", "");
			auth.grant("trusted", Permission.Type.WRITE, "lock-reserve", "");
			auth.enable();
			ServerInternals.of(auth.server()).controls().alarm(AlarmType.NOSPACE, true, TIMEOUT);
			LeaseGrantRequest grant = Requests.leaseGrant(TIMEOUT).toBuilder().setWantsReserve(true).build();
			long lease = auth.server().store().leaseGrant(grant).join().getID();
			TxnRequest lock = put("locks/a", 10, lease).toBuilder().setWantsReserve(true).build();
			auth.server().store().txn(lock).join();

			assertNoSpace(() -> LeaseGrpc.newBlockingStub(auth.login("restricted")).leaseGrant(grant));
			assertNoSpace(() -> KVGrpc.newBlockingStub(auth.login("restricted")).txn(lock));
			for (String user : List.of("root", "trusted")) {
				assertThat(LeaseGrpc.newBlockingStub(auth.login(user)).leaseGrant(grant).getID()).isNotZero();
				assertThat(KVGrpc.newBlockingStub(auth.login(user)).txn(lock).getSucceeded()).isTrue();
			}
		}
	}

	@Test
	void reportOnlyGoesToThoseWhoAskAndShowsWhatARangeTakes() {
		try (KvServer server = open()) {
			KvStore store = server.store();
			store.put("other", ByteString.copyFrom(new byte[100_000]), TIMEOUT);
			RangeRequest count = Requests.prefix(Keys.of("a/")).setCountOnly(true).setReportSpace(true).build();
			SpaceReport before = store.range(count).join().getSpaceReport();
			long lease = store.leaseGrant(Requests.leaseGrant(TIMEOUT)).join().getID();
			IntStream.range(1_000, 1_200)
				.forEach((key) -> store
					.put(Requests.put(Keys.of("a/" + "k".repeat(30) + key), ByteString.copyFrom(new byte[100]), lease))
					.join());
			SpaceReport after = store.range(count).join().getSpaceReport();

			assertThat(after.getLimitsList()).extracting(SpaceLimit::getResource)
				.containsExactly(SpaceLimit.Resource.HEAP, SpaceLimit.Resource.QUOTA);
			for (int limit = 0; limit < 2; limit++) {
				long growth = after.getLimits(limit).getUsedBytes() - before.getLimits(limit).getUsedBytes();
				assertThat(after.getLimits(limit).getRangeBytes()).isCloseTo(growth, Percentage.withPercentage(15));
			}
			assertThat(store.range(Requests.prefix(Keys.of("a/")).setCountOnly(true).build()).join().hasSpaceReport())
				.isFalse();
		}
	}

	@Test
	void historyIsNotReportedAsOtherData() {
		try (KvServer server = open()) {
			KvStore store = server.store();
			store.put("a/large", ByteString.copyFrom(new byte[50_000]), TIMEOUT);
			store.put("other", ByteString.copyFrom(new byte[100_000]), TIMEOUT);
			IntStream.range(0, 300).forEach((change) -> store.put("changing", ByteString.EMPTY, TIMEOUT));
			RangeRequest count = Requests.prefix(Keys.of("a/")).setCountOnly(true).setReportSpace(true).build();

			assertThat(store.range(count).join().getSpaceReport().getLimitsList()).hasSize(2)
				.allSatisfy((limit) -> assertThat(limit.getOtherBytes()).isBetween(100_000L, 103_000L));
		}
	}

	@Test
	void logNamesTheLargestPrefixes() {
		try (KvServer server = open();
				Logged log = new Logged("dev.kvserver.server.internal.service.kv.SpaceReporter")) {
			server.store().put("small/a", ByteString.copyFrom(new byte[2_048]), TIMEOUT);
			fill(server.store(), "uploads/2030/secret-");
			await("the warning").until(() -> String.join("\n", log.lines()).contains("short of space"));
			assertThat(String.join("\n", log.lines()))
				.contains("\"uploads/2030/\" has 9 keys with 879 KB, \"small/\" has 1 key with 2 KB")
				.doesNotContain("secret");
		}
	}

	@Test
	void logAlsoKnowsOtherSeparators() {
		try (KvServer server = open();
				Logged log = new Logged("dev.kvserver.server.internal.service.kv.SpaceReporter")) {
			server.store().put("small/a", ByteString.EMPTY, TIMEOUT);
			fill(server.store(), "order:");
			await("the warning").until(() -> String.join("\n", log.lines()).contains("\"order:\" has 9 keys"));
		}
	}

	@Test
	void logCountsTheLeases() {
		try (KvServer server = open();
				Logged log = new Logged("dev.kvserver.server.internal.service.kv.SpaceReporter")) {
			IntStream.range(0, 30)
				.forEach((lease) -> server.store().leaseGrant(Requests.leaseGrant(Duration.ofHours(1))).join());
			fill(server.store(), "a/");
			await("the warning").until(() -> String.join("\n", log.lines()).contains("It also has 30 leases with "));
		}
	}

	private static KvServer open() {
		return KvServer.open(KvServerOptions.builder()
			.store(StoreOptions.builder().quotaBytes(QUOTA_BYTES).build())
			.earlyCompaction(true)
			.build());
	}

	private static void fill(KvStore store, String prefix) {
		assertNoSpace(
				() -> IntStream.range(0, 11).forEach((key) -> store.txn(put(prefix + key, QUOTA_BYTES / 10)).join()));
	}

	private static TxnRequest put(String key, int bytes) {
		return put(key, bytes, 0);
	}

	private static TxnRequest put(String key, int bytes, long lease) {
		return TxnRequest.newBuilder()
			.addSuccess(Requests.putOp(Keys.of(key), ByteString.copyFrom(new byte[bytes]), lease))
			.build();
	}

	private static void assertNoSpace(ThrowingCallable write) {
		assertThatThrownBy(write).hasMessageContaining(EtcdError.NO_SPACE.text());
	}

}
