package dev.kvserver.server.internal.store.snapshot;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.internal.store.bolt.BoltReader;
import dev.kvserver.server.internal.store.storage.FormatLevel;

/** Reads the format level that a snapshot file states in its bucket {@code meta}. */
final class SnapshotFormat {

	private SnapshotFormat() {
	}

	/**
	 * Returns the level, which is the lowest one of the build for a file of etcd. Call it
	 * before any other entry is read, since those of another level can look damaged.
	 * @throws UnsupportedFormatException if the build does not support it
	 */
	static int require(BoltReader reader, Path file, Build build) {
		Map<String, String> meta = new HashMap<>();
		reader.read(DatabaseBucket.META.bytes(), (key, value) -> meta.put(text(key), text(value)));
		String stated = meta.getOrDefault(FormatLevel.NAME, Integer.toString(build.minLevel()));
		if (!stated.matches("[1-9]\\d{0,8}")) {
			throw DatabaseCheck.refusal(file, "its format level is invalid");
		}
		int level = Integer.parseInt(stated);
		build.requireSupport("The snapshot " + file, level, meta.getOrDefault(MetaNames.WRITER, ""));
		return level;
	}

	private static String text(byte[] bytes) {
		return new String(bytes, StandardCharsets.UTF_8);
	}

}
