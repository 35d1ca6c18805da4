package dev.kvserver.etcd;

import java.nio.file.Path;
import java.time.Duration;

import dev.kvserver.etcd.flags.EtcdFlag;
import dev.kvserver.etcd.flags.FlagValues;
import dev.kvserver.server.flags.FlagException;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Values of flags that have a special meaning in etcd. */
class ServerOptionsTests {

	private final FlagValues values = new FlagValues();

	private final Path directory;

	ServerOptionsTests(@TempDir Path directory) {
		this.directory = directory;
	}

	@Test
	void snapshotCountOfZeroIsTheDefaultOfEtcd() throws FlagException {
		assertThat(options().log().flush().entriesMax()).as("no limit without the flag").isZero();
		this.values.set(EtcdFlag.SNAPSHOT_COUNT, "0");
		assertThat(options().log().flush().entriesMax()).isEqualTo(10_000);
		this.values.set(EtcdFlag.SNAPSHOT_COUNT, "7");
		assertThat(options().log().flush().entriesMax()).isEqualTo(7);
	}

	@Test
	void compactionPauseOfZeroIsTheDefaultOfEtcd() throws FlagException {
		assertThat(options().compaction().pause()).isEqualTo(Duration.ofMillis(10));
		this.values.set(EtcdFlag.COMPACTION_SLEEP_INTERVAL, "0");
		assertThat(options().compaction().pause()).isEqualTo(Duration.ofMillis(10));
		this.values.set(EtcdFlag.COMPACTION_SLEEP_INTERVAL, "1ms");
		assertThat(options().compaction().pause()).isEqualTo(Duration.ofMillis(1));
	}

	private KvServerOptions options() throws FlagException {
		return ServerOptions.of(this.values, new EtcdDirectories(this.directory, null), null);
	}

}
