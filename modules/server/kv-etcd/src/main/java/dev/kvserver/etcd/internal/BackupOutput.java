package dev.kvserver.etcd.internal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;

import dev.kvserver.backup.internal.RestoredPrefix;
import dev.kvserver.backup.internal.RestoredState;
import dev.kvserver.backup.internal.TimelineSummary;
import dev.kvserver.server.internal.shared.backup.SkipReason;
import dev.kvserver.server.internal.shared.flags.GoText;

/**
 * Formats the results of {@code etcd backup}. The printed times can be passed to
 * {@code --time}.
 */
final class BackupOutput {

	private static final List<String> UNITS = List.of("kB", "MB", "GB", "TB");

	private static final int MAX_LISTED_KEYS = 200;

	private BackupOutput() {
	}

	static String list(List<TimelineSummary> timelines) {
		return timelines.isEmpty() ? "There are no backups.\n"
				: timelines.stream().map(BackupOutput::timeline).collect(Collectors.joining("\n"));
	}

	private static String timeline(TimelineSummary timeline) {
		StringBuilder text = new StringBuilder("Timeline " + timeline.name() + "\n");
		timeline.ranges().forEach((range) -> text.append(row("Restorable", range)));
		if (timeline.ranges().isEmpty()) {
			text.append(row("Restorable", "nothing, since it has no snapshot"));
		}
		if (!timeline.parent().isEmpty()) {
			text.append(row("Follows", timeline.parent()));
		}
		return text + row("Verified", Objects.toString(timeline.verified(), "never"))
				+ row("Cluster", (timeline.clusterId() != 0) ? Long.toHexString(timeline.clusterId()) : "unknown")
				+ row("Size", "%s (snapshots: %d, segments: %d)".formatted(size(timeline.sizeBytes()),
						timeline.snapshots(), timeline.segments()))
				+ row("Encryption", String.join(", ", timeline.keyIds()));
	}

	static String verified(RestoredState state) {
		return "All objects of the timeline are intact, and its newest state can be restored.\n" + state(state);
	}

	static String file(RestoredState state, Path file) {
		return restored(state, file) + """

				Next, stop all members, and move their data away. Then start each one with this file:
				  with --autopilot:  etcd --restore-from=%1$s ...
				  without it:        etcdutl snapshot restore %1$s ..., and then etcd
				  an application:    kv.server.store.restore-from=%1$s
				Remove the setting when they run. The file is not encrypted.
				""".formatted(file);
	}

	static String directory(RestoredState state, EtcdDirectories target) {
		return restored(state, target.directory()) + """

				Next, stop the old server. Then start a single server, as the owner of these files and without wal-dir:
				  the command:     etcd --data-dir=%s ...
				  an application:  kv.server.store.data-dir=%s
				""".formatted(target.directory(), target.member());
	}

	private static String restored(RestoredState state, Path target) {
		return "Restored into " + target + "\n" + state(state)
				+ row("Starts at", "revision " + state.newRevision() + ((state.newRevision() > state.revision())
						? ", so that all watchers read again" : ", so restart all clients that know a later one"));
	}

	static String prefix(RestoredPrefix result, String prefix, boolean dryRun) {
		return (dryRun ? "Dry run for the prefix " : "Restored the prefix ") + GoText.quote(prefix) + "\n"
				+ origin(result.state()) + row(dryRun ? "To write" : "Written", result.written())
				+ row(dryRun ? "To delete" : "Deleted", result.deleted()) + row("Unchanged", result.unchanged())
				+ skipped(result.skipped())
				+ (result.skipped().containsValue(SkipReason.COUNTER)
						? "With --counters, counters return, too, and give out their ids again.\n" : "")
				+ (dryRun ? "\nNothing was changed. To restore the keys, run the command without --dry-run.\n"
						: "\nWatchers receive these changes as usual. Nothing needs a restart.\n");
	}

	private static String skipped(Map<ByteString, SkipReason> skipped) {
		Map<SkipReason, List<ByteString>> groups = new EnumMap<>(SkipReason.class);
		skipped.forEach((key, reason) -> groups.computeIfAbsent(reason, (absent) -> new ArrayList<>()).add(key));
		StringBuilder text = new StringBuilder();
		groups.forEach((reason, keys) -> {
			text.append(row("Left alone", keys.size() + " (" + reason.text() + ")"));
			keys.stream()
				.limit(MAX_LISTED_KEYS)
				.forEach((key) -> text.append("    " + GoText.quote(key.toStringUtf8()) + "\n"));
			if (keys.size() > MAX_LISTED_KEYS) {
				text.append("    and " + (keys.size() - MAX_LISTED_KEYS) + " more\n");
			}
		});
		return text.toString();
	}

	private static String state(RestoredState state) {
		return origin(state) + row("Content", state.content());
	}

	private static String origin(RestoredState state) {
		return row("Timeline", state.timeline())
				+ row("State", "revision " + state.revision() + " (" + state.time() + ")");
	}

	static String row(String label, Object value) {
		return "  %-12s %s".formatted(label + ":", value) + "\n";
	}

	static String size(long bytes) {
		double value = bytes / 1000.0;
		int unit = 0;
		while (value >= 1000 && unit < UNITS.size() - 1) {
			value /= 1000;
			unit++;
		}
		return String.format(Locale.ROOT, "%.1f %s", value, UNITS.get(unit));
	}

}
