package dev.kvserver.backup.s3;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupStore;
import org.jspecify.annotations.Nullable;

/**
 * A prefix in a bucket. What is {@code null} here is taken from the environment, as by
 * all tools of AWS: variables such as {@code AWS_ACCESS_KEY_ID}, the profile, or the
 * identity of the pod.
 */
public final class S3Location implements BackupLocation {

	private static final Pattern FORM = Pattern.compile("s3://([\\w.-]{3,255})((?:/[^/?@\\s]+)*)/?(?:\\?(.*))?");

	private final Values values;

	private S3Location(String bucket, String prefix, @Nullable URI endpoint, @Nullable String region,
			@Nullable String accessKey, @Nullable String secretKey) {
		if (Strings.nullToEmpty(accessKey).isBlank() != Strings.nullToEmpty(secretKey).isBlank()) {
			throw new IllegalArgumentException("expected both an access key and a secret key");
		}
		this.values = new Values(bucket, prefix, endpoint, region, accessKey, secretKey);
	}

	/**
	 * Parses {@code s3://bucket/prefix}. Errors never quote the text, since a URL may
	 * contain credentials.
	 */
	public static S3Location parse(String text) {
		Matcher parts = FORM.matcher(text);
		if (!parts.matches() || (parts.group(2) + "/").matches(".*/\\.\\.?/.*")) {
			throw new IllegalArgumentException("expected s3://bucket/prefix, without credentials. Name another server "
					+ "than Amazon's as in s3://bucket/prefix?endpoint=https://host:9000");
		}
		URI endpoint = null;
		String region = null;
		for (String parameter : Splitter.on('&').omitEmptyStrings().split(Strings.nullToEmpty(parts.group(3)))) {
			String value = URLDecoder.decode(parameter.substring(parameter.indexOf('=') + 1), StandardCharsets.UTF_8);
			if (parameter.startsWith("endpoint=")) {
				endpoint = endpoint(value);
			}
			else if (parameter.matches("region=[\\w-]+")) {
				region = value;
			}
			else {
				throw new IllegalArgumentException("expected only the parameters endpoint=URL and region=NAME");
			}
		}
		return new S3Location(parts.group(1), parts.group(2).replaceFirst("^/", ""), endpoint, region, null, null);
	}

	static URI endpoint(String text) {
		if (!text.matches("https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+])(:\\d{1,5})?(/[\\w./-]*)?")) {
			throw new IllegalArgumentException("expected an endpoint such as https://host:9000, without credentials");
		}
		return URI.create(text);
	}

	/** The bucket, which has to exist. */
	public String bucket() {
		return this.values.bucket();
	}

	/** The folder without a slash at either end; empty for the whole bucket. */
	public String prefix() {
		return this.values.prefix();
	}

	/** The URL of a server other than Amazon's. */
	public @Nullable URI endpoint() {
		return this.values.endpoint();
	}

	/** The region; if the environment has none either, {@code us-east-1}. */
	public @Nullable String region() {
		return this.values.region();
	}

	/** The id of the credentials. */
	public @Nullable String accessKey() {
		return this.values.accessKey();
	}

	/** Their secret, given together with the id. */
	public @Nullable String secretKey() {
		return this.values.secretKey();
	}

	/**
	 * Returns a copy that does not take its credentials from the environment.
	 * @param id the access key
	 * @param secret the secret key
	 * @return the copy
	 */
	public S3Location withCredentials(String id, String secret) {
		return new S3Location(bucket(), prefix(), endpoint(), region(), id, secret);
	}

	@Override
	public BackupStore open() {
		return new S3Store(this);
	}

	@Override
	public String toString() {
		return "s3://" + bucket() + (prefix().isEmpty() ? "" : "/" + prefix())
				+ ((endpoint() != null) ? "?endpoint=" + endpoint() : "");
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof S3Location that && this.values.equals(that.values);
	}

	@Override
	public int hashCode() {
		return this.values.hashCode();
	}

	/** The settings, by which instances are compared. */
	private record Values(String bucket, String prefix, @Nullable URI endpoint, @Nullable String region,
			@Nullable String accessKey, @Nullable String secretKey) {
	}

}
