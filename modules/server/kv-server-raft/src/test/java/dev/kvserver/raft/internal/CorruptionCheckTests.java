package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.options.PeerOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A member with other data than the leader is detected, as by an etcd. */
@Tag("integration")
class CorruptionCheckTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	@TempDir
	private Path directory;

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void alarmIsRaisedForTheMemberWithOtherData(boolean initial) throws InvalidProtocolBufferException {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3).startAll()) {
			int corrupt = cluster.follower();
			cluster.get(corrupt).store().put("key", ByteString.copyFromUtf8("value"), TIMEOUT);
			long id = cluster.get(corrupt).status().memberId();
			cluster.stop(corrupt);
			change(cluster.directory(corrupt).resolve("db"));
			int healthy = cluster.follower();
			cluster.stop(healthy);
			// The corrupt member must not win the election, or its data would count.
			cluster.start(healthy, (options) -> check(options, initial));
			cluster.launch(corrupt, (options) -> check(options, initial));
			int leader = cluster.leader();
			await("an alarm")
				.until(() -> ServerInternals.of(cluster.get(leader)).controls().hasAlarm(AlarmType.CORRUPT));
			assertThat(cluster.get(leader).status().alarms())
				.containsExactly(AlarmMember.newBuilder().setMemberID(id).setAlarm(AlarmType.CORRUPT).build());
			assertThatExceptionOfType(EtcdException.class)
				.isThrownBy(() -> cluster.get(leader).store().put("key", ByteString.EMPTY, TIMEOUT))
				.satisfies((ex) -> assertThat(ex.error()).isEqualTo(EtcdError.CORRUPT));
		}
	}

	private static void check(PeerOptions.Builder options, boolean initial) {
		if (initial) {
			options.initialCorruptCheck(true);
		}
		else {
			options.corruptCheckInterval(Duration.ofMillis(100));
		}
	}

	/** Changes the value of the only key. */
	private static void change(Path database) throws InvalidProtocolBufferException {
		try (Storage storage = RocksStorage.open(database, RocksOptions.DEFAULTS);
				Storage.Scan scan = storage.scan(Bucket.KEY, new byte[0], null);
				WriteBatch batch = storage.newBatch()) {
			assertThat(scan.next()).isTrue();
			KeyValue changed = KeyValue.parseFrom(scan.value())
				.toBuilder()
				.setValue(ByteString.copyFromUtf8("other"))
				.build();
			batch.put(Bucket.KEY, scan.key(), changed.toByteArray());
			storage.write(batch);
			storage.flush();
		}
	}

}
