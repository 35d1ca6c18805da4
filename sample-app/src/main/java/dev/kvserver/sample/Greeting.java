package dev.kvserver.sample;

import java.nio.file.Path;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.StoreOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** Logs the addresses and the store's location after startup. */
@Component
class Greeting {

	private static final Logger logger = LoggerFactory.getLogger(Greeting.class);

	/** Empty if the application uses an external server. */
	private final ObjectProvider<KvServer> server;

	private final Environment environment;

	Greeting(ObjectProvider<KvServer> server, Environment environment) {
		this.server = server;
		this.environment = environment;
	}

	@EventListener(ApplicationReadyEvent.class)
	void greet() {
		String webPort = this.environment.getProperty("local.server.port");
		String kvPort = this.environment.getProperty("local.kv.server.port");
		if (webPort == null || kvPort == null) {
			return;
		}
		boolean tls = this.server.getObject().options().port().tls() != null;
		logger.info("""
				Ready

				  The sample:   http://localhost:%1$s
				  The console:  %4$s://localhost:%2$s
				  etcd clients: localhost:%2$s
				  %3$s
				""".formatted(webPort, kvPort, store(), tls ? "https" : "http"));
	}

	private String store() {
		StoreOptions store = this.server.getObject().options().store();
		if (store.database() != null) {
			return "The store is in " + store.database().location();
		}
		Path directory = store.dataDirectory();
		return (directory != null) ? "The store is in " + directory.toAbsolutePath()
				: "The store is in memory, so its data ends with this process.";
	}

}
