package dev.kvserver.backup.internal;

import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupStore;
import org.jspecify.annotations.Nullable;

import static dev.kvserver.testing.Waiting.await;

/** A directory that fails on purpose, and records what is written. */
final class FaultyLocation implements BackupLocation {

	final List<String> written = new CopyOnWriteArrayList<>();

	final AtomicInteger listings = new AtomicInteger();

	/** Receives the operation and the name before each call; may throw or block. */
	volatile BiConsumer<String, String> before = (operation, name) -> {
	};

	/** The same after an object was written. */
	volatile Consumer<String> afterPut = (name) -> {
	};

	/** Can replace the content of a download. */
	volatile BiFunction<String, InputStream, InputStream> transfer = (name, content) -> content;

	private final Path directory;

	FaultyLocation(Path directory) {
		this.directory = directory;
	}

	static BackupException outage() {
		return new BackupException(BackupException.Kind.UNAVAILABLE, "The bucket does not respond", null);
	}

	void fail(String... operations) {
		this.before = (operation, name) -> {
			if (List.of(operations).contains(operation)) {
				throw outage();
			}
		};
	}

	void failAll() {
		fail("put", "get", "list", "delete");
	}

	void recover() {
		fail();
	}

	/** Waits until that many rounds have begun and ended. */
	void awaitRounds(int count) {
		int goal = this.listings.get() + count + 1;
		await(count + " rounds").until(() -> this.listings.get() >= goal);
	}

	@Override
	public BackupStore open() {
		BackupStore real = BackupLocation.of(this.directory.toUri().toString()).open();
		return new BackupStore() {

			@Override
			public void put(String name, Path content) {
				FaultyLocation.this.before.accept("put", name);
				real.put(name, content);
				FaultyLocation.this.written.add(name);
				FaultyLocation.this.afterPut.accept(name);
			}

			@Override
			public @Nullable InputStream get(String name) {
				FaultyLocation.this.before.accept("get", name);
				InputStream content = real.get(name);
				return (content != null) ? FaultyLocation.this.transfer.apply(name, content) : null;
			}

			@Override
			public Map<String, Long> list(String folder) {
				FaultyLocation.this.listings.addAndGet(folder.equals(Manifest.FOLDER) ? 1 : 0);
				FaultyLocation.this.before.accept("list", folder);
				return real.list(folder);
			}

			@Override
			public void forEach(String folder, ObjLongConsumer<String> visitor) {
				FaultyLocation.this.before.accept("list", folder);
				real.forEach(folder, visitor);
			}

			@Override
			public List<String> folders() {
				FaultyLocation.this.before.accept("list", "");
				return real.folders();
			}

			@Override
			public void delete(String name) {
				FaultyLocation.this.before.accept("delete", name);
				real.delete(name);
			}

			@Override
			public void deleteUnfinished(Instant time) {
				real.deleteUnfinished(time);
			}

			@Override
			public void close() {
				real.close();
			}

		};
	}

	@Override
	public String toString() {
		return "file:" + this.directory;
	}

}
