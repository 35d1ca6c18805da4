package dev.kvserver.flood;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.testing.LeakCheck;
import tools.jackson.databind.json.JsonMapper;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** One run of the application in a JVM with 256 MB, which ends if they are not enough. */
final class Instance {

	private static final int WEB_PORT = 23808;

	private final String host;

	private final Path log;

	private final int compilerLevel;

	private final List<String> arguments;

	private final Process process;

	private volatile boolean stopped;

	/** Starts the process, and does not wait for it. */
	Instance(String name, String host, int compilerLevel, List<String> arguments) throws IOException {
		this.host = host;
		this.log = Path.of("target", name + ".log");
		this.compilerLevel = compilerLevel;
		this.arguments = arguments;
		List<String> command = new ArrayList<>(
				List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
						"-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=" + compilerLevel,
						"-XX:MetaspaceSize=256m", "-cp", System.getProperty("java.class.path"),
						ShopApplication.class.getName(), "--server.address=" + host, "--server.port=" + WEB_PORT));
		command.addAll(arguments);
		this.process = new ProcessBuilder(command).redirectErrorStream(true)
			.redirectOutput(Redirect.to(this.log.toFile()))
			.start();
	}

	URI uri(String path) {
		return URI.create("http://" + this.host + ":" + WEB_PORT + path);
	}

	String log() {
		try {
			return Files.readString(this.log);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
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
	Instance restart(String name) throws IOException {
		this.stopped = true;
		// Process.destroy() would close the input, and so halt the application.
		this.process.toHandle().destroy();
		await("the shutdown").until(() -> !this.process.isAlive());
		return new Instance(name, this.host, this.compilerLevel, this.arguments);
	}

	void kill() throws InterruptedException {
		this.stopped = true;
		this.process.destroyForcibly().waitFor();
	}

	@Override
	public String toString() {
		return this.log.toString();
	}

}
