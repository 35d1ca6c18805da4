package dev.kvserver.server;

import java.nio.file.Path;
import java.time.Instant;

/**
 * The records that implement {@code KvSnapshot} and {@code SetAside}. Each record has the
 * same name as its interface, because {@code toString()} prints that name.
 */
final class FileRecords {

	private FileRecords() {
	}

	record KvSnapshot(Path file, long sizeBytes, long revision) implements dev.kvserver.server.KvSnapshot {

	}

	record SetAside(String name, Instant time, KvDataDirectory data, long clusterId, long memberId,
			long sizeBytes) implements KvDataDirectory.SetAside {

	}

}
