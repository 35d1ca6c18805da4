package dev.kvserver.etcd.internal;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagGroup;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.LogOutputs;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Parses the command's flags for the single in-memory server of {@code kv-test}.
 */
public final class InMemoryFlags {

	/** Flags that apply to an in-memory server, although their group is rejected. */
	private static final Set<EtcdFlag> ACCEPTED = EnumSet.of(EtcdFlag.ADVERTISE_CLIENT_URLS,
			EtcdFlag.INITIAL_CLUSTER_TOKEN, EtcdFlag.AUTO_COMPACTION_MODE, EtcdFlag.AUTO_COMPACTION_RETENTION,
			EtcdFlag.MEMORY_BYTES);

	private static final Set<FlagGroup> REFUSED_GROUPS = EnumSet.of(FlagGroup.COMMAND, FlagGroup.CLUSTERING,
			FlagGroup.OWN);

	private static final Set<EtcdFlag> REFUSED = EnumSet.of(EtcdFlag.DATA_DIR, EtcdFlag.WAL_DIR,
			EtcdFlag.LISTEN_PEER_URLS, EtcdFlag.FORCE_NEW_CLUSTER);

	private static final String QUIET = "error";

	static {
		try {
			configureLog(new FlagValues());
		}
		catch (FlagException ex) {
			throw new IllegalStateException("The defaults of the log are refused", ex);
		}
	}

	private InMemoryFlags() {
	}

	/**
	 * Creates the options. Logging flags affect all servers in this class loader.
	 * @param arguments the flags, as on a command line
	 * @param port the port on the loopback interface, 0 for a free one or for
	 * {@code --listen-client-urls}
	 * @throws IllegalArgumentException if a flag is unknown, invalid or does not apply
	 */
	public static KvServerOptions options(List<String> arguments, int port) {
		try {
			FlagValues values = parse(arguments);
			if (values.given().stream().anyMatch((flag) -> flag.group() == FlagGroup.LOGGING)) {
				configureLog(values);
			}
			addAddress(values, port);
			if (!values.isSet(EtcdFlag.MEMORY_BYTES)) {
				values.put(EtcdFlag.MEMORY_BYTES, MemoryPlan.inApplication(MemoryPlan.heapBytes()));
			}
			if (!values.isSet(EtcdFlag.BCRYPT_COST)) {
				// The lowest cost keeps logins quick.
				values.set(EtcdFlag.BCRYPT_COST, "4");
			}
			FlagChecks.check(values, false);
			return ServerOptions.of(values, null, null);
		}
		catch (UsageException | FlagException ex) {
			// List the flags, since some of etcd's messages do not name the flag.
			throw new IllegalArgumentException(
					ex.getMessage() + " (flags: " + String.join(" ", LoggedSettings.hide(arguments)) + ")", ex);
		}
	}

	private static FlagValues parse(List<String> arguments) throws UsageException, FlagException {
		CommandArguments line = CommandArguments.parse(arguments, Map.of());
		if (line.help() || line.rest() != null) {
			throw new FlagException((line.help() ? "--help" : line.rest()) + " is not a valid flag");
		}
		for (EtcdFlag flag : line.values().given()) {
			if (REFUSED.contains(flag) || (REFUSED_GROUPS.contains(flag.group()) && !ACCEPTED.contains(flag))) {
				throw new FlagException(
						"Remove --" + flag.flagName() + ", which does not apply to a single test server in memory");
			}
		}
		return line.values();
	}

	private static void configureLog(FlagValues values) throws FlagException {
		if (!values.isSet(EtcdFlag.LOG_LEVEL)) {
			values.set(EtcdFlag.LOG_LEVEL, QUIET);
		}
		LogOutputs.configure(values);
	}

	private static void addAddress(FlagValues values, int port) throws FlagException {
		if (!values.isSet(EtcdFlag.LISTEN_CLIENT_URLS)) {
			boolean tls = Stream
				.of(EtcdFlag.CERT_FILE, EtcdFlag.KEY_FILE, EtcdFlag.AUTO_TLS, EtcdFlag.TRUSTED_CA_FILE,
						EtcdFlag.CLIENT_CERT_AUTH)
				.anyMatch((flag) -> !values.isDefault(flag));
			values.set(EtcdFlag.LISTEN_CLIENT_URLS, (tls ? "https" : "http") + "://127.0.0.1:" + port);
		}
		else if (port != 0) {
			throw new FlagException("Set either the port or --listen-client-urls");
		}
		if (values.urls(EtcdFlag.LISTEN_CLIENT_URLS).stream().anyMatch(EtcdUrl::isFile)) {
			throw new FlagException("--listen-client-urls cannot have a unix socket on a test server");
		}
		if (!values.isSet(EtcdFlag.ADVERTISE_CLIENT_URLS)) {
			// The server then advertises the port that it gets.
			values.put(EtcdFlag.ADVERTISE_CLIENT_URLS, List.of());
		}
	}

}
