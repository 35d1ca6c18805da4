package dev.kvserver.spring.boot.server.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;

/**
 * Configuration properties of the backups of the embedded server.
 */
@ConfigurationProperties("kv.backup")
public class KvBackupProperties implements KvPropertyGroup {

	/**
	 * Location of the backups of the embedded server, the same for all members:
	 * 'file:/directory', or 's3://bucket/prefix' with the optional parameters 'endpoint'
	 * and 'region'. A directory needs the dependency kv-backup, and S3 needs
	 * kv-backup-s3. No backups are made by default.
	 */
	private @Nullable String location;

	/**
	 * Maximum age of changes that are not archived yet, while the location works.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration interval = Duration.ofSeconds(10);

	/**
	 * Time between two snapshots, if there were changes.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration snapshotInterval = Duration.ofHours(1);

	/**
	 * Time between two verifications, which restore the newest backup aside and compare
	 * it with the live data.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration verifyInterval = Duration.ofHours(6);

	/**
	 * How far back any moment can be restored. The newest verified backup is always kept.
	 */
	@DurationUnit(ChronoUnit.DAYS)
	private Duration retention = Duration.ofDays(7);

	/**
	 * Encryption keys of 32 bytes in Base64. The first one encrypts, and all of them
	 * decrypt. The entry 'none' stands for backups that are not encrypted, which is the
	 * default.
	 */
	private List<String> encryptionKeys = new ArrayList<>();

	/**
	 * When to start with the newest backup: 'never', or 'if-empty' when the server or all
	 * members of its cluster have no data. 'read-only' does the same, but makes no
	 * backups, as for a copy of production. A cluster needs the autopilot for that.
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

	/** When a server starts with its newest backup. */
	public enum Restore {

		/** Backups are only restored by hand. */
		NEVER,

		/** If the server has no data, or no member of its cluster has any. */
		IF_EMPTY,

		/** The same, but nothing is written to the location. */
		READ_ONLY

	}

	/** The credentials for S3. */
	public static class S3 {

		/**
		 * Access key for a location in S3. By default, the AWS SDK finds the credentials,
		 * for example those of the pod.
		 */
		private @Nullable String accessKey;

		/**
		 * Secret key that belongs to the access key.
		 */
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
