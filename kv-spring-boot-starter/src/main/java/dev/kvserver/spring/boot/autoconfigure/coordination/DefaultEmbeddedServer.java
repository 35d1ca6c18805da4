package dev.kvserver.spring.boot.autoconfigure.coordination;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.client.KvConnectionDetails;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.Environment;

/**
 * Warns if each instance of the application may elect its own leader, since each has its
 * own server.
 */
final class DefaultEmbeddedServer {

	private static final Log logger = LogFactory.getLog(DefaultEmbeddedServer.class);

	private final ObjectProvider<KvServer> servers;

	private final KvConnectionDetails details;

	private final Environment environment;

	DefaultEmbeddedServer(ObjectProvider<KvServer> servers, KvConnectionDetails details, Environment environment) {
		this.servers = servers;
		this.details = details;
		this.environment = environment;
	}

	void warn() {
		KvServer server = this.servers.getIfUnique();
		if (server != null && this.details.getEndpoints().isEmpty()
				&& !this.environment.containsProperty("kv.server.mode") && isAlone(server)) {
			logger.warn("Leaders are elected in the embedded server of this application. Other instances with an "
					+ "embedded server elect other leaders. Set 'kv.client.endpoints' or 'kv.server.mode=auto' to use "
					+ "the same server. If this is the only instance, set 'kv.server.mode=standalone' to disable this "
					+ "warning");
		}
	}

	/**
	 * Whether no other instance shares this server. With autopilot, even a single member
	 * is shared. The status is unavailable while a member receives a snapshot.
	 */
	private static boolean isAlone(KvServer server) {
		try {
			return server.cluster() == null && server.status().members().size() <= 1;
		}
		catch (IllegalStateException ex) {
			return false;
		}
	}

}
