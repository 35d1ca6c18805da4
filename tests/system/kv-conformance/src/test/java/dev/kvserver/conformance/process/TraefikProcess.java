package dev.kvserver.conformance.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.testing.Ports;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Traefik as a reverse proxy without TLS. It sends the calls of all its clients over one
 * HTTP/2 connection. The executable is the file in the system property
 * {@code kv.traefik}, by default the one that {@code .ci/run tools} installs.
 */
public final class TraefikProcess extends RestartableProcess {

	private static final Path EXECUTABLE = Path.of(System.getProperty("kv.traefik", "target/traefik/bin/traefik"));

	/** Logged when the port is open and the route is being added. */
	private static final Pattern READY = Pattern.compile("Starting provider \\*file");

	private static final String ROUTES = """
			http:
			  routers:
			    kv: { rule: "PathPrefix(`/`)", service: kv }
			  services:
			    kv: { loadBalancer: { servers: [ { url: "h2c://127.0.0.1:%d" } ] } }
			""";

	private final int serverPort;

	/**
	 * Creates a proxy without starting it.
	 * @param serverPort the port of the server on 127.0.0.1
	 */
	public TraefikProcess(int serverPort) {
		super("traefik-");
		this.serverPort = serverPort;
	}

	@Override
	public String name() {
		return "Traefik";
	}

	@Override
	public void start() {
		assertThat(EXECUTABLE).isExecutable();
		Path routes = directory().resolve("routes.yaml");
		try {
			Files.writeString(routes, ROUTES.formatted(this.serverPort));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		servesOn(Ports.reserve());
		// By default, Traefik ends each stream after a minute.
		run(List.of(EXECUTABLE.toAbsolutePath().toString(), "--entryPoints.kv.address=127.0.0.1:" + port(),
				"--entryPoints.kv.transport.respondingTimeouts.readTimeout=0", "--providers.file.filename=" + routes,
				"--providers.file.watch=false", "--global.checkNewVersion=false", "--log.level=INFO"), READY,
				Duration.ofSeconds(60));
		try (Connection connection = new Connection(port())) {
			Call status = Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
			await("the route").until(() -> connection.run(status).isOk());
		}
	}

}
