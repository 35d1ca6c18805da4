package dev.kvserver.jdbc;

import java.time.Instant;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.server.KvServer;
import dev.kvserver.testing.MariaDb;

import static org.assertj.core.api.Assertions.assertThat;

/** Drivers in a time zone with summer time. */
@Tag("database")
class TimeZoneTests extends OnDatabase {

	/** The clocks in Berlin have skipped 02:30 on this day. */
	private static final Instant SKIPPED = Instant.parse("2026-03-29T02:30:00Z");

	private static MariaDb server;

	@BeforeAll
	static void startServer() {
		server = MariaDb.create();
	}

	@AfterAll
	static void stopServer() {
		server.close();
	}

	@AfterEach
	void stopInstances() {
		closeClusterAndDatabase();
	}

	@ParameterizedTest
	@ValueSource(strings = { "mysql", "mariadb" })
	void instancesStartDuringAndAfterAnHourThatTheirZoneSkips(String driver) {
		this.database = new SharedDatabase(server);
		this.database.rewriteUrls((url) -> url.replace("mariadb", driver) + "?connectionTimeZone=Europe/Berlin"
				+ "&forceConnectionTimeZoneToSession=false");
		this.database
			.configurePools((pool) -> pool.setConnectionInitSql("SET timestamp = " + SKIPPED.getEpochSecond()));
		put(startInstance(), "key", "value");
		assertThat(this.database.number("SELECT COUNT(*) FROM kv_snapshot WHERE created = '2026-03-29 02:30:00'"))
			.isPositive();
		assertThat(value(startInstance(), "key")).isEqualTo("value");

		this.database.configurePools((pool) -> pool.setConnectionInitSql(null));
		KvServer later = startInstance();
		assertThat(value(later, "key")).isEqualTo("value");
	}

}
