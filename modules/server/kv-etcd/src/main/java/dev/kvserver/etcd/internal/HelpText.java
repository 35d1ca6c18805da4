package dev.kvserver.etcd.internal;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FeatureGates;
import dev.kvserver.etcd.internal.flags.FlagGroup;

/** The help of the command, in the format of etcd. */
final class HelpText {

	private static final String INDENTATION = "    ";

	private HelpText() {
	}

	/** The usage, which is printed for an invalid flag and before the help. */
	static String usage() {
		return """
				Usage:

				  etcd [flags]
				    Start a server.

				  etcd --version
				    Show the version.

				  etcd -h | --help
				    Show the flags.

				  etcd prepare
				    Write the class archive, which makes later starts faster.

				  etcd backup list | verify | restore
				    Work with the backups in --backup-location. See etcd backup --help.

				  etcd data list | snapshot
				    Read data that was set aside, or that of a stopped server. See etcd data --help.

				  etcd --config-file
				    Start with a configuration file. All other flags and variables are then ignored. Durations in it are
				    numbers of nanoseconds, such as 600000000000 for ten minutes.
				""";
	}

	/** All flags with their defaults. */
	static String flags() {
		StringBuilder text = new StringBuilder(16 * 1024);
		FlagGroup group = null;
		for (EtcdFlag flag : EtcdFlag.values()) {
			if (flag.group() == FlagGroup.COMMAND || flag.group() == FlagGroup.FILE) {
				continue;
			}
			if (flag.group() != group) {
				group = flag.group();
				text.append('\n').append(group.title()).append(":\n");
			}
			text.append("  --").append(flag.flagName()).append(" '").append(flag.defaultText()).append("'\n");
			text.append(INDENTATION).append(flag.description());
			if (!ServerOptions.effect(flag).isEmpty()) {
				text.append(' ').append(ServerOptions.effect(flag));
			}
			text.append('\n');
			if (flag == EtcdFlag.FEATURE_GATES) {
				FeatureGates.describe().forEach((gate) -> text.append(INDENTATION).append(gate).append('\n'));
			}
		}
		return text.toString();
	}

}
