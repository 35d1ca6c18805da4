package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

import dev.kvserver.api.internal.SavedText;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.GoFiles;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import org.jspecify.annotations.Nullable;

/**
 * The flags for backups. The keys are in a file, since the values of flags and variables
 * are logged.
 */
final class BackupFlags {

	private BackupFlags() {
	}

	/**
	 * Reads the flags and the keys. Does not use the location.
	 * @return the options, {@code null} for no backups
	 * @throws FlagException if a flag cannot be used
	 */
	static @Nullable KvBackup options(FlagValues values) throws FlagException {
		BackupOptions.Restore restore = restore(values);
		values.requireWith("backup-.*", EtcdFlag.BACKUP_LOCATION);
		if (values.isDefault(EtcdFlag.BACKUP_LOCATION)) {
			return null;
		}
		BackupOptions.Builder options = BackupOptions.builder(location(values.text(EtcdFlag.BACKUP_LOCATION)));
		set(values, EtcdFlag.BACKUP_INTERVAL, options::interval);
		set(values, EtcdFlag.BACKUP_SNAPSHOT_INTERVAL, options::snapshotInterval);
		set(values, EtcdFlag.BACKUP_VERIFY_INTERVAL, options::verifyInterval);
		set(values, EtcdFlag.BACKUP_RETENTION, options::retention);
		return options.keys(keys(values.text(EtcdFlag.BACKUP_KEY_FILE))).restore(restore).build();
	}

	static BackupOptions.Restore restore(FlagValues values) throws FlagException {
		String text = values.text(EtcdFlag.BACKUP_RESTORE);
		return switch (text) {
			case "if-empty" -> BackupOptions.Restore.IF_EMPTY;
			case "read-only" -> BackupOptions.Restore.READ_ONLY;
			case "never" -> BackupOptions.Restore.NEVER;
			default -> throw new FlagException(
					"--backup-restore must be never, if-empty or read-only, not " + GoText.quote(text));
		};
	}

	static BackupLocation location(String text) throws FlagException {
		try {
			return BackupLocation.of(text);
		}
		catch (IllegalArgumentException ex) {
			throw new FlagException("--backup-location: " + ex.getMessage());
		}
	}

	private static void set(FlagValues values, EtcdFlag flag, Function<Duration, BackupOptions.Builder> setter)
			throws FlagException {
		try {
			setter.apply(values.duration(flag)).build();
		}
		catch (IllegalArgumentException ex) {
			throw new FlagException("--" + flag.flagName() + " must be between 10ms and 100 years, such as "
					+ flag.defaultText() + "; in a configuration file, it is a number of nanoseconds");
		}
	}

	/** Reads the keys from a file. An empty file name means no encryption. */
	static BackupKeys keys(String file) throws FlagException {
		if (file.isEmpty()) {
			return BackupKeys.NONE;
		}
		try {
			List<String> lines = SavedText.decode(Files.readAllBytes(Path.of(file)), "the file")
				.lines()
				.map(SavedText::withoutMark)
				.filter((line) -> !line.isBlank())
				.toList();
			if (lines.isEmpty()) {
				throw new FlagException(
						"--backup-key-file: " + file + " has no key. Create one with 'openssl rand -base64 32'");
			}
			return BackupKeys.of(lines);
		}
		catch (IOException ex) {
			throw new FlagException("--backup-key-file: " + GoFiles.cannotOpen(file, ex));
		}
		catch (IllegalArgumentException ex) {
			throw new FlagException("--backup-key-file: " + ex.getMessage() + " (" + file + ")");
		}
	}

}
