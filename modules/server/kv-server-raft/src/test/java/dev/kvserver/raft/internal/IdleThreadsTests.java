package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.server.ServerCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The threads that the members of an idle cluster keep. */
@Tag("more-integration")
class IdleThreadsTests {

	private static final int MEMBERS = 3;

	/** The most threads of a member, by a pattern of their names. */
	private static final Map<String, Integer> KEPT = Map.of(
			"kv-(accept|peer-accept|scheduler|supervisor|watch|raft|raft-stall|commit-notices)", 1,
			"JRaft-(NodeImpl|LogManager|FSMCaller|ReadOnlyService)-Disruptor", 1,
			"JRaft-(Election|Vote|StepDown)Timer|ReadOnlyService-PendingNotify-Scanner", 1, "JRaft-RPC-Processor", 2,
			"JRaft-Node-ScheduleThreadPool", 4, "kv-raft-blocking", 3 * MEMBERS, "kv-(peer-)?serve",
			Runtime.getRuntime().availableProcessors());

	@Test
	void onlyTheListedThreadsRemain(@TempDir Path directory) {
		Set<Thread> before = Thread.getAllStackTraces().keySet();
		try (ServerCluster cluster = new ServerCluster(directory, MEMBERS).startAll()) {
			cluster.get(cluster.leader()).store().put("key", ByteString.EMPTY, Duration.ofMinutes(1));
			await("idle members").untilAsserted(() -> assertThat(keptThreads(before))
				.containsEntry("kv-scheduler", MEMBERS)
				.allSatisfy((name, count) -> assertThat(count).as(name).isLessThanOrEqualTo(MEMBERS * limit(name))));
		}
	}

	private static int limit(String name) {
		return KEPT.entrySet()
			.stream()
			.filter((kept) -> name.matches(kept.getKey()))
			.mapToInt(Map.Entry::getValue)
			.sum();
	}

	private static Map<String, Integer> keptThreads(Set<Thread> before) {
		Map<String, Integer> counts = new TreeMap<>();
		Thread.getAllStackTraces().forEach((thread, stack) -> {
			String name = thread.getName().replaceAll("-<.*|[-0-9]+$", "");
			if (!before.contains(thread) && name.matches("(kv|JRaft|Append|ReadOnlyService)-.*")
					&& !isShortLived(stack)) {
				counts.merge(name, 1, Integer::sum);
			}
		});
		return counts;
	}

	/** A thread of a pool waits with {@code poll} if it ends without another task. */
	private static boolean isShortLived(StackTraceElement[] stack) {
		List<String> methods = Stream.of(stack).map(StackTraceElement::getMethodName).toList();
		return Collections.indexOfSubList(methods, List.of("poll", "getTask")) >= 0;
	}

}
