package dev.kvserver.statefulset;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Waiting;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The pods of a Deployment as processes, each with a random name and a loopback address
 * of its own. They only know the database. Used by one thread.
 */
final class Deployment implements AutoCloseable {

	static final int CLIENT_PORT = 2379;

	/**
	 * What other tests of this module need, and an application with the starter lacks.
	 */
	private static final Pattern OTHER_LIBRARIES = Pattern.compile("rocksdbjni|kv-server-raft");

	private final List<Instance> instances = new ArrayList<>();

	private final Map<String, String> variables;

	private final WebService service;

	private final Path directory;

	private String classPath = System.getProperty("java.class.path");

	/** Takes the variables of each pod, and the directory for their logs. */
	Deployment(Map<String, String> variables, WebService service, Path directory) {
		this.variables = variables;
		this.service = service;
		this.directory = directory;
	}

	/** Returns the variables of the manifest, for a database and a job's file. */
	static Map<String, String> variables(String url, Path job) throws IOException {
		Map<String, String> variables = new Manifest("database").deployment();
		variables.replace("SPRING_DATASOURCE_URL", url);
		variables.replace("SPRING_DATASOURCE_USERNAME", DatabaseServer.USER);
		variables.replace("SPRING_DATASOURCE_PASSWORD", DatabaseServer.PASSWORD);
		variables.put("KV_SERVER_STORE_NAME", "app");
		variables.put("JOB_FILE", job.toString());
		return variables;
	}

	/** Sets the build of the pods that start from now on. */
	void setClassPath(String classPath) {
		this.classPath = classPath;
	}

	/** Returns the running pods, the oldest first. */
	List<Instance> instances() {
		return List.copyOf(this.instances);
	}

	/** Starts or deletes pods at the same time. The oldest go first, since they lead. */
	void scale(int replicas) throws IOException {
		while (this.instances.size() < replicas) {
			start();
		}
		this.instances.forEach(Deployment::awaitReadiness);
		List<Instance> surplus = instances().subList(0, this.instances.size() - replicas);
		surplus.forEach((instance) -> drain(instance).destroy());
		surplus.forEach((instance) -> Waiting.await("the end of " + instance.name).until(instance::isStopped));
	}

	/** Replaces each pod, as with a surge of one pod and none that is unavailable. */
	void roll() throws IOException {
		int replicas = this.instances.size();
		for (int replaced = 0; replaced < replicas; replaced++) {
			scale(replicas + 1);
			scale(replicas);
		}
	}

	/** Kills a pod between two requests, without letting it say goodbye to the others. */
	void kill(Instance instance) {
		drain(instance).destroyForcibly().onExit().join();
	}

	private Process drain(Instance instance) {
		this.service.drain(instance);
		this.instances.remove(instance);
		return instance.process;
	}

	private void start() throws IOException {
		ThreadLocalRandom random = ThreadLocalRandom.current();
		String name = "app-%08x".formatted(random.nextInt());
		String host = Ports.reserveNetwork() + 1;
		String jars = Stream.of(this.classPath.split(File.pathSeparator, -1))
			.filter(OTHER_LIBRARIES.asPredicate().negate())
			.collect(Collectors.joining(File.pathSeparator));
		ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MetaspaceSize=256m", "-Xmx512m", "-cp", jars,
				DeploymentApplication.class.getName(), "--server.address=" + host, "--kv.server.name=" + name,
				"--kv.server.listen.addresses=" + host + ":" + CLIENT_PORT)
			.redirectErrorStream(true)
			.redirectOutput(this.directory.resolve(name + ".log").toFile());
		builder.environment().putAll(this.variables);
		builder.environment().put("HOSTNAME", name);
		Instance instance = new Instance(name, InetAddress.getByName(host), builder.start());
		this.instances.add(instance);
		this.service.add(instance);
	}

	private static void awaitReadiness(Instance instance) {
		Waiting.await("the readiness of " + instance.name).atMost(Duration.ofMinutes(10)).until(() -> {
			assertThat(instance.isStopped()).withFailMessage("%s has ended by itself", instance.name).isFalse();
			return instance.hasBeenReady();
		});
	}

	@Override
	public void close() {
		instances().forEach(this::kill);
	}

	/** One pod. Thread-safe. */
	static final class Instance implements WebService.Endpoint {

		final String name;

		private final InetAddress address;

		private final Process process;

		private volatile boolean ready;

		Instance(String name, InetAddress address, Process process) {
			this.name = name;
			this.address = address;
			this.process = process;
		}

		@Override
		public InetAddress address() {
			return this.address;
		}

		/** Probes without a period, so that a pod gets requests as early as possible. */
		@Override
		public boolean hasBeenReady() {
			if (!this.ready) {
				try (Socket probe = new Socket(this.address, WebApplication.PORT)) {
					this.ready = probe.isConnected();
				}
				catch (IOException ex) {
					return false;
				}
			}
			return this.ready;
		}

		@Override
		public boolean isStopped() {
			return !this.process.isAlive();
		}

	}

}
