package dev.kvserver.sample;

import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Tells the page how its links and commands reach the embedded server. */
@RestController
class ClientPortController {

	private final Environment environment;

	ClientPortController(Environment environment) {
		this.environment = environment;
	}

	@GetMapping("/api/client-port")
	ClientPort show() {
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
