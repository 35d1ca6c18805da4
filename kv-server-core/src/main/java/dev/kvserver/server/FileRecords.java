package dev.kvserver.server;

import java.nio.file.Path;
import java.time.Instant;

/**
 * The records behind the descriptions of saved data. They have the names of their
 * interfaces, which {@code toString()} prints.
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
