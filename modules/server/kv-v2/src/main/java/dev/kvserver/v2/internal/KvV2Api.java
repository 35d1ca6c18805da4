package dev.kvserver.v2.internal;

import java.time.Instant;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvHttpRequest;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.KvHttpApi;
import dev.kvserver.server.internal.shared.extension.ServiceCalls;
import dev.kvserver.server.report.KvClusterStatus;
import io.grpc.StatusRuntimeException;

/**
 * The v2 API of etcd 3.5 and earlier, on the keys below one prefix of the store:
 * {@code /v2/keys}, {@code /v2/machines}, {@code /v2/members} and {@code /v2/stats}.
 * Thread-safe.
 */
public final class KvV2Api implements KvHttpApi, AutoCloseable {

	/** The prefix of the starter and of the command, unless another one is set. */
	public static final String DEFAULT_PREFIX = "/v2/";

	private final KvServer server;

	private final PrivilegedCalls privileged;

	private final KeysEndpoint keys;

	private final BasicLogins logins = new BasicLogins();

	private final Instant start;

	/** When this server has learned of the current leader. */
	private volatile Instant leaderStart;

	private final Runnable removeListener;

	private KvV2Api(KvServer server, KeyLayout layout) {
		this.server = server;
		this.privileged = new PrivilegedCalls(layout, server.store());
		this.keys = new KeysEndpoint(layout, this.privileged, server.options().clock());
		this.start = server.options().clock().now();
		this.leaderStart = this.start;
		this.removeListener = server.onLeaderChange(() -> this.leaderStart = server.options().clock().now());
	}

	/**
	 * Creates the API, and starts a daemon thread for the expiry of directories. Does not
	 * block.
	 * @param server the server on whose port it is going to be served
	 * @param prefix takes the place of the first slash of a v2 key in the store. It must
	 * end with a slash, and be the same on all members
	 * @return the API, to be closed before the server
	 * @throws IllegalArgumentException if the prefix does not end with a slash
	 * @throws IllegalStateException if no address of the server serves HTTP
	 */
	public static KvV2Api start(KvServer server, String prefix) {
		if (!prefix.endsWith("/")) {
			throw new IllegalArgumentException(
					"The prefix of the v2 API must end with a slash, like " + DEFAULT_PREFIX);
		}
		if (server.options().port().httpAddresses().isEmpty()) {
			throw new IllegalStateException("The v2 API needs an address that serves HTTP");
		}
		KvV2Api api = new KvV2Api(server, new KeyLayout(prefix));
		api.privileged.start();
		return api;
	}

	@Override
	public String path() {
		return "/v2/";
	}

	@Override
	public KvHttpResponse handle(KvHttpRequest request, ServiceCalls calls) {
		UserCalls caller = new UserCalls(request, calls, this.logins);
		KvHttpResponse reply;
		try {
			reply = route(request, caller, calls);
		}
		catch (V2Exception ex) {
			reply = ex.reply();
		}
		catch (StatusRuntimeException ex) {
			reply = ClusterEndpoint.error(ex).reply();
		}
		long id = (caller.header().getClusterId() != 0) ? caller.header().getClusterId() : clusterId();
		return (id != 0 && reply.status() != 405) ? reply.with("X-Etcd-Cluster-ID", Long.toHexString(id)) : reply;
	}

	private KvHttpResponse route(KvHttpRequest request, UserCalls caller, ServiceCalls calls) {
		String path = request.path().substring(path().length());
		String[] parts = path.split("/", 2);
		ClusterEndpoint cluster = new ClusterEndpoint(request, caller);
		return switch (List.of("keys", "members").contains(parts[0]) ? parts[0] : path) {
			case "keys" -> this.keys.handle(request, caller, calls);
			case "members" -> cluster.members((parts.length > 1) ? parts[1] : "");
			case "machines" -> cluster.machines();
			case "stats/self" -> cluster.selfStats(this.start, this.leaderStart, this.server.options().clock().now());
			case "stats/leader" -> cluster.leaderStats();
			case "stats/store" -> this.keys.stats(request, caller);
			default -> KvHttpResponse.error(404, "404 page not found");
		};
	}

	/** Returns 0 while the server is being reopened. */
	private long clusterId() {
		KvClusterStatus cluster = this.server.cluster();
		try {
			return (cluster != null) ? cluster.clusterId() : this.server.status().clusterId();
		}
		catch (IllegalStateException ex) {
			return 0;
		}
	}

	/** Ends the thread. Does not block. */
	@Override
	public void close() {
		this.removeListener.run();
		this.privileged.close();
	}

}
