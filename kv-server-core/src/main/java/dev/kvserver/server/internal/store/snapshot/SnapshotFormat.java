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
	 * Returns the file's format level, or the build's lowest level for a file that etcd
	 * wrote. Call this method before reading any other entry, since entries in another
	 * format can look damaged.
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
