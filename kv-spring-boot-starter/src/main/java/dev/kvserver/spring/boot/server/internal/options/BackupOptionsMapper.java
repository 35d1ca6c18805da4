package dev.kvserver.spring.boot.server.internal.options;

import java.util.Locale;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.backup.s3.S3Location;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.settings.PathProperty;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.properties.KvBackupProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Adds backups to the options of the server. The backup modules are optional, so only the
 * nested classes refer to their types.
 */
public final class BackupOptionsMapper {

	public static final String BACKUP_CLASS = "dev.kvserver.backup.BackupOptions";

	private static final String RESTORE = "kv.backup.restore";

	private BackupOptionsMapper() {
	}

	/** Returns the options with the backups that the properties ask for, if any. */
	public static KvServerOptions addTo(KvServerOptions options, KvBackupProperties properties,
			@Nullable ClassLoader loader) {
		String location = properties.getLocation();
		boolean restores = properties.getRestore() != KvBackupProperties.Restore.NEVER;
		String restore = properties.getRestore().name().toLowerCase(Locale.ROOT).replace('_', '-');
		if (options.store().database() != null && (restores || StringUtils.hasText(location))) {
			throw new InvalidPropertiesException(
					"'kv.backup' is set, but the backups of a store in a database are the database's own.",
					"Remove the properties 'kv.backup.*', and include the tables of "
							+ options.store().database().location()
							+ " in the backups of the database (see docs/operate/database.md#restoring).");
		}
		if (!StringUtils.hasText(location)) {
			if (restores) {
				throw new InvalidConfigurationPropertyValueException(RESTORE, restore,
						"There are no backups to restore. Set 'kv.backup.location', or remove this property.");
			}
			return options;
		}
		PeerOptions peers = options.cluster().peers();
		if (restores && peers != null && peers.autopilot() == null) {
			throw new InvalidConfigurationPropertyValueException(RESTORE, restore,
					"Only the autopilot can tell that no member has data. Leave 'kv.cluster.autopilot' on, "
							+ "or remove this property and restore by hand.");
		}
		if (!ClassUtils.isPresent(BACKUP_CLASS, loader)) {
			throw new InvalidPropertiesException(
					"'kv.backup.location' is set, but its module is not on the class path.",
					"Add the dependency 'dev.kvserver:kv-backup', and for S3 'dev.kvserver:kv-backup-s3'.");
		}
		return options.toBuilder().backup(WithModule.backup(location.strip(), properties)).build();
	}

	private static <T> T convertSecret(String property, Supplier<T> conversion) {
		try {
			return conversion.get();
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidPropertiesException("'%s' cannot be used: %s.".formatted(property, ex.getMessage()),
					"Correct this, or remove the property. Its value is not shown, since it may contain a secret.");
		}
	}

	/** Only loaded if {@code kv-backup} is on the class path. */
	private static final class WithModule {

		static KvBackup backup(String text, KvBackupProperties properties) {
			BackupLocation parsed = convertSecret("kv.backup.location", () -> BackupLocation.of(text));
			if (text.startsWith("file:")) {
				OptionsMapper.convert("kv.backup.location", text, () -> PathProperty.parse(text));
			}
			BackupLocation location = text.startsWith("s3:") ? WithS3.logIn(parsed, properties.getS3()) : parsed;
			BackupKeys keys = convertSecret("kv.backup.encryption-keys",
					() -> BackupKeys.of(properties.getEncryptionKeys()));
			return OptionsMapper
				.of("kv.backup",
						BackupOptions.builder(location)
							.keys(keys)
							.restore(BackupOptions.Restore.valueOf(properties.getRestore().name())))
				.set("interval", properties.getInterval(), BackupOptions.Builder::interval)
				.set("snapshot-interval", properties.getSnapshotInterval(), BackupOptions.Builder::snapshotInterval)
				.set("verify-interval", properties.getVerifyInterval(), BackupOptions.Builder::verifyInterval)
				.set("retention", properties.getRetention(), BackupOptions.Builder::retention)
				.get()
				.build();
		}

	}

	/** Only loaded if {@code kv-backup-s3} is on the class path. */
	private static final class WithS3 {

		static BackupLocation logIn(BackupLocation location, KvBackupProperties.S3 properties) {
			String id = properties.getAccessKey();
			String secret = properties.getSecretKey();
			if (StringUtils.hasText(id) && StringUtils.hasText(secret)) {
				return ((S3Location) location).withCredentials(id, secret);
			}
			if (StringUtils.hasText(id) || StringUtils.hasText(secret)) {
				throw new InvalidPropertiesException(
						"Only one of 'kv.backup.s3.access-key' and 'kv.backup.s3.secret-key' is set.",
						"Set both, or neither to let the AWS SDK find the credentials.");
			}
			return location;
		}

	}

}
