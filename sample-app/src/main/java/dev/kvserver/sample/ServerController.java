package dev.kvserver.sample;

import java.util.Map;

import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Tells the page how clients reach the embedded server, and what they have called. */
@RestController
class ServerController {

	private final Environment environment;

	private final CallCounter counter;

	ServerController(Environment environment, CallCounter counter) {
		this.environment = environment;
		this.counter = counter;
	}

	@GetMapping("/api/calls")
	Map<String, Long> calls() {
		return this.counter.counts();
	}

	@GetMapping("/api/client-port")
	ClientPort clientPort() {
		return new ClientPort(this.environment.getProperty("local.kv.server.port", Integer.class),
				this.environment.containsProperty("kv.server.tls.bundle"),
				this.environment.getProperty("kv.server.auth.enabled", Boolean.class, false));
	}

	/**
	 * The port for etcd clients.
	 *
	 * @param port its number, {@code null} if the application uses an external server
	 * @param tls whether it uses TLS
	 * @param login whether clients must log in
	 */
	record ClientPort(@Nullable Integer port, boolean tls, boolean login) {
	}

}
