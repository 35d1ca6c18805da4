package dev.kvserver.jdbc;

import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** What is checked without a database. */
class JdbcDatabaseTests {

	private static final JdbcDatabase DATABASE = JdbcDatabase.builder("jdbc:postgresql://db/shop?password=first")
		.password("second")
		.properties(Map.of("sslpassword", "third"))
		.build();

	@Test
	void secretsAreComparedButNotShown() {
		assertThat(DATABASE.location()).isEqualTo("jdbc:postgresql://db/shop (kv_*)");
		assertThat(DATABASE.toString()).doesNotContain("first", "second", "third");
		assertThat(DATABASE).isEqualTo(DATABASE.toBuilder().build())
			.isNotEqualTo(DATABASE.toBuilder().password("other").build());
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			jdbc:oracle:thin:scott/secret@db:1521/shop     | url: jdbc:oracle (expected: a JDBC URL of PostgreSQL
			jdbc:sqlserver://db;password=secret            | url: jdbc:sqlserver (expected: a JDBC URL of PostgreSQL
			postgres://shop:secret@db/shop                 | url: postgres (expected: a JDBC URL of PostgreSQL
			jdbc:postgresql://shop:secret@db/shop          | set them separately
			jdbc:postgresql://shop:secret?@db/shop         | set them separately
			jdbc:mysql://db/shop;password=secret           | set them separately
			jdbc:mariadb://db/shop?a=b;password=secret     | set them separately
			jdbc:mysql://(host=db,password=secret)/shop    | set them separately
			""")
	void otherUrlsAreRefusedWithoutShowingThem(String url, String message) {
		assertThatIllegalArgumentException().isThrownBy(() -> JdbcDatabase.builder(url).build())
			.withMessageContaining(message)
			.withMessageNotContaining("secret");
	}

	@ParameterizedTest
	@ValueSource(strings = { "jdbc:mariadb://db/password_reset", "jdbc:mysql://a,b/shop?user=me@example.com",
			"jdbc:aws-wrapper:postgresql://db/shop", "jdbc:mariadb:sequential://a,b/shop" })
	void urlsOfSupportedDatabasesAreAccepted(String url) {
		assertThat(JdbcDatabase.builder(url).build().url()).isEqualTo(url);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "my-app", "1st", "a.b.c", "kv; DROP TABLE users; --" })
	void tablePrefixMustBeAName(String prefix) {
		assertThatIllegalArgumentException().isThrownBy(() -> DATABASE.toBuilder().tablePrefix(prefix).build())
			.withMessageStartingWith("tablePrefix: ");
	}

	@Test
	void databaseExcludesADirectoryAndPeers() {
		StoreOptions store = StoreOptions.builder().database(DATABASE).build();
		ClusterOptions reachable = ClusterOptions.builder().port(Loopback.PORT).build();

		assertThatIllegalArgumentException().isThrownBy(() -> store.toBuilder().dataDirectory(Path.of("data")).build())
			.withMessageContaining("not together with dataDirectory");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> KvServerOptions.builder().store(store).cluster(reachable).build())
			.withMessageContaining("not together with a cluster");
	}

	@Test
	void missingDriverFailsTheStart() {
		JdbcDatabase wrapped = JdbcDatabase.builder("jdbc:aws-wrapper:postgresql://db/shop?password=first").build();
		KvServerOptions options = KvServerOptions.builder()
			.store(StoreOptions.builder().database(wrapped).build())
			.build();

		assertThatExceptionOfType(StorageException.class).isThrownBy(() -> KvServer.open(options))
			.withMessageContaining("add the driver")
			.withMessageNotContaining("first");
	}

}
