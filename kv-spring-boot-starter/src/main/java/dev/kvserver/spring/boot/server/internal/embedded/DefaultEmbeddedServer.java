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

/** Connects the beans of the client to the embedded server. */
public final class DefaultEmbeddedServer implements EmbeddedServer {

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
	public boolean isPrivate() {
		return isPrivate(this.server.options());
	}

	/**
	 * Whether instances on other hosts have other data with these options. A cluster of
	 * one member is shared if they can forward their calls to it. Without autopilot, the
	 * members may only be in the data.
	 */
	public static boolean isPrivate(KvServerOptions options) {
		PeerOptions peers = options.cluster().peers();
		return !hasOtherServers(options)
				|| (peers != null && peers.autopilot() != null && peers.initialMembers().size() == 1
						&& peers.initialMembers().values().stream().allMatch(SharedStoreCheck::areLocal));
	}

	/** Whether other servers can have the same store, in a cluster or in a database. */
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

	/** Also applies to a cluster member, which may have begun as a single server. */
	@Override
	public List<Path> secretFiles() {
		Path data = this.server.options().store().dataDirectory();
		return (data != null) ? List.of(data.resolve("encryption-secret")) : List.of();
	}

}
