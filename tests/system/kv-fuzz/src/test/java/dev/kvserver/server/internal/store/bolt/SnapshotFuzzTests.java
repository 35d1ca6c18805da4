package dev.kvserver.server.internal.store.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.fuzz.FuzzTarget;
import dev.kvserver.fuzz.Parts;
import dev.kvserver.fuzz.Samples;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.access.StoreReset;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The restore of a snapshot file, which is refused or gives a server that works. An input
 * has the pages of the file, and gets correct checksums.
 */
class SnapshotFuzzTests extends FuzzTarget {

	@Override
	protected void read(byte[] input) throws IOException {
		Engine engine;
		try {
			engine = restore(input);
		}
		catch (StorageException | UnsupportedFormatException ex) {
			return;
		}
		try (engine) {
			KvStore store = engine.embedded();
			store.range(Requests.prefix(ByteString.EMPTY).build()).join();
			store.put(Requests.put(Samples.KEY, Samples.KEY, 0)).join();
			store.deleteRange(Requests.deletePrefix(ByteString.EMPTY)).join();
			StoreReset.compact(store, engine.store().revision());
		}
	}

	@Override
	protected List<byte[]> seeds() throws IOException {
		try (KvServer server = KvServer.open(Samples.withUser().build())) {
			Samples.write(server.store());
			byte[] small = save(server);
			server.admin().compact(3);
			// These need a branch and pages of overflow.
			for (int i = 0; i < 3; i++) {
				server.store().put(Requests.put(Samples.KEY, ByteString.copyFrom(new byte[4_000]), 0)).join();
			}
			return List.of(small, save(server));
		}
	}

	@Test
	void seedsAreRestored() throws IOException {
		for (byte[] seed : seeds()) {
			try (Engine engine = restore(seed)) {
				assertThat(engine.embedded().range(Requests.range(Samples.KEY)).join().getCount()).isOne();
			}
		}
	}

	private byte[] save(KvServer server) throws IOException {
		Files.deleteIfExists(file());
		byte[] saved = Files.readAllBytes(server.saveSnapshot(file()).file());
		return Parts.fromBlocks(Arrays.copyOf(saved, saved.length - saved.length % BoltFormat.PAGE_BYTES),
				BoltFormat.PAGE_BYTES);
	}

	/** Starts an engine in memory, which is much quicker than a server on a disk. */
	private Engine restore(byte[] input) throws IOException {
		byte[] pages = Parts.toBlocks(input, BoltFormat.PAGE_BYTES);
		ByteBuffer buffer = ByteBuffer.wrap(pages).order(ByteOrder.LITTLE_ENDIAN);
		for (int page = 0; page < Math.min(BoltFormat.FIRST_PAGE, pages.length / BoltFormat.PAGE_BYTES); page++) {
			int at = page * BoltFormat.PAGE_BYTES + BoltFormat.PAGE_HEADER_BYTES;
			buffer.putLong(at + BoltFormat.META_BYTES - Long.BYTES, BoltFormat.checksum(buffer, at));
		}
		Files.write(file(), Bytes.concat(pages, Hashing.sha256().hashBytes(pages).asBytes()));
		DataOpener opener = new DataOpener(DiskOptions.DEFAULT);
		opener.setStart(new DataStart(RestoreOptions.of(file()), false, true));
		return Engine.open(KvServerOptions.builder().build(), opener, OwnLog.INSTANCE, () -> {
		});
	}

	private Path file() {
		return this.directory.resolve("snapshot.db");
	}

}
