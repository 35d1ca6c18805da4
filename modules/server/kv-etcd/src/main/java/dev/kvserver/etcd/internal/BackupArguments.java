package dev.kvserver.etcd.internal;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.kvserver.backup.internal.RestorePoint;
import org.jspecify.annotations.Nullable;

/**
 * The arguments after {@code etcd backup}. A flag that would have no effect is rejected,
 * as is an empty value: a restore must not do anything unintended.
 */
final class BackupArguments extends SubcommandArguments {

	static final String HELP = """
			Usage:

			  etcd backup list
			    Show what can be restored. Needs no key.

			  etcd backup verify [--timeline NAME]
			    Check all objects of a timeline, and restore its newest state into a temporary file.

			  etcd backup restore [--timeline NAME] [--revision N | --time TIME] TARGET
			    Restore the newest state, or that of a revision or a time, such as 2027-01-31T14:05:00Z.

			A timeline is one history of a cluster; another one begins after each restore of all data. The default is
			the newest one that has the state. These commands never change the backups. Their temporary files need up
			to three times the size of the database.

			Flags of all commands:
			  --backup-location URL   file:/directory or s3://bucket/prefix. Default: $ETCD_BACKUP_LOCATION
			  --backup-key-file FILE  The keys, one per line. Default: $ETCD_BACKUP_KEY_FILE
			  --config-file FILE      A server's file, instead of these variables. Default: $ETCD_CONFIG_FILE

			TARGET is one of:
			  --output FILE           A new snapshot file, for a cluster or for etcdutl.
			    --keep-revision       Do not raise the revision. Only safe if no client knows the old store.

			  --data-dir DIR          A new or empty data directory, for a single server.

			  --prefix PREFIX         The keys with this prefix in a running cluster. Newer keys there are deleted.
			                          Locks, counters and expired values are left alone and listed.
			    --only-missing        Only create the keys that do not exist. Change and delete none.
			    --counters            Restore counters, too. Their ids are then given out again.
			    --dry-run             Only report what would happen.
			    --endpoints URLS      The cluster, separated by commas. Default: $ETCDCTL_ENDPOINTS
			    --user NAME:PASSWORD  The user. Default: $ETCDCTL_USER
			    --password PASSWORD   The password, if --user is only a name. Default: $ETCDCTL_PASSWORD
			    --cacert FILE         The CAs of the servers. Default: $ETCDCTL_CACERT
			    --cert FILE           The certificate of this client. Default: $ETCDCTL_CERT
			    --key FILE            Its private key. Default: $ETCDCTL_KEY
			""";

	private static final Set<String> COMMON_FLAGS = Set.of("backup-location", "backup-key-file", "config-file");

	private static final Map<String, Set<String>> FLAGS_BY_COMMAND = Map.of("list", Set.of(), "verify",
			Set.of("timeline"), "restore", Set.of("timeline", "revision", "time", "output", "data-dir", "prefix"));

	private static final Map<String, Set<String>> FLAGS_BY_TARGET = Map.of("output", Set.of("keep-revision"),
			"data-dir", Set.of(), "prefix",
			Set.of("dry-run", "only-missing", "counters", "endpoints", "user", "password", "cacert", "cert", "key"));

	private static final Set<String> WITHOUT_VALUE = Set.of("keep-revision", "dry-run", "only-missing", "counters");

	BackupArguments(List<String> arguments, Map<String, String> environment) throws UsageException {
		super("backup", arguments, environment);
		Set<String> allowed = FLAGS_BY_COMMAND.get(command());
		if (allowed == null) {
			throw new UsageException("expected list, verify or restore after 'etcd backup'");
		}
		read((name) -> COMMON_FLAGS.contains(name) || allowed.contains(name) || allowed.contains(targetOf(name)),
				WITHOUT_VALUE);
		if (command().equals("restore")) {
			checkTarget();
		}
	}

	/** Returns the target to which a flag belongs, empty for none. */
	private static String targetOf(String name) {
		return FLAGS_BY_TARGET.entrySet()
			.stream()
			.filter((target) -> target.getValue().contains(name))
			.map(Map.Entry::getKey)
			.findAny()
			.orElse("");
	}

	private void checkTarget() throws UsageException {
		if (FLAGS_BY_TARGET.keySet().stream().filter(this::has).count() != 1) {
			throw new UsageException("expected exactly one of --output, --data-dir and --prefix");
		}
		for (String name : given()) {
			if (!targetOf(name).isEmpty() && !has(targetOf(name))) {
				throw new UsageException("--" + name + " requires --" + targetOf(name));
			}
		}
	}

	RestorePoint point() throws UsageException {
		if (has("revision") && has("time")) {
			throw new UsageException("--revision cannot be combined with --time");
		}
		if (has("revision") && !text("revision").matches("[1-9][0-9]{0,17}")) {
			throw new UsageException("--revision must be a number above 0");
		}
		return new RestorePoint(has("timeline") ? text("timeline") : null,
				has("revision") ? Long.parseLong(text("revision")) : 0, time());
	}

	private @Nullable Instant time() throws UsageException {
		try {
			return has("time") ? OffsetDateTime.parse(text("time").replace(' ', 'T')).toInstant() : null;
		}
		catch (DateTimeParseException ex) {
			throw new UsageException("--time must have a date, a time and a zone, as in 2027-01-31T14:05:00Z or "
					+ "2027-01-31T15:05:00+01:00");
		}
	}

}
