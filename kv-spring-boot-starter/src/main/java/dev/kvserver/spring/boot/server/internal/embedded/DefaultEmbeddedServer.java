package dev.kvserver.spring.boot.server.internal.embedded;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;

import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import io.grpc.ClientInterceptor;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/** Connects the beans of the client to the embedded server. */
public final class DefaultEmbeddedServer implements EmbeddedServer {

	private static final Log logger = LogFactory.getLog(DefaultEmbeddedServer.class);

	private final KvServer server;

	private final ApplicationContext context;

	/** Other beans are requested when they are needed, since they may need a client. */
	public DefaultEmbeddedServer(KvServer server, ApplicationContext context) {
		this.server = server;
		this.context = context;
	}

	@Override
	public KvStore store() {
		return this.server.store();
	}

	@Override
	public CompletionStage<Boolean> majority() {
		return this.context.getBean(MajorityWait.class).end();
	}

	@Override
	public ClientInterceptor redirect() {
		return this.context.getBean(InProcessRedirect.class);
	}

	@Override
	public @Nullable InetSocketAddress serviceAddress() {
		boolean served = !this.context.getBean(KvServerProperties.class).getGrpc().getServices().isEmpty()
				&& this.context.getEnvironment().containsProperty("local.kv.server.port");
		return served ? this.server.addresses().get(0) : null;
	}

	@Override
	public void warnIfNotShared() {
		if (!this.context.getEnvironment().containsProperty("kv.server.mode") && isAlone(this.server)) {
			logger.warn("Leaders are elected in the embedded server of this application. Other instances with an "
					+ "embedded server elect other leaders. Set 'kv.client.endpoints' or 'kv.server.mode=auto' to use "
					+ "the same server. If this is the only instance, set 'kv.server.mode=standalone' to disable this "
					+ "warning");
		}
	}

	@Override
	public @Nullable String defaultSecret() {
		if (this.server.options().cluster().peers() != null) {
			return null;
		}
		if (this.server.backupStatus() != null) {
			logger.warn("The generated secret of sessions and encrypted values is not in the backups, so they cannot "
					+ "be read after a restore. Set 'kv.encryption.secret'");
		}
		if ("auto".equalsIgnoreCase(this.context.getEnvironment().getProperty("kv.server.mode"))) {
			return GeneratedSecrets.ofUser();
		}
		Path data = this.server.options().store().dataDirectory();
		return (data != null) ? GeneratedSecrets.ofFile(data.resolve("encryption-secret"))
				: GeneratedSecrets.ofProcess();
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
