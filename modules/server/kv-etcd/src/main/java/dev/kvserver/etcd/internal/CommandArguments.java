package dev.kvserver.etcd.internal;

import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagKind;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import org.jspecify.annotations.Nullable;

/**
 * The arguments, parsed like Go's flags: {@code -x} or {@code --x}, {@code --x=v} or
 * {@code --x v}; the value of a boolean must follow an equals sign. Parsing stops at the
 * first argument that is not a flag.
 */
final class CommandArguments {

	/** Flags of former versions of etcd, which are ignored. */
	private static final Set<String> IGNORED = Set.of("cluster-active-size", "cluster-remove-delay",
			"cluster-sync-interval", "config", "force", "max-result-buffer", "max-retry-attempts",
			"peer-heartbeat-interval", "peer-election-timeout", "retry-interval", "snapshot", "v", "vv");

	private static final Set<String> HELP = Set.of("help", "h");

	private final List<String> arguments;

	private final FlagValues values = new FlagValues();

	/** Whether {@code --force-new-cluster} can have a name as its value. */
	private final boolean autopilot;

	private int next;

	private boolean help;

	private CommandArguments(List<String> arguments, Map<String, String> environment) {
		this.arguments = arguments;
		this.autopilot = environment.containsKey(EtcdFlag.AUTOPILOT.variable())
				|| arguments.stream().anyMatch((argument) -> argument.matches("--?autopilot(=.*)?"));
	}

	/**
	 * Parses arguments.
	 * @param arguments the arguments, without the name of the command
	 * @param environment the variables, whose values are not read
	 * @return the flags
	 * @throws UsageException if an argument is not a flag of etcd, or its value is
	 * invalid
	 */
	static CommandArguments parse(List<String> arguments, Map<String, String> environment) throws UsageException {
		CommandArguments line = new CommandArguments(arguments, environment);
		while (!line.help && line.next < arguments.size() && line.isFlag(arguments.get(line.next))) {
			line.readFlag(arguments.get(line.next++));
		}
		return line;
	}

	/** Two dashes end the flags, and are skipped. */
	private boolean isFlag(String argument) {
		if (argument.equals("--")) {
			this.next++;
			return false;
		}
		return argument.length() > 1 && argument.startsWith("-");
	}

	private void readFlag(String argument) throws UsageException {
		String text = argument.substring(argument.startsWith("--") ? 2 : 1);
		if (text.isEmpty() || text.startsWith("-") || text.startsWith("=")) {
			throw new UsageException("bad flag syntax: " + LoggedSettings.hide(argument));
		}
		int equals = text.indexOf('=');
		String name = (equals < 0) ? text : text.substring(0, equals);
		String value = (equals < 0) ? null : text.substring(equals + 1);
		EtcdFlag flag = EtcdFlag.of(name);
		if (flag != null) {
			set(flag, value);
		}
		else if (HELP.contains(name)) {
			this.help = true;
		}
		else if (!IGNORED.contains(name)) {
			throw new UsageException("flag provided but not defined: -" + name);
		}
	}

	private void set(EtcdFlag flag, @Nullable String given) throws UsageException {
		boolean bool = flag.kind() == FlagKind.BOOLEAN;
		String value = (given == null && bool) ? "true" : given;
		if (value == null) {
			if (this.next == this.arguments.size()) {
				throw new UsageException("flag needs an argument: -" + flag.flagName());
			}
			value = this.arguments.get(this.next++);
		}
		if (this.autopilot && flag == EtcdFlag.FORCE_NEW_CLUSTER) {
			this.values.put(flag, value);
			return;
		}
		try {
			this.values.set(flag, value);
		}
		catch (FlagException ex) {
			throw new UsageException("invalid " + (bool ? "boolean " : "") + "value " + GoText.quote(value) + " for "
					+ (bool ? "" : "flag ") + "-" + flag.flagName() + ": " + ex.getMessage());
		}
	}

	/** Whether the help is requested, in which case the other arguments do not matter. */
	boolean help() {
		return this.help;
	}

	FlagValues values() {
		return this.values;
	}

	/** The first argument that is not a flag, {@code null} if there is none. */
	@Nullable String rest() {
		return (this.next < this.arguments.size()) ? this.arguments.get(this.next) : null;
	}

}
