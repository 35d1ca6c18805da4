package dev.kvserver.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * A database server of the machine's packages, in a temporary directory and on a free
 * port of the loopback interface. A test fails if it is not installed. Its JDBC driver
 * must be on the class path. All methods block.
 */
public abstract class DatabaseServer implements AutoCloseable {

	/** The user of all databases, who may do everything. */
	public static final String USER = "kv";

	/** The password of that user, for which tests can search in logs. */
	public static final String PASSWORD = "s3cret-of-the-database";

	private static final AtomicInteger DATABASES = new AtomicInteger();

	/** Has the data, the sockets and the file {@code log}. */
	final Path directory;

	private final int port = Ports.reserve();

	private @Nullable ChildProcess process;

	DatabaseServer() {
		try {
			this.directory = Files.createTempDirectory("kv-database");
			Files.setPosixFilePermissions(this.directory, PosixFilePermissions.fromString("rwxrwxrwx"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Recognizes a statement with a text, such as the value of a put, for a fault of a
	 * {@link TcpProxy}. The connection must not use TLS.
	 */
	public static Predicate<byte[]> statementWith(String text) {
		// The driver of MySQL sends bytes in hexadecimal.
		String hex = HexFormat.of().formatHex(text.getBytes(StandardCharsets.ISO_8859_1));
		return (bytes) -> {
			String sent = new String(bytes, StandardCharsets.ISO_8859_1);
			return sent.contains(text) || sent.toLowerCase(Locale.ROOT).contains(hex);
		};
	}

	/** Returns the port, which stays the same after a restart. */
	public int port() {
		return this.port;
	}

	/** Returns the JDBC URL of a database, without the user and the password. */
	public String url(String database) {
		return url(database, this.port);
	}

	/** Returns the JDBC URL of a database behind a proxy with this port. */
	public abstract String url(String database, int proxyPort);

	/** Returns the name of a database that always exists. */
	abstract String systemDatabase();

	abstract List<String> command();

	/** Creates an empty database, and returns its name. */
	public String createDatabase() {
		String name = "test" + DATABASES.incrementAndGet();
		execute(systemDatabase(), "CREATE DATABASE " + name);
		return name;
	}

	/** Opens a connection to a database. */
	public Connection connect(String database) throws SQLException {
		return DriverManager.getConnection(url(database), USER, PASSWORD);
	}

	/** Runs statements, each in a transaction of its own. */
	public void execute(String database, String... statements) {
		try (Connection connection = connect(database); Statement statement = connection.createStatement()) {
			for (String sql : statements) {
				statement.execute(sql);
			}
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** Returns the first value in the result of a query. */
	public long number(String database, String query) {
		try (Connection connection = connect(database);
				Statement statement = connection.createStatement();
				ResultSet result = statement.executeQuery(query)) {
			return result.next() ? result.getLong(1) : 0;
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** Starts the server with its data, and waits until it accepts connections. */
	public void start() {
		ChildProcess started = spawn(command());
		this.process = started;
		Waiting.await("the database")
			.ignoreExceptionsInstanceOf(IllegalStateException.class)
			.until(() -> !started.isAlive() || number(systemDatabase(), "SELECT 1") == 1);
		requireSuccess(started.isAlive());
	}

	/** Kills all processes of the server. */
	public void crash() {
		ChildProcess running = this.process;
		this.process = null;
		if (running != null) {
			kill(running);
		}
	}

	/** Ends the server without letting it save anything. */
	void kill(ChildProcess server) {
		server.close();
	}

	/** Starts a program, as a user other than root, whom databases refuse. */
	ChildProcess spawn(List<String> command) {
		List<String> all = new ArrayList<>();
		if ("root".equals(System.getProperty("user.name"))) {
			all.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
		}
		all.addAll(command);
		return ChildProcess.of(all)
			.directory(this.directory)
			.variables(Map.of("PGPASSWORD", PASSWORD))
			.appendTo(this.directory.resolve("log"))
			.start();
	}

	void run(String... command) {
		requireSuccess(spawn(List.of(command)).awaitExit() == 0);
	}

	private void requireSuccess(boolean success) {
		if (!success) {
			throw new IllegalStateException("A program of the database has failed:\n" + log());
		}
	}

	/** Returns all that the server has logged. */
	public String log() {
		try {
			return Files.readString(this.directory.resolve("log"), StandardCharsets.ISO_8859_1);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Creates a file that the server can read, and returns its path. */
	String write(String name, String content) {
		try {
			Path file = Files.writeString(this.directory.resolve(name), content);
			return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--")).toString();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Ends the server, and deletes its data. */
	@Override
	public void close() {
		crash();
		// Processes that are still ending can create files meanwhile.
		Waiting.await("the deletion of " + this.directory).ignoreExceptions().until(() -> {
			try (Stream<Path> files = Files.walk(this.directory)) {
				return files.sorted(Comparator.reverseOrder()).allMatch((file) -> file.toFile().delete());
			}
		});
	}

}
