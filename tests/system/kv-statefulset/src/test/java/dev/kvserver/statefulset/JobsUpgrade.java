package dev.kvserver.statefulset;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.ChildProcess;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Rolls a {@link JobsApplication} from the previous build to this one and back. In
 * between, its jobs run in an instance that is not the leader.
 */
final class JobsUpgrade implements AutoCloseable {

	private static final String CRON_TURN = "> turn of invoices";

	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.port(PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build())
		.build());

	private final List<ChildProcess> instances = new ArrayList<>();

	/** Takes the class path of the previous build. */
	void run(String previous) {
		this.server.listen();
		String current = System.getProperty("java.class.path");
		ChildProcess old = start(previous, "old");
		ChildProcess web = start(current, "web", "--scheduling=false");
		ChildProcess worker = start(current, "worker");
		awaitTurn(old);
		old.terminate();
		awaitTurn(worker);
		ChildProcess restored = start(previous, "restored");
		worker.terminate();
		web.terminate();
		awaitTurn(restored);
		List<String> lines = this.instances.stream().flatMap((instance) -> instance.output().lines()).toList();
		assertThat(lines).filteredOn((line) -> line.startsWith("> turn of"))
			.doesNotHaveDuplicates()
			.contains("> turn of report", "> turn of export");
	}

	private static void awaitTurn(ChildProcess instance) {
		assertThat(instance.awaitOutput(CRON_TURN)).contains(CRON_TURN);
	}

	private ChildProcess start(String classPath, String name, String... arguments) {
		ChildProcess instance = ChildProcess
			.java(classPath, JobsApplication.class, "-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
			.arguments("--spring.application.name=shop", "--spring.main.keep-alive=true", "--kv.server.mode=external",
					"--kv.client.endpoints=localhost:" + this.server.port(), "--kv.leader.identity=" + name,
					"--kv.leader.time-to-live=5s", "--logging.pattern.console=%m%n")
			.arguments(arguments)
			.timeout(Duration.ofMinutes(2))
			.start();
		this.instances.add(instance);
		assertThat(instance.awaitOutput("> ready")).contains("> ready");
		return instance;
	}

	@Override
	public void close() {
		this.instances.forEach(ChildProcess::close);
		this.server.close();
	}

}
