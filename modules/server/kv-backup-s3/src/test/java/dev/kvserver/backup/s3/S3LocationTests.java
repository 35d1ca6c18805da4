package dev.kvserver.backup.s3;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupStore;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Invalid locations, and responses that no working S3 server gives. */
class S3LocationTests {

	private HttpServer server;

	private BackupStore store;

	@BeforeEach
	void open() throws IOException {
		this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
		this.server.start();
		this.store = S3Location.parse("s3://bucket/kv?endpoint=http://localhost:" + this.server.getAddress().getPort())
			.withCredentials("id", "hunter2")
			.open();
	}

	@AfterEach
	void close() {
		this.store.close();
		this.server.stop(0);
	}

	@Test
	void aLocationHasABucketAPrefixAndParameters() {
		assertThat(BackupLocation.of("s3://bucket")).isEqualTo(S3Location.parse("s3://bucket/"))
			.hasToString("s3://bucket");
		S3Location anonymous = S3Location.parse("s3://bucket/a/b/?region=eu-1&endpoint=http://host:1");
		assertThat(anonymous.withCredentials("id", "key")).isNotEqualTo(anonymous)
			.hasToString("s3://bucket/a/b?endpoint=http://host:1")
			.extracting(S3Location::bucket, S3Location::prefix, S3Location::endpoint, S3Location::region,
					S3Location::accessKey, S3Location::secretKey)
			.containsExactly("bucket", "a/b", URI.create("http://host:1"), "eu-1", "id", "key");
	}

	@Test
	void errorMessageDoesNotQuoteAnInvalidLocation() {
		for (String text : List.of("s3:bucket", "s3://", "s3://id:hunter2@bucket", "s3://host:9000/bucket",
				"s3://bucket/a//b", "s3://bucket/..", "s3://bucket?secret=hunter2", "s3://bucket?endpoint=host",
				"s3://bucket?region=", "s3://bucket?endpoint=http://id:hunter2@host")) {
			assertThatIllegalArgumentException().as(text)
				.isThrownBy(() -> BackupLocation.of(text))
				.withMessageStartingWith("expected")
				.withMessageNotContaining("hunter2");
		}
	}

	@Test
	void aWebPageIsNotAnEmptyBucket() {
		respond(200, "<html><body>Welcome</body></html>", 0);
		assertThatExceptionOfType(BackupException.class).isThrownBy(() -> this.store.list(""))
			.withMessageContaining("Check the endpoint");
	}

	@Test
	void aMissingRouteOfAProxyIsNotAMissingObject() {
		respond(404, "no route", 0);
		assertThatExceptionOfType(BackupException.class).isThrownBy(() -> this.store.get("a"))
			.withMessageContaining("status 404");
	}

	@Test
	void aBrokenDownloadIsNotAShorterObject() throws IOException {
		respond(200, "half", 4);
		try (InputStream in = requireNonNull(this.store.get("a"))) {
			this.server.stop(0);
			assertThatExceptionOfType(IOException.class).isThrownBy(in::readAllBytes);
		}
	}

	private void respond(int status, String body, long missingBytes) {
		this.server.createContext("/", (exchange) -> {
			exchange.sendResponseHeaders(status, body.length() + missingBytes);
			exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
			exchange.getResponseBody().flush();
		});
	}

}
