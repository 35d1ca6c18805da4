package dev.kvserver.backup;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.server.backup.KvBackup;

/**
 * How a server makes backups. Pass it to {@code StoreOptions.Builder.backup}. Durations
 * are between 10 milliseconds and 100 years.
 */
public final class BackupOptions extends KvOptions<BackupOptions.Builder> implements KvBackup {

	private BackupOptions(Builder builder) {
		super(builder);
		check(interval(), "interval");
		check(snapshotInterval(), "snapshotInterval");
		check(verifyInterval(), "verifyInterval");
		check(retention(), "retention");
	}

	/** Returns a builder with the defaults, for the given {@link #location()}. */
	public static Builder builder(BackupLocation location) {
		return new Builder(location);
	}

	/** Where the backups are stored. */
	public BackupLocation location() {
		return this.values.location;
	}

	/**
	 * The longest time that a change waits to be archived, as long as the location is
	 * available. Default 10 seconds.
	 */
	public Duration interval() {
		return this.values.interval;
	}

	/** The time between two snapshots, if there were changes. Default one hour. */
	public Duration snapshotInterval() {
		return this.values.snapshotInterval;
	}

	/** The time between two verifications. Default 6 hours. */
	public Duration verifyInterval() {
		return this.values.verifyInterval;
	}

	/** How far back a point-in-time restore can reach. Default 7 days. */
	public Duration retention() {
		return this.values.retention;
	}

	/** The keys for encryption. Default none. */
	public BackupKeys keys() {
		return this.values.keys;
	}

	/** When a server starts with the newest backup. Default never. */
	public Restore restore() {
		return this.values.restore;
	}

	private static void check(Duration value, String name) {
		Checks.require(value.compareTo(Duration.ofMillis(10)) >= 0 && value.toDays() <= 36_500, name, value,
				"from 10 ms to 100 years");
	}

	@Override
	public boolean restoresIfEmpty() {
		return restore() != Restore.NEVER;
	}

	@Override
	public boolean readOnly() {
		return restore() == Restore.READ_ONLY;
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("location", location(), "interval", interval(), "snapshotInterval", snapshotInterval(),
				"verifyInterval", verifyInterval(), "retention", retention(), "keys", keys(), "restore", restore());
	}

	/** When a server starts with the newest backup. */
	public enum Restore {

		/** Backups are only restored by hand. */
		NEVER,

		/**
		 * The newest backup is restored if the server has no data or, in a cluster, if no
		 * member has data.
		 */
		IF_EMPTY,

		/** Like {@link #IF_EMPTY}, but never writes to the location. */
		READ_ONLY

	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private final BackupLocation location;

		private Duration interval = Duration.ofSeconds(10);

		private Duration snapshotInterval = Duration.ofHours(1);

		private Duration verifyInterval = Duration.ofHours(6);

		private Duration retention = Duration.ofDays(7);

		private BackupKeys keys = BackupKeys.NONE;

		private Restore restore = Restore.NEVER;

		private Builder(BackupLocation location) {
			this.location = location;
		}

		/** Sets {@link BackupOptions#interval()}. */
		public Builder interval(Duration value) {
			this.interval = value;
			return this;
		}

		/** Sets {@link BackupOptions#snapshotInterval()}. */
		public Builder snapshotInterval(Duration value) {
			this.snapshotInterval = value;
			return this;
		}

		/** Sets {@link BackupOptions#verifyInterval()}. */
		public Builder verifyInterval(Duration value) {
			this.verifyInterval = value;
			return this;
		}

		/** Sets {@link BackupOptions#retention()}. */
		public Builder retention(Duration value) {
			this.retention = value;
			return this;
		}

		/** Sets {@link BackupOptions#keys()}. */
		public Builder keys(BackupKeys value) {
			this.keys = value;
			return this;
		}

		/** Sets {@link BackupOptions#restore()}. */
		public Builder restore(Restore value) {
			this.restore = value;
			return this;
		}

		@Override
		public BackupOptions build() {
			return new BackupOptions(this);
		}

	}

}
