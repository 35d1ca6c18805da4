package dev.kvserver.spring.boot.server.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;

/**
 * Configuration properties for the embedded server's backups.
 */
@ConfigurationProperties("kv.backup")
@Setting({ Treatment.NEEDED_FOR_IMPORT, Treatment.DEPLOYMENT_ONLY })
public class KvBackupProperties implements KvPropertyGroup {

	/**
	 * Location of the embedded server's backups. Must be the same for all members. Use
	 * 'file:/directory', or 's3://bucket/prefix' with the optional parameters 'endpoint'
	 * and 'region'. A directory needs the dependency kv-backup, and S3 needs
	 * kv-backup-s3. No backups are made by default.
	 */
	@Setting(Treatment.NAMES_DATA)
	private @Nullable String location;

	/**
	 * Maximum time until a change is written to the backup location, provided that the
	 * location is available.
	 */
	private Duration interval = Duration.ofSeconds(10);

	/**
	 * Time between two snapshots. A snapshot is only taken if there were changes.
	 */
	private Duration snapshotInterval = Duration.ofHours(1);

	/**
	 * Time between two verifications. A verification restores the newest backup into a
	 * temporary copy, and compares that copy with the live data.
	 */
	private Duration verifyInterval = Duration.ofHours(6);

	/**
	 * Period within which the store can be restored to any point in time. The newest
	 * verified backup is always kept.
	 */
	@DurationUnit(ChronoUnit.DAYS)
	@Setting(Treatment.DEFAULT_UNIT)
	private Duration retention = Duration.ofDays(7);

	/**
	 * Base64-encoded encryption keys, each 32 bytes long. The first key is used for
	 * encryption, and all keys are used for decryption. The entry 'none' stands for
	 * unencrypted backups. By default, backups are not encrypted.
	 */
	@Setting(Treatment.SECRET)
	private List<String> encryptionKeys = new ArrayList<>();

	/**
	 * When to restore the newest backup at startup. With 'never', it is not restored.
	 * With 'if-empty', it is restored if the server has no data or, in a cluster, if no
	 * member has data. 'read-only' is like 'if-empty', but the server writes no backups,
	 * which is useful for a copy of production. In a cluster, restoring requires the
	 * autopilot.
	 */
	private Restore restore = Restore.NEVER;

	private final S3 s3 = new S3();

	public @Nullable String getLocation() {
		return this.location;
	}

	public void setLocation(@Nullable String location) {
		this.location = location;
	}

	public Duration getInterval() {
		return this.interval;
	}

	public void setInterval(Duration interval) {
		this.interval = interval;
	}

	public Duration getSnapshotInterval() {
		return this.snapshotInterval;
	}

	public void setSnapshotInterval(Duration snapshotInterval) {
		this.snapshotInterval = snapshotInterval;
	}

	public Duration getVerifyInterval() {
		return this.verifyInterval;
	}

	public void setVerifyInterval(Duration verifyInterval) {
		this.verifyInterval = verifyInterval;
	}

	public Duration getRetention() {
		return this.retention;
	}

	public void setRetention(Duration retention) {
		this.retention = retention;
	}

	public List<String> getEncryptionKeys() {
		return this.encryptionKeys;
	}

	public void setEncryptionKeys(List<String> encryptionKeys) {
		this.encryptionKeys = encryptionKeys;
	}

	public Restore getRestore() {
		return this.restore;
	}

	public void setRestore(Restore restore) {
		this.restore = restore;
	}

	public S3 getS3() {
		return this.s3;
	}

	/** When a server restores its newest backup at startup. */
	public enum Restore {

		/** Backups are only restored by hand. */
		NEVER,

		/**
		 * The backup is restored if the server has no data or, in a cluster, if no member
		 * has data.
		 */
		IF_EMPTY,

		/** Like {@link #IF_EMPTY}, but nothing is written to the backup location. */
		READ_ONLY

	}

	/** The credentials for S3. */
	public static class S3 {

		/**
		 * Access key for a location in S3. By default, the AWS SDK finds the credentials,
		 * for example the pod's credentials.
		 */
		@Setting(Treatment.SECRET)
		private @Nullable String accessKey;

		/**
		 * Secret key that belongs to the access key.
		 */
		@Setting(Treatment.SECRET)
		private @Nullable String secretKey;

		public @Nullable String getAccessKey() {
			return this.accessKey;
		}

		public void setAccessKey(@Nullable String accessKey) {
			this.accessKey = accessKey;
		}

		public @Nullable String getSecretKey() {
			return this.secretKey;
		}

		public void setSecretKey(@Nullable String secretKey) {
			this.secretKey = secretKey;
		}

	}

}
