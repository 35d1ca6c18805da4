package dev.kvserver.server.internal.store.mvcc;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.store.mvcc.checkpoint.CheckpointFile;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

class SizeInUseTests {

	private static final int KEYS = 100;

	@TempDir
	Path directory;

	/** The compacted values are larger than the others, so their number says nothing. */
	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void compactionReducesTheSizeInUseAndDefragmentationTheTotal(boolean checkpoint) {
		CheckpointFile file = checkpoint ? new CheckpointFile(new FileDisk(), this.directory.resolve("index"), 1)
				: null;
		try (Storage storage = RocksStorage.open(this.directory.resolve("db"), RocksOptions.DEFAULTS)) {
			try (MvccStore store = MvccStore.open(storage, Fixtures.MVCC_OPTIONS, Runnable::run, file)) {
				putAll(store, 30_000);
				putAll(store, 10_000);
				storage.flush();
				assertThat(store.sizeInUseBytes()).isCloseTo(storage.sizeBytes(), withinPercentage(5));
			}
			long total = storage.sizeBytes();
			try (MvccStore store = MvccStore.open(storage, Fixtures.MVCC_OPTIONS, Runnable::run, file)) {
				assertThat(store.checkpointRevision() > 0).isEqualTo(checkpoint);
				assertThat(store.sizeInUseBytes()).isCloseTo(total, withinPercentage(5));
				store.compact(store.revision(), null);
				do {
					store.compactSome();
					store.commit(store.revision(), 1);
				}
				while (store.isCompacting());
				assertThat(store.sizeInUseBytes()).isCloseTo(total / 4, withinPercentage(5));
				assertThat(storage.sizeBytes()).isGreaterThanOrEqualTo(total);
				storage.defragment();
				assertThat(storage.sizeBytes()).isCloseTo(total / 4, withinPercentage(5));
				assertThat(store.sizeInUseBytes()).isCloseTo(total / 4, withinPercentage(5));
			}
		}
	}

	private static void putAll(MvccStore store, int valueBytes) {
		for (int i = 0; i < KEYS; i++) {
			WriteTxn txn = store.begin();
			byte[] key = ("key" + i).getBytes(StandardCharsets.US_ASCII);
			txn.put(key, new byte[valueBytes], 0);
			txn.end();
		}
		store.commit(store.revision(), 1);
	}

}
