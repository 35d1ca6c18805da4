package com.example.controlplane;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.client.data.KvEntry;
import dev.kvserver.testing.ChildProcess;

import static org.assertj.core.api.Assumptions.assumeThat;

/** An agent that uses one of etcd's usual clients, and leads an election of its own. */
final class StockAgent implements AutoCloseable {

	private static final Path MODULE = Path.of(System.getProperty("basedir", "."));

	/** Has the programs that the stage {@code tools} installs. */
	private static final Path TOOLS = MODULE.resolve("../../system/kv-conformance");

	private static final Path GO_AGENT = TOOLS.resolve("etcd/bin/agent");

	private static final Path PYTHON = TOOLS.resolve("target/python/bin/python");

	final ControlPlane plane;

	final String tenant;

	final String name;

	private final Supplier<List<String>> lines;

	private final Runnable stop;

	StockAgent(ControlPlane plane, Library library, String tenant, String name) throws Exception {
		this.plane = plane;
		this.tenant = tenant;
		this.name = name;
		String apiKey = plane.apiKeys.issue(tenant, name);
		if (library == Library.JETCD) {
			List<String> log = new CopyOnWriteArrayList<>();
			Agent agent = new Agent(plane.endpoint(), apiKey, log::add);
			this.lines = () -> List.copyOf(log);
			this.stop = agent::close;
			agent.run(tenant, name, name);
			return;
		}
		ChildProcess process = ((library == Library.GO) ? ChildProcess.of(GO_AGENT.toString())
				: ChildProcess.of(PYTHON.toString(), MODULE.resolve("src/test/resources/agent.py").toString()))
			.arguments(plane.port(), apiKey, tenant, name, name)
			.timeout(Duration.ofMinutes(10))
			.start();
		this.lines = () -> process.output()
			.lines()
			.filter((line) -> line.startsWith("> "))
			.map((line) -> line.substring(2))
			.toList();
		this.stop = process::close;
	}

	static void assumeInstalled() {
		assumeThat(List.of(GO_AGENT, PYTHON)).as("the clients are installed").allMatch(Files::isExecutable);
	}

	/** What the agent has reported so far. */
	List<String> lines() {
		return this.lines.get();
	}

	/** The agent's registration and its candidacy, as far as they exist. */
	List<KvEntry> keys() {
		KvEntry registration = this.plane.client.get("agents/" + this.tenant + "/" + this.name);
		List<KvEntry> candidacy = this.plane.client.getAll("tenants/" + this.tenant + "/elections/" + this.name + "/");
		return Stream.concat(Stream.ofNullable(registration), candidacy.stream()).toList();
	}

	String status() {
		return this.plane.statusOf(this.tenant, this.name);
	}

	@Override
	public String toString() {
		return this.name + " on " + this.plane.server + ": " + lines();
	}

	@Override
	public void close() {
		this.stop.run();
	}

	enum Library {

		GO, JETCD, PYTHON

	}

}
