package dev.kvserver.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvSpi;
import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.backup.BackupSource;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.backup.TimelineHead;

/**
 * How a server makes backups. Pass it to {@code StoreOptions.withBackup}. Durations are
 * between 10 milliseconds and 100 years.
 *
 * @param location where the backups are
 * @param interval the age up to which changes are not archived yet, while the location
 * works. Default 10 seconds
 * @param snapshotInterval the time between two snapshots, if there were changes. Default
 * one hour
 * @param verifyInterval the time between two verifications. Default 6 hours
 * @param retention how far back any moment can be restored. Default 7 days
 * @param keys the keys for encryption. Default none
 * @param restore when a server starts with the newest backup. Default never
 */
public record BackupOptions(BackupLocation location, Duration interval, Duration snapshotInterval,
		Duration verifyInterval, Duration retention, BackupKeys keys, Restore restore) implements KvBackup {

	/**
	 * Checks every value.
	 * @throws IllegalArgumentException naming the option and the value
	 */
	public BackupOptions {
		check(interval, "interval");
		check(snapshotInterval, "snapshotInterval");
		check(verifyInterval, "verifyInterval");
		check(retention, "retention");
	}

	private static void check(Duration value, String name) {
		if (value.compareTo(Duration.ofMillis(10)) < 0 || value.toDays() > 36_500) {
			throw new IllegalArgumentException(name + ": " + value + " (expected: from 10 ms to 100 years)");
		}
	}

	/**
	 * Returns the defaults.
	 * @param location where the backups are
	 * @return the options
	 */
	public static BackupOptions of(BackupLocation location) {
		return new BackupOptions(location, Duration.ofSeconds(10), Duration.ofHours(1), Duration.ofHours(6),
				Duration.ofDays(7), BackupKeys.NONE, Restore.NEVER);
	}

	/** Returns a copy with another {@link #interval()}. */
	public BackupOptions withInterval(Duration value) {
		return new BackupOptions(this.location, value, this.snapshotInterval, this.verifyInterval, this.retention,
				this.keys, this.restore);
	}

	/** Returns a copy with another {@link #snapshotInterval()}. */
	public BackupOptions withSnapshotInterval(Duration value) {
		return new BackupOptions(this.location, this.interval, value, this.verifyInterval, this.retention, this.keys,
				this.restore);
	}

	/** Returns a copy with another {@link #verifyInterval()}. */
	public BackupOptions withVerifyInterval(Duration value) {
		return new BackupOptions(this.location, this.interval, this.snapshotInterval, value, this.retention, this.keys,
				this.restore);
	}

	/** Returns a copy with another {@link #retention()}. */
	public BackupOptions withRetention(Duration value) {
		return new BackupOptions(this.location, this.interval, this.snapshotInterval, this.verifyInterval, value,
				this.keys, this.restore);
	}

	/** Returns a copy with another {@link #keys()}. */
	public BackupOptions withKeys(BackupKeys value) {
		return new BackupOptions(this.location, this.interval, this.snapshotInterval, this.verifyInterval,
				this.retention, value, this.restore);
	}

	/** Returns a copy with another {@link #restore()}. */
	public BackupOptions withRestore(Restore value) {
		return new BackupOptions(this.location, this.interval, this.snapshotInterval, this.verifyInterval,
				this.retention, this.keys, value);
	}

	@Override
	@KvSpi
	public @Nullable Fetched fetch(BackupOwner owner) {
		return NewestBackup.fetch(this, owner);
	}

	@Override
	@KvSpi
	public Running start(BackupSource source) {
		return RunningBackups.start(this, source);
	}

	@Override
	@KvSpi
	public boolean restoresIfEmpty() {
		return this.restore != Restore.NEVER;
	}

	@Override
	@KvSpi
	public boolean readOnly() {
		return this.restore == Restore.READ_ONLY;
	}

	@Override
	@KvSpi
	public Map<String, String> settings() {
		return Map.ofEntries(setting("location", this.location), setting("interval", this.interval),
				setting("snapshot-interval", this.snapshotInterval), setting("verify-interval", this.verifyInterval),
				setting("retention", this.retention), setting("restore", this.restore),
				setting("encryption-keys", this.keys));
	}

	private static Map.Entry<String, String> setting(String name, Object value) {
		return Map.entry("kv.backup." + name, value.toString());
	}

	@Override
	@KvSpi
	public List<TimelineHead> heads() {
		try (Repository repository = new Repository(this.location, this.keys)) {
			return Catalog.readHeads(repository);
		}
	}

	@Override
	@KvSpi
	public void probe(BackupOwner asking) {
		try (Repository repository = new Repository(this.location, this.keys);
				Workspace workspace = new Workspace(asking.workDirectory(), 0)) {
			repository.writeProbe(workspace);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** When a server starts with the newest backup. */
	public enum Restore {

		/** Backups are only restored by hand. */
		NEVER,

		/** If it has no data, or no member of its cluster has any. */
		IF_EMPTY,

		/** Like {@link #IF_EMPTY}, but never writes to the location. */
		READ_ONLY

	}

}
