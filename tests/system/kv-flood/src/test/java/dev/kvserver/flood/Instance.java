package dev.kvserver.flood;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.LeakCheck;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** One run of the application in a JVM with 256 MB, which ends if they are not enough. */
final class Instance {

	private static final int WEB_PORT = 23808;

	private final String host;

	private final Path log;

	private final int compilerLevel;

	private final List<String> arguments;

	private final ChildProcess process;

	private volatile boolean stopped;

	/** Starts the process, and does not wait for it. */
	Instance(String name, String host, int compilerLevel, List<String> arguments) {
		this.host = host;
		this.log = Path.of("target", name + ".log");
		this.compilerLevel = compilerLevel;
		this.arguments = arguments;
		this.process = ChildProcess
			.java(ShopApplication.class, "-Xmx256m", "-XX:+ExitOnOutOfMemoryError",
					"-XX:TieredStopAtLevel=" + compilerLevel, "-XX:MetaspaceSize=256m")
			.arguments("--server.address=" + host, "--server.port=" + WEB_PORT)
			.arguments(arguments)
			.logTo(this.log)
			.start();
	}

	URI uri(String path) {
		return URI.create("http://" + this.host + ":" + WEB_PORT + path);
	}

	String log() {
		return this.process.output();
	}

	boolean hasStarted() {
		assertThat(this.process.isAlive()).as(this::log).isTrue();
		return log().contains("Started ShopApplication");
	}

	/** Returns the value of the meter {@code kv.budget.NAME} of a feature. */
	double budget(String name, String feature) {
		String json = new Visitor().get(this, "/actuator/metrics/kv.budget." + name + "?tag=feature:" + feature).body();
		return JsonMapper.shared().readTree(json).at("/measurements/0/value").asDouble(Double.NaN);
	}

	LeakCheck leakCheck() {
		return LeakCheck.of(this.process.pid());
	}

	boolean isStopped() {
		return this.stopped;
	}

	/** Shuts the application down, and starts it again with the same data. */
	Instance restart(String name) {
		this.stopped = true;
		this.process.terminate();
		return new Instance(name, this.host, this.compilerLevel, this.arguments);
	}

	void kill() {
		this.stopped = true;
		this.process.close();
	}

	@Override
	public String toString() {
		return this.log.toString();
	}

}
