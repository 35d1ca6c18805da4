package dev.kvserver.backup.s3;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.common.base.Joiner;
import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import dev.kvserver.api.internal.Reasons;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupStore;

/**
 * Objects in a bucket. Only uses what all servers with this protocol have: no conditional
 * writes, and MD5 instead of the newer checksums.
 */
final class S3Store implements BackupStore {

	/** The HTTP client of the JDK keeps each request in memory. */
	private static final int PART_BYTES = 5 << 20;

	private static final int MAX_PARTS = 10_000;

	private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

	private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

	/** For a server that stops reading, since sockets have no timeout for writes. */
	private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

	private static final String CREDENTIALS = "Check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or "
			+ "'kv.backup.s3.access-key' and 'secret-key', or the role of this machine";

	/**
	 * The parts of the SDK's message that repeat its providers, or differ for each
	 * attempt and would have it logged again.
	 */
	private static final Pattern NOISE = Pattern.compile("(?s)^.*?\\]\\) : |, Request ID: [^,)]*");

	private final S3Location location;

	private final String bucket;

	/** Empty, or with a slash at the end. */
	private final String root;

	private final S3Client client;

	private final VersioningCheck versioning;

	S3Store(S3Location location) {
		this.location = location;
		this.bucket = location.bucket();
		this.root = location.prefix().isEmpty() ? "" : location.prefix() + "/";
		try {
			this.client = client(location);
		}
		catch (SdkException | IllegalArgumentException ex) {
			throw new BackupException(BackupException.Kind.INVALID,
					"The AWS settings of the environment are invalid: " + ex.getMessage(), ex);
		}
		this.versioning = new VersioningCheck(this.client, location, this.root);
	}

	private static S3Client client(S3Location location) {
		URI endpoint = (location.endpoint() != null) ? location.endpoint()
				: Stream.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
					.map((name) -> System.getenv().getOrDefault(name, ""))
					.filter((value) -> !value.isEmpty())
					.findFirst()
					.map(S3Location::endpoint)
					.orElse(null);
		Region region = (location.region() != null) ? Region.of(location.region())
				: new AwsRegionProviderChain(new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(),
						() -> Region.US_EAST_1)
					.getRegion();
		return S3Client.builder()
			.httpClientBuilder(
					UrlConnectionHttpClient.builder().connectionTimeout(CONNECT_TIMEOUT).socketTimeout(READ_TIMEOUT))
			.overrideConfiguration((calls) -> calls.apiCallTimeout(CALL_TIMEOUT))
			.credentialsProvider(
					Strings.nullToEmpty(location.accessKey()).isBlank() ? DefaultCredentialsProvider.builder().build()
							: StaticCredentialsProvider
								.create(AwsBasicCredentials.create(location.accessKey(), location.secretKey())))
			.region(region)
			.crossRegionAccessEnabled(endpoint == null)
			.endpointOverride(endpoint)
			.serviceConfiguration((s3) -> s3.pathStyleAccessEnabled(endpoint != null).chunkedEncodingEnabled(false))
			.requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
			.responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
			.build();
	}

	@Override
	public void put(String name, Path content) {
		String key = this.root + name;
		// A stream of a channel would read each part through direct memory of its size.
		try (InputStream in = new FileInputStream(content.toFile())) {
			long sizeBytes = Files.size(content);
			if (sizeBytes > PART_BYTES) {
				putParts(key, in, Math.toIntExact(Math.max(PART_BYTES, sizeBytes / MAX_PARTS + 1)));
				return;
			}
			byte[] bytes = in.readAllBytes();
			String md5 = Md5Utils.md5AsBase64(bytes);
			PutObjectResponse stored = this.client.putObject((put) -> put.bucket(this.bucket).key(key).contentMD5(md5),
					body(bytes, bytes.length));
			requireTag(stored.eTag());
			this.versioning.uploaded(stored.versionId());
		}
		catch (IOException | SdkException | UncheckedIOException ex) {
			throw failure("written", ex);
		}
	}

	private void putParts(String key, InputStream in, int partBytes) throws IOException {
		String id = this.client.createMultipartUpload((create) -> create.bucket(this.bucket).key(key)).uploadId();
		try {
			List<CompletedPart> parts = new ArrayList<>();
			byte[] bytes = new byte[partBytes];
			for (int length = in.readNBytes(bytes, 0, partBytes); length > 0; length = in.readNBytes(bytes, 0,
					partBytes)) {
				int number = parts.size() + 1;
				String md5 = Md5Utils.md5AsBase64(new ByteArrayInputStream(bytes, 0, length));
				String tag = this.client
					.uploadPart(
							(part) -> part.bucket(this.bucket).key(key).uploadId(id).partNumber(number).contentMD5(md5),
							body(bytes, length))
					.eTag();
				parts.add(CompletedPart.builder().partNumber(number).eTag(requireTag(tag)).build());
			}
			// S3 sends the status before it joins the parts, so only the body shows
			// success.
			requireTag(this.client.completeMultipartUpload(
					(end) -> end.bucket(this.bucket).key(key).uploadId(id).multipartUpload((all) -> all.parts(parts)))
				.eTag());
		}
		catch (S3Exception | IOException ex) {
			// Abort the upload, so that its parts do not use up the bucket's quota.
			try {
				abort(key, id);
			}
			catch (SdkException second) {
				ex.addSuppressed(second);
			}
			throw ex;
		}
	}

	private static String requireTag(@Nullable String tag) throws IOException {
		if (tag == null || tag.isBlank()) {
			throw new IOException("the response has no ETag, so it does not confirm the upload");
		}
		return tag;
	}

