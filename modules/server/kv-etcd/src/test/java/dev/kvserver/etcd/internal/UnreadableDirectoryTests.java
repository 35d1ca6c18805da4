package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A directory that the command may not enter is not reported as empty or missing. */
@Tag("more-integration")
@EnabledOnOs(OS.LINUX)
class UnreadableDirectoryTests {

	private final Path directory;

	private final Path locked;

	UnreadableDirectoryTests(@TempDir Path directory) throws IOException {
		this.directory = directory;
		this.locked = Files.createDirectory(directory.resolve("locked"));
		Files.createDirectories(this.locked.resolve("timelines"));
		Files.createDirectories(this.locked.resolve("data/member"));
		Files.setPosixFilePermissions(this.locked, Set.of());
	}

	@AfterEach
	void unlock() throws IOException {
		Files.setPosixFilePermissions(this.locked, PosixFilePermissions.fromString("rwx------"));
	}

	@Test
	void aBackupLocation() throws IOException {
		assertThat(run("backup", "list", "--backup-location=file:" + this.locked).expect(1))
			.contains(this.locked + " cannot be read: permission denied")
			.doesNotContain("timelines", "Exception");
		unlock();
		assertThat(run("backup", "list", "--backup-location=file:" + this.locked).output())
			.doesNotContain("permission denied");
	}

	@Test
	void theDataOfAStoppedServer() {
		assertThat(run("data", "list", "--data-dir=" + this.locked.resolve("data")).expect(1))
			.contains("permission denied");
	}

	@Test
	void theDataOfAStartingServer() {
		String url = "http://127.0.0.1:" + Ports.reserve();
		assertThat(run("--data-dir=" + this.locked.resolve("data"), "--listen-client-urls=" + url,
				"--advertise-client-urls=" + url, "--listen-peer-urls=http://127.0.0.1:0")
			.expect(1)).contains("failed to list data directory", "permission denied").doesNotContain("\"empty\"");
	}

	/** Permissions only bind root if it gives up the capabilities that override them. */
	private ChildProcess.Result run(String... arguments) {
		List<String> command = new ArrayList<>();
		if ("root".equals(System.getProperty("user.name"))) {
			command.addAll(List.of("setpriv", "--bounding-set=-dac_override,-dac_read_search"));
		}
		command.addAll(List.of(ChildProcess.JAVA, "-XX:TieredStopAtLevel=1", Main.class.getName()));
		return ChildProcess.of(command)
			.arguments(arguments)
			.variables(Map.of("CLASSPATH", System.getProperty("java.class.path")))
			.directory(this.directory)
			.run();
	}

}
