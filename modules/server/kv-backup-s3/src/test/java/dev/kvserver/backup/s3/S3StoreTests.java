package dev.kvserver.backup.s3;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupStore;
import dev.kvserver.backup.s3.FakeS3.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What the store concludes from the responses of a server. */
class S3StoreTests {

	private static final String EXPIRY = "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
			+ "</NoncurrentVersionExpiration>";

	@TempDir
	private Path directory;

	@ParameterizedTest
	@ValueSource(strings = { "", "  \n", "<CompleteMultipartUploadResult/>" })
	void anUploadInPartsIsNotStoredWithoutAnETag(String completion) throws IOException {
		try (FakeS3 s3 = new FakeS3((request) -> multipart(request, completion)); BackupStore store = s3.open()) {
			Path large = file((5 << 20) + 1);
			assertThatExceptionOfType(BackupException.class).isThrownBy(() -> store.put("a", large))
				.matches((failure) -> failure.kind() == BackupException.Kind.UNAVAILABLE);
		}
	}

	private static Response multipart(String request, String completion) {
		if (request.contains("?uploads")) {
			return Response.ok("<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>");
		}
		return request.startsWith("POST") ? Response.ok(completion) : new Response(200, "", Map.of("ETag", "\"1\""));
	}

	@Test
	void aResponseThatIsNotFromS3ConfirmsNothing() throws IOException {
		try (FakeS3 s3 = new FakeS3((request) -> Response.ok("<html/>")); BackupStore store = s3.open()) {
			Path small = file(1);
			assertThatExceptionOfType(BackupException.class).isThrownBy(() -> store.put("a", small))
				.withMessageContaining("no ETag");
			assertThatExceptionOfType(BackupException.class).isThrownBy(store::folders)
				.withMessageContaining("Check the endpoint");
		}
	}

	@Test
	void eachPageIsVisitedBeforeTheNextOneIsRead() throws IOException {
		try (FakeS3 s3 = new FakeS3((request) -> request.contains("continuation-token") ? page("b", "")
				: page("a", "<IsTruncated>true</IsTruncated><NextContinuationToken>1</NextContinuationToken>"));
				BackupStore store = s3.open()) {
			List<String> visits = new ArrayList<>();
			store.forEach("", (name, bytes) -> visits.add(name + " after " + s3.requests.size()));
			assertThat(visits).containsExactly("a after 1", "b after 2");
		}
	}

	@Test
	void aListingThatCannotBeContinuedIsNotComplete() throws IOException {
		try (FakeS3 s3 = new FakeS3((request) -> page("a", "<IsTruncated>true</IsTruncated>"));
				BackupStore store = s3.open()) {
			assertThatExceptionOfType(BackupException.class).isThrownBy(() -> store.list(""));
		}
	}

	private static Response page(String name, String rest) {
		return Response.ok("<ListBucketResult><Name>bucket</Name><Contents><Key>kv/" + name
				+ "</Key><Size>1</Size></Contents>" + rest + "</ListBucketResult>");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			Enabled  | <Filter><Prefix>kv/</Prefix></Filter>                  | false
			Enabled  | <Filter/>                                              | false
			Enabled  | <Prefix>k</Prefix>                                     | false
			Disabled | <Filter/>                                              | true
			Enabled  | <Prefix>logs/</Prefix>                                 | true
			Enabled  | <Filter><And><Prefix>logs/</Prefix></And></Filter>     | true
			Enabled  | <Filter><Tag><Key>a</Key><Value>b</Value></Tag></Filter> | true
			""")
	void versioningNeedsARuleThatCoversTheLocation(String status, String filter, boolean warned) throws IOException {
		assertThat(loggedWith("1", rule("<Status>" + status + "</Status>" + filter + EXPIRY))).hasSize(warned ? 1 : 0);
	}

	@Test
	void versioningWithoutARuleIsReportedOnceAndFailsNoUpload() throws IOException {
		Response none = Response.error(404, "NoSuchLifecycleConfiguration");
		assertThat(loggedWith("1", none)).singleElement().asString().contains("WARN", "'kv/'", "NoncurrentDays");
		assertThat(loggedWith("1", rule("<Status>Enabled</Status><Filter/>"))).hasSize(1);
		assertThat(loggedWith("1", Response.error(403, "AccessDenied"))).singleElement()
			.asString()
			.contains("INFO", "s3:GetLifecycleConfiguration");
		assertThat(loggedWith("null", none)).isEmpty();
	}

	@Test
	void aVersionIdAloneIsNoReasonForAWarning() throws IOException {
		Response none = Response.error(404, "NoSuchLifecycleConfiguration");
		assertThat(loggedWith("1", Response.ok("<VersioningConfiguration/>"), none)).isEmpty();
		assertThat(loggedWith("1", Response.error(501, "NotImplemented"), none)).isEmpty();
		assertThat(loggedWith("1", Response.error(403, "AccessDenied"), none)).singleElement()
			.asString()
			.contains("INFO", "s3:GetBucketVersioning");
	}

	private static Response rule(String content) {
		return Response.ok("<LifecycleConfiguration><Rule>" + content + "</Rule></LifecycleConfiguration>");
	}

	private List<String> loggedWith(String version, Response lifecycle) throws IOException {
		return loggedWith(version,
				Response.ok("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"), lifecycle);
	}

	private List<String> loggedWith(String version, Response versioning, Response lifecycle) throws IOException {
		Logger logger = (Logger) LoggerFactory.getLogger(VersioningCheck.class);
		ListAppender<ILoggingEvent> log = new ListAppender<>();
		log.start();
		logger.addAppender(log);
		Response stored = new Response(200, "", Map.of("ETag", "\"1\"", "x-amz-version-id", version));
		try (FakeS3 s3 = new FakeS3((request) -> request.contains("?lifecycle") ? lifecycle
				: request.contains("?versioning") ? versioning : stored); BackupStore store = s3.open()) {
			store.put("a", file(0));
			store.put("a", file(0));
			return log.list.stream().map(Object::toString).toList();
		}
		finally {
			logger.detachAppender(log);
		}
	}

	private Path file(int bytes) throws IOException {
		return Files.write(this.directory.resolve("content"), new byte[bytes]);
	}

}
