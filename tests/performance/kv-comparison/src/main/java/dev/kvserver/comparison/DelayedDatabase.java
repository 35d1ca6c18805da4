package dev.kvserver.comparison;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.TcpProxy;
import dev.kvserver.testing.TcpProxy.Direction;
import org.HdrHistogram.Histogram;

/** A database behind a proxy in the driver, which adds a time to each round trip. */
final class DelayedDatabase implements AutoCloseable {

	private static final Duration DELAY = Duration.ofMillis(1);

	private static final int ROUND_TRIPS = 1_000;

	private final TcpProxy proxy;

	private final String directUrl;

	private final String url;

	DelayedDatabase(DatabaseServer server) {
		this.proxy = new TcpProxy(server.port());
		this.proxy.delay(Direction.RESPONSES, DELAY);
		String database = server.createDatabase();
		this.directUrl = server.url(database);
		this.url = server.url(database, this.proxy.port());
	}

	/** The JDBC URL that leads through the proxy. */
	String url() {
		return this.url;
	}

	/** Measures the median time of a round trip through the proxy. */
	long delayedNanos() throws SQLException {
		return roundTripNanos(this.url);
	}

	/** Measures the median time of a round trip without the proxy. */
	long directNanos() throws SQLException {
		return roundTripNanos(this.directUrl);
	}

	private static long roundTripNanos(String url) throws SQLException {
		Histogram times = new Histogram(2);
		try (Connection connection = DriverManager.getConnection(url, DatabaseServer.USER, DatabaseServer.PASSWORD);
				PreparedStatement statement = connection.prepareStatement("SELECT 1")) {
			for (int i = 0; i < ROUND_TRIPS; i++) {
				long begin = System.nanoTime();
				statement.execute();
				times.recordValue(System.nanoTime() - begin);
			}
		}
		return times.getValueAtPercentile(50);
	}

	@Override
	public void close() {
		this.proxy.close();
	}

}
