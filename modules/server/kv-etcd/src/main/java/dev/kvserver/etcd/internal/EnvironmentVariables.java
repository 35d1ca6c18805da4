package dev.kvserver.etcd.internal;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** etcd's environment variables, {@code ETCD_*}. */
final class EnvironmentVariables {

	private static final Logger logger = LoggerFactory.getLogger(EnvironmentVariables.class);

	private static final String PREFIX = "ETCD_";

	private static final String NAME = "environment-variable";

	private EnvironmentVariables() {
	}

	/**
	 * Sets the flags that have a variable. Empty and unknown variables are logged.
	 * @param environment all variables of the process
	 * @param values the flags, which already include the command line's flags
	 * @throws FlagException if a value is invalid
	 * @throws FatalException if a flag is also on the command line
	 */
	static void read(Map<String, String> environment, FlagValues values) throws FlagException, FatalException {
		SortedMap<String, String> ours = new TreeMap<>();
		for (Map.Entry<String, String> variable : environment.entrySet()) {
			EtcdFlag flag = flag(variable.getKey());
			if (flag != null && values.isSet(flag)) {
				throw new FatalException("conflicting environment variable is shadowed by corresponding command-line "
						+ "flag (either unset environment variable or disable flag))", NAME, variable.getKey());
			}
			if (variable.getKey().startsWith(PREFIX)) {
				ours.put(variable.getKey(), variable.getValue());
			}
		}
		for (Map.Entry<String, String> variable : ours.entrySet()) {
			EtcdFlag flag = flag(variable.getKey());
			if (flag == EtcdFlag.VERSION) {
				log("cannot set special environment variable", "key", variable.getKey());
			}
			else if (flag == null || variable.getValue().isEmpty()) {
				log("unrecognized environment variable", NAME,
						LoggedSettings.hide(variable.getKey() + "=" + variable.getValue()));
			}
			else {
				set(flag, variable.getValue(), values);
			}
		}
	}

	/**
	 * Warns about the variables with which Bitnami's image enables authentication, since
	 * a user who sets them expects a protected server.
	 */
	static void warnAboutRootPassword(Map<String, String> environment) {
		for (String variable : List.of("ETCD_ROOT_PASSWORD", "ETCD_ROOT_PASSWORD_FILE")) {
			if (!environment.getOrDefault(variable, "").isEmpty()) {
				log("this variable of Bitnami's image is ignored: authentication is off, and the server is open to "
						+ "everyone, unless you have run 'etcdctl user add root' and 'etcdctl auth enable'", NAME,
						variable);
			}
		}
	}

	private static @Nullable EtcdFlag flag(String variable) {
		return variable.startsWith(PREFIX)
				? EtcdFlag.of(variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-')) : null;
	}

	private static void log(String message, String field, String value) {
		logger.atWarn().addKeyValue(field, value).log(message);
	}

	private static void set(EtcdFlag flag, String value, FlagValues values) throws FlagException {
		try {
			values.set(flag, value);
		}
		catch (FlagException ex) {
			throw new FlagException(
					"invalid value " + GoText.quote(value) + " for " + flag.variable() + ": " + ex.getMessage());
		}
		logger.atInfo()
			.addKeyValue("variable-name", flag.variable())
			.addKeyValue("variable-value", LoggedSettings.hide(List.of("--" + flag.flagName(), value)).get(1))
			.log("recognized and used environment variable");
	}

}
