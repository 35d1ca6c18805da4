package dev.kvserver.etcd.internal;

import java.nio.file.Path;
import java.time.Duration;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Values of flags that have a special meaning in etcd. */
class ServerOptionsTests {

	private final FlagValues values = new FlagValues();

	private final Path directory;

	ServerOptionsTests(@TempDir Path directory) {
		this.directory = directory;
	}

	@Test
	void snapshotCountOfZeroIsTheDefaultOfEtcd() throws FlagException {
		assertThat(options().maxLogEntries()).as("no limit without the flag").isZero();
		this.values.set(EtcdFlag.SNAPSHOT_COUNT, "0");
		assertThat(options().maxLogEntries()).isEqualTo(10_000);
		this.values.set(EtcdFlag.SNAPSHOT_COUNT, "7");
		assertThat(options().maxLogEntries()).isEqualTo(7);
	}

	@Test
	void limitsOfZeroAreTheDefaults() throws FlagException {
		this.values.set(EtcdFlag.MAX_TXN_OPS, "0");
		this.values.set(EtcdFlag.MAX_REQUEST_BYTES, "0");
		assertThat(options().maxTxnOps()).isEqualTo(128);
		assertThat(options().port().maxRequestBytes()).isEqualTo(1536 << 10);
	}

	@Test
	void compactionPauseOfZeroIsTheDefaultOfEtcd() throws FlagException {
		assertThat(options().compactionPause()).isEqualTo(Duration.ofMillis(10));
		this.values.set(EtcdFlag.COMPACTION_SLEEP_INTERVAL, "0");
		assertThat(options().compactionPause()).isEqualTo(Duration.ofMillis(10));
		this.values.set(EtcdFlag.COMPACTION_SLEEP_INTERVAL, "1ms");
		assertThat(options().compactionPause()).isEqualTo(Duration.ofMillis(1));
	}

	@Test
	void v2ApiTurnsOnLeaseCheckpointsAndByDefaultCompaction() throws FlagException {
		CompactionPolicy never = options().compactionPolicy();
		this.values.set(EtcdFlag.ENABLE_V2, "true");
		assertThat(options().leaseCheckpoint()).isTrue();
		assertThat(options().compactionPolicy())
			.isEqualTo(new CompactionPolicy.Periodic(Duration.ofHours(1), 16 << 20));
		this.values.set(EtcdFlag.AUTO_COMPACTION_RETENTION, "1h");
		assertThat(options().compactionPolicy()).isEqualTo(new CompactionPolicy.Periodic(Duration.ofHours(1), 0));
		this.values.set(EtcdFlag.AUTO_COMPACTION_RETENTION, "0");
		assertThat(options().compactionPolicy()).isEqualTo(never);
	}

	@Test
	void v2ApiCompactsEarlyUnlessAllHistoryIsKept() throws FlagException {
		this.values.set(EtcdFlag.ENABLE_V2, "true");
		assertThat(options().earlyCompaction()).isTrue();
		this.values.set(EtcdFlag.AUTO_COMPACTION_RETENTION, "0");
		assertThat(options().earlyCompaction()).isFalse();
		this.values.set(EtcdFlag.AUTO_COMPACTION_RETENTION, "2h");
		assertThat(options().earlyCompaction()).isTrue();
		this.values.set(EtcdFlag.ENABLE_V2, "false");
		assertThat(options().earlyCompaction()).isFalse();
	}

	@Test
	void memoryIsMostOfTheHeapAndHasToFit() throws FlagException {
		assertThat(options().memoryBytes()).isGreaterThan(MemoryPlan.heapBytes() / 4 * 3);
		this.values.set(EtcdFlag.MEMORY_BYTES, "100000000");
		assertThat(options().memoryBytes()).isEqualTo(100_000_000);
		this.values.set(EtcdFlag.MAX_REQUEST_BYTES, "20000000");
		assertThatExceptionOfType(FlagException.class).isThrownBy(this::options)
			.withMessageContainingAll("Set --memory-bytes to at least", "or lower --max-request-bytes");
		this.values.set(EtcdFlag.MAX_REQUEST_BYTES, "3000000");
		assertThat(options().memoryBytes()).isEqualTo(100_000_000);
	}

	@Test
	void otherOriginsAreOnlyAllowedByTheFlag() throws FlagException {
		assertThat(options().port().httpAccess()).isEqualTo(HttpAccess.SAME_ORIGIN);
		this.values.set(EtcdFlag.CORS, "*");
		assertThat(options().port().httpAccess()).isEqualTo(HttpAccess.ANY);
		this.values.set(EtcdFlag.CORS, "https://admin.example.com, HTTP://Localhost:3000/,http://[::1]:80");
		assertThat(options().port().httpAccess().origins()).containsOnly("https://admin.example.com",
				"http://localhost:3000", "http://[::1]");
		this.values.set(EtcdFlag.CORS, "https://[::1],http://[FD00::1]:3000/");
		assertThat(options().port().httpAccess().origins()).containsOnly("https://[::1]", "http://[fd00::1]:3000");
		this.values.set(EtcdFlag.CORS, "");
		assertThat(options().port().httpAccess()).isEqualTo(HttpAccess.SAME_ORIGIN);
	}

	@Test
	void emptyFlagsOfTemplatesSelectTheDefault() throws FlagException {
		KvServerOptions defaults = options();
		this.values.set(EtcdFlag.AUTH_TOKEN, "");
		this.values.set(EtcdFlag.AUTO_COMPACTION_RETENTION, "");
		assertThat(options()).isEqualTo(defaults);
		this.values.set(EtcdFlag.GRPC_KEEPALIVE_TIMEOUT, "0");
		assertThat(options().port().keepalive().time()).isZero();
	}

	private KvServerOptions options() throws FlagException {
		return ServerOptions.of(this.values, new EtcdDirectories(this.directory, null), null);
	}

}
