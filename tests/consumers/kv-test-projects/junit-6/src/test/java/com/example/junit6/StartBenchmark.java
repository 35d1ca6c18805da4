package com.example.junit6;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;

import dev.kvserver.test.KvTestServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Starts test servers and etcd processes in turn, and measures the time until a new
 * client has the answer to its first put. The property {@code etcd} has the path of the
 * program. Run this class alone, so that its first server is the first of the JVM.
 */
class StartBenchmark {

	private static final Logger logger = Logger.getLogger(StartBenchmark.class.getName());

	private static final int ROUNDS = 20;

	@TempDir
	Path directory;

	@Test
	void compare() throws Exception {
		// Neither server is charged for loading the classes of the client.
		startEtcd();
		logger.info("The first server: %.0f ms".formatted(startTestServer()));
		List<Double> further = new ArrayList<>();
		List<Double> etcd = new ArrayList<>();
		List<Double> tuned = new ArrayList<>();
		List<Double> client = new ArrayList<>();
		for (int round = 0; round < ROUNDS; round++) {
			etcd.add(startEtcd());
			further.add(startTestServer());
			tuned.add(startEtcd("--heartbeat-interval=2", "--election-timeout=10", "--unsafe-no-fsync"));
			try (KvTestServer running = KvTestServer.start()) {
				millisUntilPut(running.endpoint(), 0);
				client.add(millisUntilPut(running.endpoint(), System.nanoTime()));
			}
		}
		report("A further server", further);
		report("etcd", etcd);
		report("etcd with a short election and without fsync", tuned);
		report("Only the client, with a running server", client);
	}

	private static double startTestServer() throws Exception {
		long start = System.nanoTime();
		try (KvTestServer server = KvTestServer.start()) {
			return millisUntilPut(server.endpoint(), start);
		}
	}

	private double startEtcd(String... flags) throws Exception {
		String endpoint = "http://127.0.0.1:" + freePort();
		List<String> command = new ArrayList<>(List.of(System.getProperty("etcd", "etcd"),
				"--data-dir=" + Files.createTempDirectory(this.directory, "etcd"), "--listen-client-urls=" + endpoint,
				"--advertise-client-urls=" + endpoint, "--listen-peer-urls=http://127.0.0.1:0"));
		command.addAll(List.of(flags));
		long start = System.nanoTime();
		Process process = new ProcessBuilder(command).start();
		try (BufferedReader log = process.errorReader()) {
			// After a refused connection, the client would wait for a second.
			assertThat(log.lines().anyMatch((line) -> line.contains("ready to serve client requests"))).isTrue();
			return millisUntilPut(endpoint, start);
		}
		finally {
			process.destroyForcibly().waitFor();
		}
	}

	private static double millisUntilPut(String endpoint, long startNanos) throws Exception {
		try (Client client = Client.builder().endpoints(endpoint).build()) {
			ByteSequence key = ByteSequence.from("key", UTF_8);
			client.getKVClient().put(key, key).get();
			return (System.nanoTime() - startNanos) / 1e6;
		}
	}

	private static int freePort() throws IOException {
		try (ServerSocket socket = new ServerSocket(0)) {
			return socket.getLocalPort();
		}
	}

	private static void report(String subject, List<Double> millis) {
		List<Double> sorted = millis.stream().sorted().toList();
		logger.info("%s: median %.0f ms, from %.0f to %.0f ms".formatted(subject, sorted.get(ROUNDS / 2), sorted.get(0),
				sorted.get(ROUNDS - 1)));
	}

}
