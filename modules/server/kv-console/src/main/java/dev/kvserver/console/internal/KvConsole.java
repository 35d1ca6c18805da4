package dev.kvserver.console.internal;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.internal.shared.extension.KvWebUi;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import org.jspecify.annotations.Nullable;

/**
 * The console in the browser, at {@value #PATH} on the client port. Immutable.
 *
 * @param readOnly whether the server refuses changes that are made in the console. This
 * prevents accidents; gRPC and the JSON gateway still accept changes
 * @param tokenTimeToLive the time after which an unused simple token expires, which users
 * are told when they log out
 */
public record KvConsole(boolean readOnly, Duration tokenTimeToLive) {

	public static final String PATH = "/console/";

	private static final Set<String> METHODS = Set.of("etcdserverpb.KV/Range", "etcdserverpb.KV/Txn",
			"etcdserverpb.KV/Compact", "etcdserverpb.KV/DeleteRange", "etcdserverpb.Watch/Watch",
			"etcdserverpb.Lease/LeaseGrant", "etcdserverpb.Lease/LeaseRevoke", "etcdserverpb.Lease/LeaseTimeToLive",
			"etcdserverpb.Auth/Authenticate", "etcdserverpb.Auth/UserAdd", "etcdserverpb.Auth/UserGet",
			"etcdserverpb.Auth/UserList", "etcdserverpb.Auth/UserDelete", "etcdserverpb.Auth/UserChangePassword",
			"etcdserverpb.Auth/UserGrantRole", "etcdserverpb.Auth/UserRevokeRole", "etcdserverpb.Auth/RoleAdd",
			"etcdserverpb.Auth/RoleGet", "etcdserverpb.Auth/RoleList", "etcdserverpb.Auth/RoleDelete",
			"etcdserverpb.Auth/RoleGrantPermission", "etcdserverpb.Auth/RoleRevokePermission",
			"etcdserverpb.Cluster/MemberRemove", "etcdserverpb.Cluster/MemberPromote", "etcdserverpb.Maintenance/Alarm",
			"etcdserverpb.Maintenance/Defragment", "etcdserverpb.Maintenance/Snapshot",
			"etcdserverpb.Maintenance/MoveLeader", "inspectpb.Inspect/*");

	/** Creates a console for a server whose tokens have the default time to live. */
	public KvConsole(boolean readOnly) {
		this(readOnly, AuthOptions.DEFAULTS.tokenTimeToLive());
	}

	/**
	 * Applies the defaults to what the user has set. A server is local if it serves HTTP
	 * only on loopback addresses and unix sockets.
	 * @param options the options of the server
	 * @param enabled whether there is a console; {@code null} for one if the server is
	 * local and has the JSON gateway
	 * @param readOnly whether it is read-only; {@code null} for yes, unless the server is
	 * local
	 * @return the console, {@code null} for none
	 * @throws IllegalArgumentException if the console is enabled, but no address serves
	 * HTTP
	 */
	public static @Nullable KvConsole of(KvServerOptions options, @Nullable Boolean enabled,
			@Nullable Boolean readOnly) {
		List<PortAddress> addresses = options.port().httpAddresses();
		boolean local = addresses.stream().allMatch(KvConsole::isLocal);
		if (!((enabled != null) ? enabled : !addresses.isEmpty() && local && options.endpoints().gateway())) {
			return null;
		}
		if (addresses.isEmpty()) {
			throw new IllegalArgumentException("The console needs an address that serves HTTP");
		}
		return new KvConsole((readOnly != null) ? readOnly : !local, options.auth().tokenTimeToLive());
	}

	private static boolean isLocal(PortAddress address) {
		return !(address.address() instanceof InetSocketAddress network)
				|| (!network.isUnresolved() && network.getAddress().isLoopbackAddress());
	}

	/**
	 * Creates what the server needs to serve the console. No file is read before the
	 * first request.
	 * @return the value for {@link HttpModules#webUi()}
	 */
	public KvWebUi webUi() {
		return new KvWebUi(new ConsoleFiles(this.readOnly, this.tokenTimeToLive), METHODS,
				this.readOnly ? List.of(KvInterceptors.readOnly()) : List.of());
	}

	/**
	 * Says where the console is, for the log.
	 * @param server a server that listens, and has an address that serves HTTP
	 * @return a text such as {@code KV console at http://localhost:2379/console/}
	 */
	public String announcement(KvServer server) {
		return "KV console at " + location(server) + (this.readOnly ? " (read-only)" : "");
	}

	private static String location(KvServer server) {
		PortOptions port = server.options().port();
		List<PortAddress> addresses = port.httpAddresses();
		PortAddress first = addresses.stream()
			.filter(PortAddress::isNetworkAddress)
			.findFirst()
			.orElse(addresses.get(0));
		if (!(first.address() instanceof InetSocketAddress network)) {
			return PATH + " on the unix socket " + first.address();
		}
		boolean everywhere = !network.isUnresolved() && network.getAddress().isAnyLocalAddress();
		String host = everywhere ? "localhost" : network.getHostString();
		int number = ((first.serves() == Serves.HTTP) ? server.httpAddresses() : server.addresses()).get(0).getPort();
		return (port.acceptsTls(first) ? "https://" : "http://") + (host.contains(":") ? '[' + host + ']' : host) + ':'
				+ number + PATH;
	}

}
