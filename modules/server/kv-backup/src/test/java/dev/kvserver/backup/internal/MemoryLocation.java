package dev.kvserver.backup.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupStore;
import org.jspecify.annotations.Nullable;

/**
 * One server's connection to a location in memory, for simulations on one thread.
 *
 * @param objects the content of the location, by name
 * @param before is told before each access whether it writes, and can fail it
 * @param written is called with the name of each object that was stored
 */
public record MemoryLocation(NavigableMap<String, byte[]> objects, Consumer<Boolean> before,
		Consumer<String> written) implements BackupLocation, BackupStore {

	/** Returns the failure of a location that does not respond. */
	public static BackupException outage() {
		return new BackupException(BackupException.Kind.UNAVAILABLE, "The location does not respond", null);
	}

	@Override
	public BackupStore open() {
		return this;
	}

	@Override
	public void put(String name, Path content) {
		this.before.accept(true);
		try {
			this.objects.put(name, Files.readAllBytes(content));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		this.written.accept(name);
	}

	@Override
	public @Nullable InputStream get(String name) {
		this.before.accept(false);
		byte[] content = this.objects.get(name);
		return (content != null) ? new ByteArrayInputStream(content) : null;
	}

	@Override
	public Map<String, Long> list(String folder) {
		this.before.accept(false);
		Map<String, Long> sizes = new TreeMap<>();
		this.objects.subMap(folder, folder + "~").forEach((name, content) -> sizes.put(name, (long) content.length));
		return sizes;
	}

	@Override
	public List<String> folders() {
		return list("").keySet().stream().map((name) -> name.split("/", -1)[0]).distinct().toList();
	}

	@Override
	public void delete(String name) {
		this.before.accept(true);
		this.objects.remove(name);
	}

	@Override
	public void deleteUnfinished(Instant time) {
		// An upload is one step.
	}

	@Override
	public void close() {
		// Nothing is held.
	}

	@Override
	public String toString() {
		return "memory:";
	}

}
