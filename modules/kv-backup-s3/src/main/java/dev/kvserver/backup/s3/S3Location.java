package dev.kvserver.backup.s3;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvSpi;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupStore;

/**
 * A prefix in a bucket. What is {@code null} here is taken from the environment, as by
 * all tools of AWS: variables such as {@code AWS_ACCESS_KEY_ID}, the profile, or the
 * identity of the pod.
 *
 * @param bucket the bucket, which has to exist
 * @param prefix the folder without a slash at either end; empty for the whole bucket
 * @param endpoint the URL of a server other than Amazon's
 * @param region the region; if the environment has none either, {@code us-east-1}
 * @param accessKey the id of the credentials
 * @param secretKey their secret, given together with the id
 */
public record S3Location(String bucket, String prefix, @Nullable URI endpoint, @Nullable String region,
		@Nullable String accessKey, @Nullable String secretKey) implements BackupLocation {

	private static final Pattern FORM = Pattern.compile("s3://([\\w.-]{3,255})((?:/[^/?@\\s]+)*)/?(?:\\?(.*))?");

	/**
	 * Checks the values.
	 * @throws IllegalArgumentException if only a part of the credentials is given
	 */
	public S3Location {
		if (Strings.nullToEmpty(accessKey).isBlank() != Strings.nullToEmpty(secretKey).isBlank()) {
			throw new IllegalArgumentException("expected both an access key and a secret key");
		}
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

	/**
	 * Returns a copy that does not take its credentials from the environment.
	 * @param id the access key
	 * @param secret the secret key
	 * @return the copy
	 */
	public S3Location withCredentials(String id, String secret) {
		return new S3Location(this.bucket, this.prefix, this.endpoint, this.region, id, secret);
	}

	@Override
	@KvSpi
	public BackupStore open() {
		return new S3Store(this);
	}

	@Override
	public String toString() {
		return "s3://" + this.bucket + (this.prefix.isEmpty() ? "" : "/" + this.prefix)
				+ ((this.endpoint != null) ? "?endpoint=" + this.endpoint : "");
	}

}
