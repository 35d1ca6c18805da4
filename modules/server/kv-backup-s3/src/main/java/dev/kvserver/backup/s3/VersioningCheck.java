package dev.kvserver.backup.s3;

import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleAndOperator;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Warns if a bucket keeps deleted objects and replaced manifests forever. The bucket is
 * only asked if an upload has a version id, which some servers also send although they
 * keep no versions. Thread-safe.
 */
final class VersioningCheck {

	private static final Logger logger = LoggerFactory.getLogger(VersioningCheck.class);

	private final S3Client client;

	private final S3Location location;

	/** The prefix of all keys of the location. */
	private final String root;

	private final AtomicBoolean done = new AtomicBoolean();

	VersioningCheck(S3Client client, S3Location location, String root) {
		this.client = client;
		this.location = location;
		this.root = root;
	}

	/**
	 * Reads the bucket's settings after the first upload that has a version. Never fails.
	 */
	void uploaded(@Nullable String versionId) {
		// A bucket with suspended versioning reports the text "null".
		if (versionId == null || versionId.equals("null") || this.done.getAndSet(true)) {
			return;
		}
		String advice = ("Without a lifecycle rule that has the prefix '%s' and NoncurrentVersionExpiration with "
				+ "NoncurrentDays 1, deleting old backups frees no space, and a manifest gains thousands of versions "
				+ "a day, until the bucket may refuse it")
			.formatted(this.root);
		try {
			if (hasVersioning() && rules().stream().noneMatch(this::expiresOldVersions)) {
				logger.warn("{} has versioning, and keeps all old versions. {}", this.location, advice);
			}
		}
		catch (SdkException | UncheckedIOException ex) {
			logger.info("{} may have versioning. Its settings cannot be checked, which needs s3:GetBucketVersioning "
					+ "and s3:GetLifecycleConfiguration. {}", this.location, advice);
			logger.debug("The settings of the bucket cannot be read", ex);
		}
	}

	private boolean hasVersioning() {
		try {
			return this.client.getBucketVersioning((get) -> get.bucket(this.location.bucket()))
				.status() == BucketVersioningStatus.ENABLED;
		}
		catch (S3Exception ex) {
			if (ex.statusCode() == HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
				return false;
			}
			throw ex;
		}
	}

	private List<LifecycleRule> rules() {
		try {
			return this.client.getBucketLifecycleConfiguration((get) -> get.bucket(this.location.bucket())).rules();
		}
		catch (S3Exception ex) {
			if ("NoSuchLifecycleConfiguration".equals(ex.awsErrorDetails().errorCode())) {
				return List.of();
			}
			throw ex;
		}
	}

	@SuppressWarnings("deprecation") // older rules have their prefix outside of a filter
	private boolean expiresOldVersions(LifecycleRule rule) {
		LifecycleRuleFilter filter = Objects.requireNonNullElseGet(rule.filter(),
				() -> LifecycleRuleFilter.builder().prefix(rule.prefix()).build());
		LifecycleRuleAndOperator conditions = Objects.requireNonNullElseGet(filter.and(),
				() -> LifecycleRuleAndOperator.builder().prefix(filter.prefix()).build());
		// The objects have no tags.
		return rule.status() == ExpirationStatus.ENABLED && rule.noncurrentVersionExpiration() != null
				&& filter.tag() == null && conditions.tags().isEmpty()
				&& this.root.startsWith(Objects.requireNonNullElse(conditions.prefix(), ""));
	}

}
