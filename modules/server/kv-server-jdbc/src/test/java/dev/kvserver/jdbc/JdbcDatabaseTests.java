package dev.kvserver.jdbc;

import java.nio.file.Path;

import com.zaxxer.hikari.HikariConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.jdbc.internal.pool.JdbcUrls;
import dev.kvserver.jdbc.internal.pool.StorePool;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** What is checked without a database. */
class JdbcDatabaseTests {

	private static final JdbcDatabase DATABASE = JdbcDatabase.builder(pool("jdbc:postgresql://db/shop?password=first"))
		.build();

	private static StorePool pool(String url) {
		HikariConfig config = new HikariConfig();
		config.setJdbcUrl(url);
		config.setPassword("second");
		config.addDataSourceProperty("sslpassword", "third");
		return new StorePool(config);
	}

	@Test
	void secretsAreComparedButNotShown() {
		assertThat(DATABASE.location()).isEqualTo("jdbc:postgresql://db/shop (kv_*)");
		assertThat(DATABASE.toString()).doesNotContain("first", "second", "third");
		assertThat(DATABASE).isEqualTo(DATABASE.toBuilder().build())
			.isNotEqualTo(JdbcDatabase.builder(pool("jdbc:postgresql://db/shop?password=other")).build());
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
		assertThat(JdbcUrls.address(url)).doesNotContain("secret");
		assertThatIllegalArgumentException().isThrownBy(() -> JdbcUrls.check(url))
			.withMessageContaining(message)
			.withMessageNotContaining("secret");
	}

	@ParameterizedTest
	@ValueSource(strings = { "jdbc:mariadb://db/password_reset", "jdbc:mysql://a,b/shop?user=me@example.com",
			"jdbc:aws-wrapper:postgresql://db/shop", "jdbc:mariadb:sequential://a,b/shop" })
	void urlsOfSupportedDatabasesAreAccepted(String url) {
		assertThatNoException().isThrownBy(() -> JdbcUrls.check(url));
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
		assertThatIllegalArgumentException().isThrownBy(() -> pool("jdbc:p6spy:postgresql://db/shop?password=first"))
			.withMessageContaining("add the driver")
			.withMessageNotContaining("first");
	}

}
