package dev.kvserver.spring.boot.server.internal.embedded;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;

import dev.kvserver.api.KvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.spring.boot.internal.embedded.EmbeddedServer;
import dev.kvserver.spring.boot.internal.sharing.SharedStoreCheck;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import io.grpc.ClientInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/** Connects the client beans to the embedded server. */
public final class DefaultEmbeddedServer implements EmbeddedServer {

	private final KvServer server;

	private final ApplicationContext context;

	/** Looks up other beans lazily, since they may depend on a client. */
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
	public boolean isPrivate() {
		return isPrivate(this.server.options());
	}

	/**
	 * Whether these options give the server a private store, which instances on other
	 * hosts cannot use. A single-member cluster is not private if those instances can
	 * forward their calls to it. A cluster without the autopilot is never private, since
	 * it may have members that are recorded only in its data.
	 */
	public static boolean isPrivate(KvServerOptions options) {
		PeerOptions peers = options.cluster().peers();
		return !hasOtherServers(options)
				|| (peers != null && peers.autopilot() != null && peers.initialMembers().size() == 1
						&& peers.initialMembers().values().stream().allMatch(SharedStoreCheck::areLocal));
	}

	/**
	 * Whether other servers can share this server's store, through a cluster or a
	 * database.
	 */
	public static boolean hasOtherServers(KvServerOptions options) {
		return options.cluster().peers() != null || options.store().database() != null;
	}

	@Override
	public @Nullable String defaultSecret() {
		if (hasOtherServers(this.server.options())) {
			return null;
		}
		List<Path> files = secretFiles();
		return files.isEmpty() ? GeneratedSecrets.ofProcess() : GeneratedSecrets.ofFile(files.get(0));
	}

	@Override
	public boolean hasBackups() {
		return this.server.options().store().backup() != null;
	}

	/**
	 * Returns the file for a cluster member too, since the member may have started out as
	 * a single server.
	 */
	@Override
	public List<Path> secretFiles() {
		Path data = this.server.options().store().dataDirectory();
		return (data != null) ? List.of(data.resolve("encryption-secret")) : List.of();
	}

}
