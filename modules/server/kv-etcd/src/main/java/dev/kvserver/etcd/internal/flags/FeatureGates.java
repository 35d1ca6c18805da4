package dev.kvserver.etcd.internal.flags;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;

/**
 * etcd's feature gates, for example {@code Name=true,Other=false}. Immutable.
 */
public final class FeatureGates {

	/**
	 * Whether the leader stores the remaining times to live of long leases in the log.
	 */
	public static final String LEASE_CHECKPOINT = "LeaseCheckpoint";

	/** Whether the times of {@link #LEASE_CHECKPOINT} are also stored in the database. */
	public static final String LEASE_CHECKPOINT_PERSIST = "LeaseCheckpointPersist";

	/** Whether members compare their data with the leader's data when they start. */
	public static final String INITIAL_CORRUPT_CHECK = "InitialCorruptCheck";

	private static final String ALL_ALPHA = "AllAlpha";

	private static final String ALL_BETA = "AllBeta";

	/** All gates and their defaults. Only those in beta are enabled by default. */
	private static final Map<String, Boolean> KNOWN = new TreeMap<>(Map.of("CompactHashCheck", false,
			"FastLeaseKeepAlive", true, INITIAL_CORRUPT_CHECK, false, LEASE_CHECKPOINT, false, LEASE_CHECKPOINT_PERSIST,
			false, "PriorityRequest", false, "SetMemberLocalAddr", false, "StopGRPCServiceOnDefrag", false,
			"TxnModeWriteWithSharedBuffer", true));

	private final Map<String, Boolean> given;

	private FeatureGates(Map<String, Boolean> given) {
		this.given = given;
	}

	/**
	 * Parses the value of the flag.
	 * @param text the value
	 * @return the gates
	 * @throws FlagException if a gate is unknown or its value is not a boolean
	 */
	static FeatureGates parse(String text) throws FlagException {
		Map<String, Boolean> given = new LinkedHashMap<>();
		for (String part : text.split(",", -1)) {
			if (part.isEmpty()) {
				continue;
			}
			int equals = part.indexOf('=');
			String name = ((equals < 0) ? part : part.substring(0, equals)).strip();
			if (equals < 0) {
				throw new FlagException("missing bool value for " + name);
			}
			String word = part.substring(equals + 1).strip();
			try {
				given.put(name, FlagKind.bool(word));
			}
			catch (FlagException ex) {
				throw new FlagException("invalid value of " + name + "=" + word + ", err: strconv.ParseBool: parsing "
						+ GoText.quote(word) + ": invalid syntax");
			}
		}
		for (String name : given.keySet()) {
			if (!KNOWN.containsKey(name) && !name.equals(ALL_ALPHA) && !name.equals(ALL_BETA)) {
				throw new FlagException("unrecognized feature gate: " + name);
			}
		}
		return new FeatureGates(given);
	}

	/**
	 * Whether a gate is enabled.
	 * @param name the name of the gate
	 * @return the value that was set for the gate or for its stage, or the default
	 */
	public boolean enabled(String name) {
		boolean beta = KNOWN.getOrDefault(name, false);
		return this.given.getOrDefault(name, this.given.getOrDefault(beta ? ALL_BETA : ALL_ALPHA, beta));
	}

	/**
	 * Describes all gates as in etcd's help.
	 * @return a line for each gate, sorted by name
	 */
	public static Iterable<String> describe() {
		Map<String, Boolean> all = new TreeMap<>(KNOWN);
		all.put(ALL_ALPHA, false);
		all.put(ALL_BETA, false);
		return all.entrySet().stream().map(FeatureGates::describe).toList();
	}

	private static String describe(Map.Entry<String, Boolean> gate) {
		boolean beta = gate.getValue() || gate.getKey().equals(ALL_BETA);
		return gate.getKey() + "=true|false (" + (beta ? "BETA" : "ALPHA") + " - default=" + gate.getValue() + ")";
	}

}
