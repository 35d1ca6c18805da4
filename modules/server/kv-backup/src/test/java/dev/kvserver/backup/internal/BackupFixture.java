package dev.kvserver.backup.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.report.KvBackupStatus;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Servers that make backups to one directory, with a clock that can jump. */
abstract class BackupFixture {

	static final Duration TIMEOUT = Duration.ofMinutes(1);

	static final String KEY_A = "3q2+7wX9kLmN0pQrStUvYzAbCdEfGhIj5lMnOpQ8sTs=";

	static final String KEY_B = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

	@TempDir
	Path directory;

	FaultyLocation location;

	BackupOptions options;

	/** How far the time of day of the servers is from the real one. */
	volatile Duration offset = Duration.ZERO;

	private final List<KvServer> servers = new CopyOnWriteArrayList<>();

	private final Clock clock = new Clock() {

		@Override
		public long nanoTime() {
			return System.nanoTime();
		}

		@Override
		public Instant now() {
			return Instant.now().plus(BackupFixture.this.offset);
		}

	};

	private final Logger logger = (Logger) LoggerFactory.getLogger("dev.kvserver.backup");

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	@BeforeEach
	void createLocation() throws IOException {
		this.log.list = new CopyOnWriteArrayList<>();
		this.log.start();
		this.logger.setLevel(Level.INFO);
		this.logger.addAppender(this.log);
		this.location = new FaultyLocation(initialize(bucket()));
		this.options = BackupOptions.builder(this.location).interval(Duration.ofMillis(40)).build();
	}

	@AfterEach
	void closeServers() {
		this.servers.parallelStream().forEach(KvServer::close);
		this.logger.detachAppender(this.log);
		this.logger.setLevel(null);
	}

	/** Returns what the backups of all servers have logged at a level. */
	List<String> logged(Level level) {
		return this.log.list.stream()
			.filter((event) -> event.getLevel().equals(level))
			.map(ILoggingEvent::getFormattedMessage)
			.toList();
	}

	/** Makes a directory a backup location, as an operator does, and returns it. */
	static Path initialize(Path directory) throws IOException {
		Files.createDirectories(directory.resolve("timelines"));
		return directory;
	}

	Path bucket() {
		return this.directory.resolve("bucket");
	}

	/** Returns the options of a server in a directory, or in memory for {@code null}. */
	KvServerOptions.Builder server(@Nullable String name, @Nullable BackupOptions backup) {
		return KvServerOptions.builder()
			.store(StoreOptions.builder().backup(backup).build())
			.dataDirectory((name != null) ? this.directory.resolve(name) : null)
			.inProcessName(UUID.randomUUID().toString())
			.port(PortOptions.builder().addresses(List.of()).build())
			.clock(this.clock);
	}

	KvServer start(@Nullable String name) {
		return start(server(name, this.options));
	}

	KvServer start(KvServerOptions.Builder builder) {
		KvServer server = KvServer.open(builder.build());
		this.servers.add(server);
		server.listen();
		return server;
	}

	/** Returns the branch that a message advises to discard. */
	static String branchIn(Object advice) {
		return EpochHistory.BRANCH.matcher(advice.toString()).results().findFirst().orElseThrow().group();
	}

	/** Starts a server that is refused, and again with the option that this advises. */
	KvServer startDiscarding(Supplier<KvServerOptions.Builder> server) {
		String branch = branchIn(
				assertThatExceptionOfType(HistoryConflictException.class).isThrownBy(() -> start(server.get()))
					.actual());
		return start(discarding(server.get(), List.of(branch)));
	}

	static KvServerOptions.Builder discarding(KvServerOptions.Builder server, List<String> branches) {
		return server.store(server.build().store().toBuilder().discardedBranches(branches).build());
	}

	/** Starts a server, and waits for its first verification. */
	KvServer startVerified(@Nullable String name) {
		KvServer server = start(name);
		awaitStatus(server, (status) -> status.lastVerified() != null);
		return server;
	}

	static KvBackupStatus status(KvServer server) {
		return requireNonNull(server.backupStatus());
	}

	static KvBackupStatus awaitStatus(KvServer server, Predicate<KvBackupStatus> condition) {
		return requireNonNull(await("a state of the backups").until(server::backupStatus,
				(status) -> status != null && condition.test(status)));
	}

	static KvBackupStatus awaitArchived(KvServer server) {
		return awaitStatus(server, (status) -> status.unarchived().isZero() && status.lastSnapshot() != null);
	}

	/** Lets time pass, and waits for the verification that is due then. */
	KvBackupStatus verifyAfter(KvServer server, Duration time) {
		this.offset = this.offset.plus(time);
		Instant now = this.clock.now().minusSeconds(1);
		return awaitStatus(server, (status) -> status.lastVerified() != null && status.lastVerified().isAfter(now));
	}

	static long put(KvServer server, String key, String value) {
		return server.store().put(key, ByteString.copyFromUtf8(value), TIMEOUT);
	}

	/** Writes a key, and waits until it is in a segment of its own. */
	static long archive(KvServer server, String key, String value) {
		long revision = put(server, key, value);
		awaitStatus(server, (status) -> status.archivedRevision() >= revision && status.unarchived().isZero());
		return revision;
	}

	static @Nullable String get(KvServer server, String key) {
		ByteString value = server.store().get(key, TIMEOUT);
		return (value != null) ? value.toStringUtf8() : null;
	}

	static void grant(KvServer server, long id) {
		server.store().leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(290).build()).join();
	}

	Backups backups() {
		return new Backups(BackupLocation.of("file:" + bucket()), this.options.keys(), BackupProgress.NONE);
	}

	Path newFile() {
		return this.directory.resolve(UUID.randomUUID().toString());
	}

	/** Returns what a server has that starts with a state. */
	StoreContent restored(RestorePoint point) {
		Path file = newFile();
		backups().restore(point, file, true);
		try (KvServer server = start(server(null, null).restore(RestoreOptions.builder(file).backup("test").build()))) {
			return StoreContent.of(server);
		}
	}

	List<BackupObject> objects() {
		return BackupLocation.of(bucket().toUri().toString())
			.open()
			.list("")
			.keySet()
			.stream()
			.map(BackupObject::parse)
			.filter(Objects::nonNull)
			.sorted(BackupObject.BY_INDEX)
			.toList();
	}

	Path file(BackupObject object) {
		return bucket().resolve(object.name());
	}

	void erase(String name) throws IOException {
		MoreFiles.deleteRecursively(this.directory.resolve(name), RecursiveDeleteOption.ALLOW_INSECURE);
	}

	void copy(String from, String to) throws IOException {
		Path source = this.directory.resolve(from);
		try (Stream<Path> files = Files.walk(source)) {
			for (Path file : files.toList()) {
				Files.copy(file, this.directory.resolve(to).resolve(source.relativize(file)));
			}
		}
	}

}
