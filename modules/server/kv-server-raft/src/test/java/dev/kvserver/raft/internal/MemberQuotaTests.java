package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Overwrites;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("more-integration")
class MemberQuotaTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private static final int QUOTA_BYTES = 500_000;

	@Test
	void writeThroughAnotherMemberRaisesTheAlarm(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 0)) {
			int large = cluster.add();
			int small = cluster.add();
			cluster.launch(large);
			cluster.customize((options) -> options.store(StoreOptions.builder().quotaBytes(QUOTA_BYTES).build())
				.dataDirectory(cluster.directory(small)));
			cluster.start(small);
			KvServer writer = cluster.get(large);
			writer.store().put("below", ByteString.copyFrom(new byte[QUOTA_BYTES / 2]), TIMEOUT);
			cluster.get(small).store().put("still below", ByteString.EMPTY, TIMEOUT);
			writer.store().put("above", ByteString.copyFrom(new byte[QUOTA_BYTES]), TIMEOUT);

			await("an alarm").until(() -> ServerInternals.of(writer).controls().hasAlarm(AlarmType.NOSPACE));
			assertThat(writer.status().alarms()).extracting(AlarmMember::getMemberID)
				.containsExactly(cluster.get(small).status().memberId());
			assertThatExceptionOfType(EtcdException.class)
				.isThrownBy(() -> writer.store().put("refused", ByteString.EMPTY, TIMEOUT))
				.satisfies((ex) -> assertThat(ex.error()).isEqualTo(EtcdError.NO_SPACE));
			try (KvClient client = KvClient.builder(writer.store()).requestTimeout(TIMEOUT).build()) {
				assertThat(new KvLocks(client, "locks/", TIMEOUT).acquireAsync("reserve").join().isHeld()).isTrue();
			}
			await("the same data").until(() -> cluster.get(small).status().revision() == writer.status().revision());
		}
	}

	@Test
	void memberWithLessRoomCompactsTheHistoryOfAll(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 0)) {
			int large = cluster.add();
			int small = cluster.add();
			cluster.launch(large);
			cluster.customize((options) -> options.store(StoreOptions.builder().quotaBytes(QUOTA_BYTES).build())
				.earlyCompaction(true)
				.dataDirectory(cluster.directory(small)));
			cluster.start(small);
			KvServer writer = cluster.get(large);
			await("writes of twice the quota").ignoreExceptions()
				.until(() -> writer.store().put("key", ByteString.copyFrom(new byte[QUOTA_BYTES / 5]), TIMEOUT) > 10);

			await("a compaction").until(() -> writer.status().compactRevision() > 0);
			await("a smaller database").until(() -> cluster.get(small).status().space().size() < QUOTA_BYTES);
			assertThat(writer.status().alarms()).isEmpty();
		}
	}

	@Test
	void compactedRevisionsNeverFillTheQuotaOfAnyMember(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 3)) {
			cluster
				.customize((options) -> options.store(StoreOptions.builder().quotaBytes(8 << 20).build())
					.compactionBatchLimit(100)
					.compactionPause(Duration.ofHours(1)))
				.startAll();
			new Overwrites(cluster.get(cluster.follower()).store(), 512, 128).writeAndCompact(12);
			new Overwrites(cluster.get(cluster.leader()).store(), 3, 1).writeAndCompact(12);
			cluster.running().forEach(cluster::awaitService);
			assertThat(cluster.get(0).status().alarms()).isEmpty();
		}
	}

}
