package dev.kvserver.statefulset;

import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvClaim;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Ports;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Processes of a {@link ListenerApplication}, and the changes that they must handle. */
final class ListenerInstances implements AutoCloseable {

	static final String THIS_BUILD = System.getProperty("java.class.path");

	private static final Duration TIMEOUT = Duration.ofMinutes(3);

	/** The running instances by their names, in the order of their starts. */
	private final Map<String, Instance> running = new LinkedHashMap<>();

	private final List<ChildProcess> processes = new ArrayList<>();

	/** The lines that the listeners must print, in the order of the store. */
	private final List<String> changes = new ArrayList<>();

	static String[] onDatabase(String url) {
		return new String[] { "--spring.datasource.url=" + url, "--spring.datasource.username=" + DatabaseServer.USER,
				"--spring.datasource.password=" + DatabaseServer.PASSWORD };
	}

	/** With that starter, an instance would need a database. */
	static String withoutJdbc(String classPath) {
		return Stream.of(classPath.split(File.pathSeparator, -1))
			.filter((entry) -> !entry.contains("kv-spring-boot-starter-jdbc"))
			.collect(Collectors.joining(File.pathSeparator));
	}

	/** Does not wait, since the members of a new cluster need each other. */
	void launch(String name, String classPath, String... arguments) {
		int port = Ports.reserve();
		ChildProcess process = ChildProcess
			.java(classPath, ListenerApplication.class, "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
			.arguments("--spring.application.name=shop", "--spring.main.keep-alive=true",
					"--kv.server.listen.addresses=127.0.0.1:" + port, "--kv.leader.identity=" + name,
					"--kv.client.request-timeout=60s", "--kv.encryption.secret=only-for-this-test-0123456789abcdef",
					"--logging.pattern.console=%m%n")
			.arguments(arguments)
			.timeout(TIMEOUT)
			.start();
		this.processes.add(process);
		this.running.put(name, new Instance(process, port));
	}

	void awaitReady() {
		this.running.values().forEach((each) -> assertThat(each.process().awaitOutput("> ready")).contains("> ready"));
	}

	void awaitLead(String name) {
		assertThat(requireNonNull(this.running.get(name)).process().awaitOutput("> leader")).contains("> leader");
	}

	String leader() {
		try (KvClient client = connect()) {
			return await("a leader that runs").atMost(TIMEOUT)
				.ignoreExceptionsInstanceOf(KvException.class)
				.until(() -> KvElection.queue(client, "leaders/", "shop")
					.stream()
					.limit(1)
					.map(KvClaim::identity)
					.collect(Collectors.joining()), this.running::containsKey);
		}
	}

	void kill(String name) {
		requireNonNull(this.running.remove(name)).process().close();
	}

	void stop(String name) {
		requireNonNull(this.running.remove(name)).process().terminate();
	}

	/** Writes some keys. After a failure, a key is written again until it exists. */
	void write() {
		try (KvClient client = connect()) {
			for (int i = 0; i < 20; i++) {
				String key = "orders/" + this.changes.size();
				await("the write").atMost(TIMEOUT)
					.ignoreExceptionsInstanceOf(KvException.class)
					.until(() -> client.putIfAbsent(key, ByteString.EMPTY) >= 0);
				this.changes.add("> PUT " + key);
			}
		}
	}

	/** Registers an agent that never renews its lease, and waits until it is gone. */
	void letAnAgentExpire() {
		String key = "orders/" + this.changes.size();
		try (KvClient client = connect()) {
			long lease = client.store().leaseGrant(Requests.leaseGrant(Duration.ofSeconds(3))).join().getID();
			client.store().put(Requests.put(Keys.of(key), ByteString.EMPTY, lease)).join();
			await("the expiry").atMost(TIMEOUT).until(() -> client.get(key) == null);
		}
		this.changes.addAll(List.of("> PUT " + key, "> DELETE " + key));
	}

	/** Waits for the last change, and checks that no leader has left one out. */
	void assertEachChangeWasHandledInOrder() {
		await("the last change").atMost(TIMEOUT).until(() -> handled().contains(this.changes.getLast()));
		assertThat(handled().stream().distinct()).containsExactlyElementsOf(this.changes);
	}

	/** Returns what all listeners have printed, in the order of the leaderships. */
	List<String> handled() {
		Map<Long, List<String>> terms = new TreeMap<>();
		for (ChildProcess process : this.processes) {
			List<String> term = terms.computeIfAbsent(0L, (_) -> new ArrayList<>());
			for (String line : process.output().lines().toList()) {
				if (line.startsWith("> leader ")) {
					term = new ArrayList<>();
					terms.put(Long.valueOf(line.substring("> leader ".length())), term);
				}
				else if (line.startsWith("> ") && !line.equals("> ready")) {
					term.add(line);
				}
			}
		}
		return terms.values().stream().flatMap(List::stream).toList();
	}

	private KvClient connect() {
		List<String> endpoints = this.running.values().stream().map((each) -> "127.0.0.1:" + each.port()).toList();
		GrpcKvStore store = GrpcKvStore.builder(endpoints).requestTimeout(TIMEOUT).build();
		return KvClient.builder(store).requestTimeout(TIMEOUT).onClose(store::close).build();
	}

	@Override
	public void close() {
		this.processes.forEach(ChildProcess::close);
	}

	private record Instance(ChildProcess process, int port) {
	}

}