	private static RequestBody body(byte[] bytes, int length) {
		return RequestBody.fromContentProvider(() -> new ByteArrayInputStream(bytes, 0, length), length,
				"application/octet-stream");
	}

	private void abort(String key, String id) {
		this.client.abortMultipartUpload((abort) -> abort.bucket(this.bucket).key(key).uploadId(id));
	}

	@Override
	public @Nullable InputStream get(String name) {
		try {
			return new WholeContent(this.client.getObject((get) -> get.bucket(this.bucket).key(this.root + name)));
		}
		catch (NoSuchKeyException ex) {
			return null;
		}
		catch (SdkException | UncheckedIOException ex) {
			throw failure("read", ex);
		}
	}

	@Override
	public List<String> folders() {
		List<String> folders = new ArrayList<>();
		readPages("", "/", (page) -> page.commonPrefixes()
			.forEach((each) -> folders.add(each.prefix().substring(this.root.length(), each.prefix().length() - 1))));
		return folders;
	}

	@Override
	public Map<String, Long> list(String folder) {
		Map<String, Long> sizes = new HashMap<>();
		forEach(folder, sizes::put);
		return sizes;
	}

	@Override
	public void forEach(String folder, ObjLongConsumer<String> visitor) {
		readPages(folder, null, (page) -> page.contents()
			.forEach((object) -> visitor.accept(object.key().substring(this.root.length()), object.size())));
	}

	private void readPages(String folder, @Nullable String delimiter, Consumer<ListObjectsV2Response> reader) {
		try {
			for (ListObjectsV2Response page : this.client.listObjectsV2Paginator(
					(list) -> list.bucket(this.bucket).prefix(this.root + folder).delimiter(delimiter))) {
				// The SDK parses any web page as an empty list of objects, and takes a
				// page without a token for the last one.
				if (page.name() == null || (Boolean.TRUE.equals(page.isTruncated())
						&& Strings.isNullOrEmpty(page.nextContinuationToken()))) {
					throw new IOException("the response is not one of S3. Check the endpoint");
				}
				reader.accept(page);
			}
		}
		catch (IOException | SdkException | UncheckedIOException ex) {
			throw failure("listed", ex);
		}
	}

	@Override
	public void delete(String name) {
		try {
			this.client.deleteObject((delete) -> delete.bucket(this.bucket).key(this.root + name));
		}
		catch (NoSuchKeyException ex) {
			// The object is already gone. Most servers report no error in this case.
		}
		catch (SdkException | UncheckedIOException ex) {
			throw failure("changed", ex);
		}
	}

	@Override
	public void deleteUnfinished(Instant before) {
		try {
			for (MultipartUpload upload : this.client
				.listMultipartUploads((list) -> list.bucket(this.bucket).prefix(this.root))
				.uploads()) {
				// Other programs can use the bucket, too.
				if (upload.key().matches(".*Z-[0-9a-f]+/(snapshots|changes)/[^/]+") && upload.initiated() != null
						&& upload.initiated().isBefore(before)) {
					abort(upload.key(), upload.uploadId());
				}
			}
		}
		catch (SdkException | UncheckedIOException ex) {
			throw failure("cleaned of unfinished uploads", ex);
		}
	}

	private BackupException failure(String action, Exception cause) {
		BackupException.Kind kind = BackupException.Kind.UNAVAILABLE;
		String reason = Reasons.of(Throwables.getRootCause(cause));
		if (cause instanceof S3Exception refusal) {
			int status = refusal.statusCode();
			reason = Joiner.on(", ")
				.skipNulls()
				.join("status " + status, refusal.awsErrorDetails().errorCode(),
						refusal.awsErrorDetails().errorMessage())
				.replaceFirst("\\.$", "");
			if (status == 401 || status == 403 || status == 404) {
				kind = BackupException.Kind.INVALID;
				reason += ". " + ((status == 404) ? "Check the location, or create the bucket" : CREDENTIALS);
			}
		}
		else if (reason.contains("Unable to load credentials")) {
			// This can be transient, if the credentials provider is unavailable.
			reason = "no credentials could be obtained. %s. The AWS SDK has tried %s".formatted(CREDENTIALS,
					NOISE.matcher(reason).replaceAll(""));
		}
		return new BackupException(kind, "%s cannot be %s: %s".formatted(this.location, action, reason), cause);
	}

	@Override
	public void close() {
		this.client.close();
	}

	/** Detects a truncated download, which the JDK reports as a normal end. */
	private static final class WholeContent extends InputStream {

		private final ResponseInputStream<GetObjectResponse> in;

		private long missingBytes;

		WholeContent(ResponseInputStream<GetObjectResponse> in) {
			this.in = in;
			this.missingBytes = Objects.requireNonNullElse(in.response().contentLength(), 0L);
		}

		@Override
		public int read() throws IOException {
			byte[] one = readNBytes(1);
			return (one.length > 0) ? Byte.toUnsignedInt(one[0]) : -1;
		}

		@Override
		public int read(byte[] bytes, int offset, int length) throws IOException {
			try {
				int count = this.in.read(bytes, offset, length);
				if (count < 0 && this.missingBytes > 0) {
					throw new EOFException("the connection has ended " + this.missingBytes + " bytes early");
				}
				this.missingBytes -= Math.max(0, count);
				return count;
			}
			catch (SdkException ex) {
				throw new IOException(ex);
			}
		}

		@Override
		public void close() throws IOException {
			this.in.close();
		}

	}

}
