package dev.kvserver.sample.cluster;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.client.KvClient;
import dev.kvserver.testing.ChildProcess;
import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * SIGTERM ends an application whose start waits. If a wait would also end by itself
 * before the test's timeout, the log must show that it has not.
 */
@Timeout(180)
@DisabledOnOs(OS.WINDOWS)
class ShutdownDuringStartTests {

	private static final String CANCELLED = "The start was cancelled, since the JVM is shutting down";

	private static final String READING = "A bean reads from the store";

	private final List<ChildProcess> processes = new ArrayList<>();

	private final Path directory;

	private final Path log;

	ShutdownDuringStartTests(@TempDir Path directory) {
		this.directory = directory;
		this.log = directory.resolve("log");
	}

	@AfterEach
	void kill() {
		this.processes.forEach(ChildProcess::close);
	}

	@Test
	@Tag("more-integration")
	void waitForTheBackupLocationEnds() throws Exception {
		terminateAt("waits until its backup location can be read",
				start("--kv.backup.location=" + this.directory.resolve("backups").toUri()));
		assertThat(this.log).content().contains(CANCELLED);
	}

	@Test
	@Tag("more-integration")
	void waitForTheBackupToRestoreEnds() throws Exception {
		terminateAt("waits for its backups", start("--kv.backup.restore=read-only",
				"--kv.backup.location=s3://bucket/kv?region=us-east-1&endpoint=http://127.0.0.1:1"));
		assertThat(this.log).content().contains(CANCELLED);
	}

	@Test
	@Tag("integration")
	void waitOfABeanForAMajorityEnds() throws Exception {
		terminateAt(READING, startMember(1));
	}

	@Test
	@Tag("more-integration")
	void waitOfAnImportForAMajorityEnds() throws Exception {
		terminateAt("Waiting for the KV cluster to import", startMember(1, "--spring.config.import=kv:"));
	}

	/** Spring itself ends the start while a response is awaited, but not in a pause. */
	@Test
	@Tag("more-integration")
	void waitToJoinAClusterEnds() throws Exception {
		ChildProcess process;
		try (ServerSocket peer = silentServer()) {
			process = startMember(peer.getLocalPort(), "--kv.cluster.state=existing", "--kv.cluster.autopilot=false");
			peer.accept().close();
		}
		terminate(process);
		assertThat(this.log).content().doesNotContain("no member of the existing cluster");
	}

	@Test
	@Tag("more-integration")
	void waitForTheDatabaseEnds() throws Exception {
		try (ServerSocket database = silentServer()) {
			ChildProcess process = start("--kv.server.store.type=jdbc", "--spring.application.name=shop",
					"--spring.datasource.url=jdbc:postgresql://127.0.0.1:" + database.getLocalPort() + "/kv");
			try (Socket login = database.accept()) {
				assertThat(login.getInputStream().read()).isNotNegative();
				terminate(process);
			}
		}
		assertThat(this.log).content().contains(CANCELLED);
	}

	private static ServerSocket silentServer() throws Exception {
		ServerSocket server = new ServerSocket(0, 0, InetAddress.getByAddress(new byte[] { 127, 0, 0, 1 }));
		server.setSoTimeout(120_000);
		return server;
	}

	private ChildProcess startMember(int otherPort, String... arguments) throws Exception {
		List<String> all = new ArrayList<>(List.of(arguments));
		all.addAll(List.of("--kv.server.name=a", "--kv.server.store.data-dir=" + this.directory.resolve("data"),
				"--kv.cluster.members=a=http://127.0.0.1:2,b=http://127.0.0.1:" + otherPort,
				"--kv.cluster.listen-addresses=localhost:0"));
		return start(all.toArray(String[]::new));
	}

	private ChildProcess start(String... arguments) throws Exception {
		ChildProcess process = ChildProcess
			.java(Application.class, "-XX:TieredStopAtLevel=1", "-Daws.accessKeyId=test", "-Daws.secretAccessKey=test",
					"-Dkv.server.store.type=auto")
			.arguments("--spring.config.name=none", "--spring.main.web-application-type=none",
					"--kv.server.mode=standalone", "--spring.grpc.server.enabled=false",
					"--kv.server.listen.enabled=false", "--kv.client.request-timeout=1s")
			.arguments(arguments)
			.logTo(this.log)
			.start();
		this.processes.add(process);
		return process;
	}

	private void terminateAt(String message, ChildProcess process) throws Exception {
		process.awaitOutput(message);
		terminate(process);
	}

	private void terminate(ChildProcess process) throws Exception {
		assertThat(process.isAlive()).as(process::output).isTrue();
		assertThat(process.terminate()).as(process::output).isEqualTo(143);
	}

	/** Not a component, so that the cluster sample does not find it. */
	@EnableAutoConfiguration
	static class Application {

		public static void main(String[] args) {
			SpringApplication.run(Application.class, args);
		}

		@Bean
		InitializingBean reader(KvClient client) {
			return () -> {
				LogFactory.getLog(Application.class).info(READING);
				client.get("key");
			};
		}

	}

}
