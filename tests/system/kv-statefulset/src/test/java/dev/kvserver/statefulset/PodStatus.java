package dev.kvserver.statefulset;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvClusterStatus.Role;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * What an application says about its cluster.
 *
 * @param role what the pod does
 * @param leader the id of the leader, 0 if there is none
 * @param failuresTolerated -1 without a majority
 * @param complete whether no member is missing
 * @param voters the ids of the voting members by their names
 * @param warnings all warnings in one text
 */
record PodStatus(Role role, long leader, int failuresTolerated, boolean complete, Map<String, Long> voters,
		String warnings) {

	static final PodStatus UNKNOWN = new PodStatus(Role.JOINING, 0, -1, false, Map.of(), "The pod does not respond");

	/** Returns the lines for {@link #parse}. */
	static List<String> describe(@Nullable KvClusterStatus status) {
		requireNonNull(status, "The server has no autopilot");
		List<String> lines = new ArrayList<>(List.of(status.role().name(), Long.toString(status.leaderId()),
				Integer.toString(status.failuresTolerated()), Boolean.toString(status.complete()),
				String.join(". ", status.warnings()).replace('\n', ' ')));
		status.members()
			.stream()
			.filter((member) -> !member.learner())
			.forEach((member) -> lines.add(member.name() + " " + member.id()));
		return lines;
	}

	static PodStatus parse(List<String> lines) {
		Map<String, Long> voters = new TreeMap<>();
		for (String line : lines.subList(5, lines.size())) {
			String[] words = line.split(" ", 2);
			voters.put(words[0], Long.parseLong(words[1]));
		}
		return new PodStatus(Role.valueOf(lines.get(0)), Long.parseLong(lines.get(1)), Integer.parseInt(lines.get(2)),
				Boolean.parseBoolean(lines.get(3)), voters, lines.get(4));
	}

}
