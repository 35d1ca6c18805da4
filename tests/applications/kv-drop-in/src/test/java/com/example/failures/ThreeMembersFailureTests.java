package com.example.failures;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

import static dev.kvserver.testing.Waiting.await;

/** Three instances that form a cluster. The two of the contract begin as followers. */
class ThreeMembersFailureTests extends FailureContract {

	/** The leader is the last one when a test begins. */
	private static final List<ConfigurableApplicationContext> members = new ArrayList<>();

	@BeforeAll
	static void start(@TempDir Path directory) {
		String peers = IntStream.range(0, 3)
			.mapToObj((i) -> "m" + i + "=http://localhost:" + Ports.reserve())
			.collect(Collectors.joining(","));
		List<CompletableFuture<ConfigurableApplicationContext>> starts = IntStream.range(0, 3)
			.mapToObj((i) -> CompletableFuture.supplyAsync(
					() -> Kiosk.start("kv.server.name=m" + i, "kv.cluster.members=" + peers,
							"kv.cluster.secret=a secret that only the three members know",
							"kv.server.store.data-dir=" + directory.resolve("m" + i)),
					(task) -> new Thread(task).start()))
			.toList();
		starts.forEach((start) -> members.add(start.join()));
	}

	@AfterAll
	static void stop() {
		members.forEach(ConfigurableApplicationContext::close);
	}

	private static KvServer server(int member) {
		return members.get(member).getBean(KvServer.class);
	}

	private static void findLeader() {
		await("a leader").until(() -> {
			Collections.rotate(members, 1);
			long last = server(2).status().memberId();
			return IntStream.range(0, 3).allMatch((member) -> server(member).status().leaderId() == last);
		});
	}

	@BeforeEach
	@Override
	void awaitStore() {
		findLeader();
		super.awaitStore();
	}

	@Override
	ApplicationContext first() {
		return members.get(0);
	}

	@Override
	ApplicationContext second() {
		return members.get(1);
	}

	/** If the others kept a majority, the first instance could pass its calls to them. */
	@Override
	void freeze() {
		IntStream.range(0, 3).forEach((member) -> ServerInternals.of(server(member)).controls().isolate(true));
	}

	@Override
	void failOver() {
		ServerInternals.of(server(2)).controls().isolate(true);
	}

	@Override
	void heal() {
		IntStream.range(0, 3).forEach((member) -> ServerInternals.of(server(member)).controls().isolate(false));
	}

}
