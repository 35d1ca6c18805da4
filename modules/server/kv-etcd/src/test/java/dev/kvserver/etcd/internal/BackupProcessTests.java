package dev.kvserver.etcd.internal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Servers that return from their backups, and processes that have to end. */
@Timeout(value = 180, threadMode = ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class BackupProcessTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final ByteString VALUE = ByteString.copyFromUtf8("value");

	private final List<Process> processes = new ArrayList<>();

	@TempDir
	private Path directory;

	@TempDir
	private Path backups;

	@BeforeEach
	void createLocation() throws IOException {
		Files.createDirectories(this.backups.resolve("timelines"));
	}

	@AfterEach
	void kill() {
		this.processes.forEach((process) -> process.destroyForcibly().onExit().join());
	}

	@Test
	void aSingleServerIsOnlyReplacedWhenItHasEnded() throws Exception {
		Process old = launch(Main.class, "--data-dir=" + this.directory.resolve("old"),
				"--listen-peer-urls=http://127.0.0.1:0", "--listen-client-urls=http://127.0.0.1:0",
				"--advertise-client-urls=http://127.0.0.1:0", "--log-level=error", "--backup-interval=50ms",
				"--backup-restore=if-empty");
		await("a backup").until(() -> Call.of(this.directory, variables(), "backup", "verify").code() == 0);
		FlagValues flags = flags("next", Ports.reserve());
		assertThatExceptionOfType(FatalException.class).isThrownBy(() -> start(flags))
			.withMessageContaining("conflict with the backups");
		assertThat(old.isAlive()).isTrue();
		old.destroyForcibly().waitFor();
		try (KvServer next = start(flags)) {
			assertThat(next.status().revision()).isGreaterThan(1_000_000_000);
			assertThat(next.options().cluster().growth()).isNull();
		}
	}

	@Test
	void aClusterWithAnAutopilotReturns() throws Exception {
		FlagValues flags = flags("a", Ports.reserve());
		flags.set(EtcdFlag.AUTOPILOT, "true");
		backUp(flags);
		Files.move(this.directory.resolve("a"), this.directory.resolve("lost"));
		try (KvServer server = start(flags)) {
			assertThat(server.store().get("key", TIMEOUT)).isEqualTo(VALUE);
		}
	}

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGTERM")
	void aSignalLeavesNoPartOfARestore() throws Exception {
		backUp(flags("a", 0));
		Path target = this.directory.resolve("target");
		Process restore = launch(PausingCommand.class, "backup", "restore", "--data-dir=" + target);
		assertThat(restore.errorReader().lines().anyMatch(PausingCommand.STEP::equals)).isTrue();
		assertThat(target).isDirectoryRecursivelyContaining("glob:**/snapshot");

		restore.toHandle().destroy();

		assertThat(restore.waitFor()).isNotZero();
		assertThat(target).doesNotExist();
	}

	private void backUp(FlagValues flags) throws FatalException {
		try (KvServer server = start(flags)) {
			server.store().put("key", VALUE, TIMEOUT);
			await("a backup").until(() -> requireNonNull(server.backupStatus()).archivedRevision() == 2);
		}
	}

	private Map<String, String> variables() {
		return Map.of("ETCD_BACKUP_LOCATION", "file:" + this.backups);
	}

	private FlagValues flags(String name, int port) throws Exception {
		FlagValues flags = MemberFlags.of(this.directory, name, port);
		EnvironmentVariables.read(variables(), flags);
		flags.set(EtcdFlag.INITIAL_CLUSTER, name + "=http://127.0.0.1:" + port);
		flags.set(EtcdFlag.BACKUP_INTERVAL, "50ms");
		flags.set(EtcdFlag.BACKUP_RESTORE, "if-empty");
		return flags;
	}

	private static KvServer start(FlagValues flags) throws FatalException {
		ServerProcess process = new ServerProcess(flags, Map.of());
		KvServer server = process.start();
		process.awaitReady(server);
		return server;
	}

	private Process launch(Class<?> main, String... arguments) throws IOException {
		ProcessBuilder builder = new ProcessBuilder(System.getProperty("java.home") + "/bin/java",
				"-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), main.getName());
		builder.command().addAll(List.of(arguments));
		builder.environment().putAll(variables());
		Process process = builder.start();
		this.processes.add(process);
		return process;
	}

	/** The command, which does not get past a step of a restore until it is cancelled. */
	static final class PausingCommand {

		static final String STEP = "Writing the data directory";

		private PausingCommand() {
		}

		public static void main(String[] arguments) throws IOException {
			OutputStream progress = new FileOutputStream(FileDescriptor.err) {

				@Override
				public void write(byte[] bytes, int offset, int length) throws IOException {
					super.write(bytes, offset, length);
					if (new String(bytes, offset, length, StandardCharsets.UTF_8).contains(STEP)) {
						super.write('\n');
						Waiting.pause(Duration.ofDays(1));
					}
				}

			};
			new EtcdCommand(List.of(arguments), System.getenv(), OutputStream.nullOutputStream(), progress).run();
		}

	}

}
