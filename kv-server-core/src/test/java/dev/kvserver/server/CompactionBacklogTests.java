package dev.kvserver.server;

import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Compacted revisions never fill a store. The pause between the steps of a removal never
 * ends here, so the writes are always faster.
 */
class CompactionBacklogTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@ParameterizedTest
	@CsvSource({ "false, 512, 1", "false, 3, 1", "false, 512, 128", "true, 3, 1", "true, 512, 128" })
	void compactedRevisionsNeverFillTheQuota(boolean durable, int keys, int putsPerTxn) {
		KvServerOptions.Builder options = options(durable ? 6 << 20 : 2 << 20);
		try (KvServer server = KvServer.open(options.dataDirectory(durable ? this.directory : null).build())) {
			new Overwrites(server.store(), keys, putsPerTxn).writeAndCompact(12);
			assertThat(server.status().alarms()).isEmpty();
		}
	}

	@Test
	void writeThatOnlyFitsAfterTheRemovalWaitsForIt() {
		try (KvServer server = KvServer.open(options(1_200_000).compactionBatchLimit(1).build())) {
			new Overwrites(server.store(), 1, 1).writeAndCompact(1);
			server.store().put("large", ByteString.copyFrom(new byte[1_100_000]), TIMEOUT);
			assertThat(server.status().alarms()).isEmpty();
		}
	}

	/** The early compaction removes far less between two batches than a batch adds. */
	@ParameterizedTest
	@CsvSource({ "512, 128", "3, 3" })
	@Tag("integration")
	void writesWaitForTheEarlyCompaction(int keys, int putsPerTxn) {
		KvServerOptions.Builder options = options(0).memoryBytes(MemoryPlan.SMALL_BYTES).earlyCompaction(true);
		try (KvServer server = KvServer.open(options.compactionBatchLimit(1).build())) {
			Overwrites load = new Overwrites(server.store(), keys, putsPerTxn);
			for (int i = 0; i < 100; i++) {
				load.writeMegabyte();
			}
			assertThat(server.status().compactRevision()).isPositive();
			assertThat(server.status().alarms()).isEmpty();
		}
	}

	@Test
	void historyThatIsNotCompactedFillsTheQuota() {
		try (KvServer server = KvServer.open(options(2 << 20).build())) {
			Overwrites load = new Overwrites(server.store(), 3, 1);
			load.writeAndCompact(1);
			load.writeMegabyte();
			assertThatThrownBy(load::writeMegabyte).hasMessage(EtcdError.NO_SPACE.text());
		}
	}

	private static KvServerOptions.Builder options(long quotaBytes) {
		return KvServerOptions.builder()
			.port(Loopback.PORT)
			.store(StoreOptions.builder().quotaBytes(quotaBytes).build())
			.compactionBatchLimit(100)
			.compactionPause(Duration.ofHours(1));
	}

}
