package dev.kvserver.statefulset;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A leader's listener in real processes, whose leader is killed and later stopped. */
@Tag("deployment")
@Timeout(900)
class LeaderListenerFailureTests {

	@Test
	void instancesOnPostgresMissNoChange() {
		try (Postgres postgres = Postgres.create("fsync=off"); ListenerInstances instances = new ListenerInstances()) {
			String[] database = ListenerInstances.onDatabase(postgres.url(postgres.createDatabase()));
			killAndStopTheLeader(instances, List.of("a", "b"),
					(name) -> instances.launch(name, ListenerInstances.THIS_BUILD, database));
		}
	}

	@Test
	void membersOfAClusterMissNoChange(@TempDir Path directory) {
		List<String> names = List.of("a", "b", "c");
		String members = names.stream()
			.map((name) -> name + "=http://127.0.0.1:" + Ports.reserve())
			.collect(Collectors.joining(","));
		try (ListenerInstances instances = new ListenerInstances()) {
			killAndStopTheLeader(instances, names,
					(name) -> instances.launch(name, ListenerInstances.withoutJdbc(ListenerInstances.THIS_BUILD),
							"--kv.cluster.members=" + members,
							"--kv.cluster.secret=only-for-this-test-0123456789abcdef", "--kv.server.name=" + name,
							"--kv.server.store.data-dir=" + directory.resolve(name)));
		}
	}

	private static void killAndStopTheLeader(ListenerInstances instances, List<String> names, Consumer<String> launch) {
		names.forEach(launch);
		instances.awaitReady();
		instances.write();

		// The dead leader keeps its candidacy for some seconds, in which nobody listens.
		String killed = instances.leader();
		instances.kill(killed);
		instances.write();
		instances.letAnAgentExpire();
		instances.assertEachChangeWasHandledInOrder();
		launch.accept(killed);
		instances.awaitReady();

		int before = instances.handled().size();
		String leader = instances.leader();
		instances.write();
		instances.stop(leader);
		instances.write();
		instances.assertEachChangeWasHandledInOrder();
		assertThat(instances.handled().stream().skip(before)).as("the changes around a hand-over")
			.doesNotHaveDuplicates();
	}

}
