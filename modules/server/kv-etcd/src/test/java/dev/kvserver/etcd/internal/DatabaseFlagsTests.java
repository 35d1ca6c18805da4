package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.zaxxer.hikari.HikariConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.LogOutputs;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** The flags of an instance on a database, as far as they need none. */
class DatabaseFlagsTests {

	/** Nothing listens on this port. */
	private static final String URL = "jdbc:postgresql://127.0.0.1:1/shop";

	@TempDir
	private Path directory;

	@Test
	void eachFlagReachesItsOption() throws Exception {
		FlagValues values = new FlagValues();
		values.set(EtcdFlag.DATABASE_URL, URL);
		JdbcDatabase defaults = DatabaseFlags.database(values);
		assertThat(defaults).isEqualTo(JdbcDatabase.builder(defaults.dataSource()).build());
		assertThat(defaults.address()).isEqualTo(URL);
		EnvironmentVariables.read(Map.of("ETCD_DATABASE_USER", "u", "ETCD_DATABASE_PASSWORD", "p",
				"ETCD_DATABASE_TABLE_PREFIX", "a.b_", "ETCD_DATABASE_INITIALIZE_SCHEMA", "false",
				"ETCD_DATABASE_MIN_REVISION", "7", "ETCD_INITIAL_CLUSTER_TOKEN", "shop", "ETCD_AUTOPILOT", "false"),
				values);
		DatabaseFlags.check(values);
		KvServerOptions options = ServerOptions.of(values, null, null);
		assertThat(DatabaseFlags.connections(values)).extracting(HikariConfig::getUsername, HikariConfig::getPassword)
			.containsExactly("u", "p");
		JdbcDatabase database = (JdbcDatabase) requireNonNull(options.store().database());
		assertThat(database).isEqualTo(JdbcDatabase.builder(database.dataSource())
			.tablePrefix("a.b_")
			.initializeSchema(false)
			.minRevision(7)
			.build());
		assertThat(options.cluster()).isEqualTo(ClusterOptions.builder().token("shop").build());
	}

	@Test
	void historyIsCompactedAsInAnApplication() throws Exception {
		FlagValues values = new FlagValues();
		values.set(EtcdFlag.DATABASE_URL, URL);
		DatabaseFlags.check(values);
		assertCompaction(values, new CompactionPolicy.Periodic(Duration.ofHours(1), 16 << 20), true);
		values.set(EtcdFlag.AUTO_COMPACTION_RETENTION, "1h");
		assertCompaction(values, new CompactionPolicy.Periodic(Duration.ofHours(1), 0), true);
		values.set(EtcdFlag.AUTO_COMPACTION_RETENTION, "0");
		assertCompaction(values, new CompactionPolicy.None(), false);
	}

	private static void assertCompaction(FlagValues values, CompactionPolicy policy, boolean early) throws Exception {
		KvServerOptions options = ServerOptions.of(values, null, null);
		assertThat(options.compactionPolicy()).isEqualTo(policy);
		assertThat(options.earlyCompaction()).isEqualTo(early);
	}

	@Test
	void aCopyKeepsFiveMinutesOfHistoryByDefault() throws Exception {
		FlagValues values = new FlagValues();
		values.set(EtcdFlag.DATABASE_URL, URL);
		values.set(EtcdFlag.DATABASE_COPY_DIR, "copy");
		values.set(EtcdFlag.DATABASE_KEY_QUOTA_BYTES, "2000000");
		DatabaseFlags.check(values);
		KvServerOptions options = ServerOptions.of(values, null, null);
		assertThat(options.store().copyDirectory()).isEqualTo(Path.of("copy"));
		assertThat(options.store().keyQuotaBytes()).isEqualTo(2_000_000);
		assertThat(options.compactionPolicy())
			.isEqualTo(new CompactionPolicy.Periodic(Duration.ofMinutes(5), 16 << 20));
		values.set(EtcdFlag.AUTO_COMPACTION_RETENTION, "0");
		assertThat(ServerOptions.of(values, null, null).compactionPolicy()).isEqualTo(new CompactionPolicy.None());
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			--database-user=a | --database-user requires --database-url
			--database-copy-dir=a | --database-copy-dir requires --database-url
			+ --data-dir=a | cannot be combined with --data-dir, since all data is in the database
			+ --initial-cluster=a=http://a:1,b=http://b:1 | cannot be combined with --initial-cluster, since
			+ --quota-backend-bytes=-1 | --quota-backend-bytes must be at least
			+ --database-key-quota-bytes=170 | --database-key-quota-bytes must be at least
			+ --autopilot | cannot be combined with --autopilot, since
			+ --listen-peer-urls=http://localhost:2380 | cannot be combined with --listen-peer-urls, since
			+ --backup-location=file:a | cannot be combined with --backup-location, since the backups of the database
			+ --database-table-prefix=a-b | --database-table-prefix: a-b (expected:
			--database-url=jdbc:h2:mem:a | --database-url: jdbc:h2 (expected: a JDBC URL of PostgreSQL
			--database-url=jdbc:mysql://a/b | copy the jar of another one to lib/jdbc-driver.jar
			""")
	void aMistakeFailsTheStart(String arguments, String message) throws IOException {
		Call call = Call.of(this.directory, arguments.replace("+", "--database-url=" + URL).split(" "));
		assertThat(call.code()).isOne();
		assertThat(call.end()).contains(message);
	}

	@ParameterizedTest
	@ValueSource(strings = { "--database-url=+ --database-password=s3cret", "-database-url + -database-password s3cret",
			"--database-url=+?password=s3cret", "--database-url +?password=s3cret%zz", "+?password=s3cret",
			"--database-url=postgres://u:s3cret@a/b", "--database-url=jdbc:postgresql://u:s3cret@a/b",
			"--database-url=+/a?password=s3cret", "---database-password=s3cret", "ETCD_DATABASE_PASSWORD=s3cret",
			"ETCD_DATABASE_URL=+?password=s3cret", "ETCD_DATABASE_PASSWD=s3cret --database-url=+" })
	void aPasswordIsNeverShown(String line) throws IOException {
		Map<String, String> variables = new HashMap<>(Map.of("ETCD_LOG_LEVEL", "debug"));
		List<String> arguments = new ArrayList<>();
		for (String word : line.replace("+", URL).split(" ", -1)) {
			if (word.startsWith("ETCD_")) {
				variables.put(word.substring(0, word.indexOf('=')), word.substring(word.indexOf('=') + 1));
			}
			else {
				arguments.add(word);
			}
		}
		// Variables and arguments can be logged before the flags for the log are read.
		FlagValues early = new FlagValues();
		early.put(EtcdFlag.LOG_OUTPUTS, List.of(this.directory.resolve("call.log").toString()));
		assertThatNoException().isThrownBy(() -> LogOutputs.configure(early));
		Call call = Call.of(this.directory, variables, arguments.toArray(String[]::new));
		assertThat(call.code()).isPositive();
		assertThat(call.toString()).contains("******").doesNotContain("s3cret");
	}

}
