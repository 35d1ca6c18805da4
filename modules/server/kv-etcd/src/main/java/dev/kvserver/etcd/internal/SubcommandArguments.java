package dev.kvserver.etcd.internal;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;

/** The arguments after a word such as {@code backup}: a command, and its flags. */
class SubcommandArguments {

	private final String group;

	private final List<String> arguments;

	private final Map<String, String> flags = new HashMap<>();

	private final Map<String, String> environment;

	SubcommandArguments(String group, List<String> arguments, Map<String, String> environment) {
		this.group = group;
		this.arguments = arguments;
		this.environment = environment;
	}

	/** Reads the flags. Called once, when it is known which ones the command has. */
	void read(Predicate<String> allowed, Set<String> withoutValue) throws UsageException {
		Iterator<String> rest = this.arguments.listIterator(1);
		while (rest.hasNext()) {
			String[] parts = rest.next().split("=", 2);
			String name = parts[0].startsWith("-") ? parts[0].replaceFirst("--?", "") : "";
			if (!allowed.test(name)) {
				throw new UsageException(
						GoText.quote(parts[0]) + " is not a flag of 'etcd " + this.group + " " + command() + "'");
			}
			String value = "";
			if (!withoutValue.contains(name)) {
				if (parts.length > 1) {
					value = parts[1];
				}
				else if (rest.hasNext()) {
					value = rest.next();
				}
				if (value.isEmpty() || (parts.length == 1 && value.startsWith("--"))) {
					throw new UsageException("--" + name + " needs a value");
				}
			}
			else if (parts.length > 1) {
				throw new UsageException("--" + name + " takes no value");
			}
			if (this.flags.put(name, value) != null) {
				throw new UsageException("--" + name + " is given twice");
			}
		}
	}

	Set<String> given() {
		return this.flags.keySet();
	}

	String command() {
		return this.arguments.isEmpty() ? "" : this.arguments.get(0);
	}

	boolean has(String name) {
		return this.flags.containsKey(name);
	}

	/** Returns the value of a flag, empty if it is not set. */
	String text(String name) {
		return this.flags.getOrDefault(name, "");
	}

	/**
	 * Returns the value of an etcdctl flag, falling back to its environment variable.
	 * Returns an empty string if neither is set.
	 */
	String ofClient(String name) {
		return orVariable(name, "ETCDCTL_" + name.toUpperCase(Locale.ROOT));
	}

	/** Returns the value of a flag, falling back to the value that a server would use. */
	String ofServer(EtcdFlag flag) throws FlagException {
		String file = orVariable("config-file", EtcdFlag.CONFIG_FILE.variable());
		return (file.isEmpty() || has(flag.flagName())) ? orVariable(flag.flagName(), flag.variable())
				: FileSettings.read(file).text(flag);
	}

	private String orVariable(String name, String variable) {
		return this.flags.getOrDefault(name, this.environment.getOrDefault(variable, ""));
	}

}
