package dev.kvserver.sample;

import java.util.List;
import java.util.Map;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.server.KvClusterLeaderEvent;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.TestKv;
import dev.kvserver.spring.config.internal.KvConfigWatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.web.server.ResponseStatusException;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Leader election, locks, services and configuration of the application. */
@SpringBootTest(properties = "kv.leader.identity=blue")
@AutoConfigureTestKv
@Tag("integration")
class CoordinationTests {

	@Autowired
	private TestKv kv;

	@Autowired
	private Flags flags;

	@Autowired
	private InstanceController instances;

	@Test
	void leaderDeletesRetiredFlags(@Autowired RetiredFlags retired) {
		this.kv.putAll(Map.of("flags/old", "retired", "flags/new", "on"));
		await().untilAsserted(() -> {
			retired.delete();
			assertThat(this.kv).key("flags/old").doesNotExist();
		});
		assertThat(this.kv).key("flags/new").hasValue("on");
	}

	@Test
	void instancesAndLeaderAreListed() {
		InstanceController.Instances alone = new InstanceController.Instances("blue", "blue", List.of("blue"),
				"sample-app", true, List.of());
		await().until(this.instances::instances, alone::equals);
	}

	@Test
	void instanceWithAnOldCandidacyIsListedOnce() {
		await().until(() -> "blue".equals(this.instances.instances().leader()));
		this.kv.put("leaders/retired-flags/1", "blue");
		this.kv.put("leaders/retired-flags/2", "green");
		await().until(() -> this.instances.instances().all().contains("green"));
		assertThat(this.instances.instances().all()).containsExactly("blue", "green");
	}

	@Test
	void noLeaderIsShownWithoutAMajority(@Autowired ApplicationEventPublisher events) {
		instancesAndLeaderAreListed();
		events.publishEvent(KvClusterLeaderEvent.of(0, "", false));
		InstanceController.Instances shown = this.instances.instances();
		events.publishEvent(KvClusterLeaderEvent.of(1, "sample-app", true));
		assertThat(shown)
			.isEqualTo(new InstanceController.Instances("blue", null, List.of("blue"), "", false, List.of()));
		instancesAndLeaderAreListed();
	}

	@Test
	void instanceIsCalledByTheNameOfTheApplication() {
		await().ignoreExceptions().until(this.instances::next, "blue"::equals);
	}

	@Test
	void flagsAreReadOnlyWhileThatIsConfiguredInTheStore() {
		this.kv.put("config/sample-app/sample/read-only", "true");
		await().untilAsserted(() -> assertThatExceptionOfType(ResponseStatusException.class)
			.isThrownBy(() -> this.flags.set("a", "1"))
			.withMessageContaining("flags are read-only"));
		this.kv.delete("config/sample-app/sample/read-only");
		await().ignoreExceptions().until(() -> this.flags.set("a", "1") > 0);
	}

	@Test
	void valueThatIsNotABooleanIsRejected(@Autowired KvConfigWatch configuration) {
		this.kv.put("config/sample-app/sample/read-only", "abc");
		await().until(() -> !configuration.refusals().isEmpty());
		assertThat(this.flags.set("a", "1")).isPositive();
	}

	@Test
	void lockThatWasLostCanBeTakenAgain(@Autowired LockController lock, @Autowired KvLocks locks,
			@Autowired KvClient client) {
		lock.take();
		lock.take();
		await().until(() -> !locks.held().isEmpty());
		this.kv.delete(client.getAll("locks/deploy/").get(0).keyText());
		await().until(lock::show, new Contest(false, List.of())::equals);
		lock.take();
		await().until(() -> !locks.held().isEmpty());
		assertThat(lock.show().entrants()).extracting(Contest.Entrant::identity).containsExactly("blue");
		lock.release();
		lock.release();
		await().until(lock::show, new Contest(false, List.of())::equals);
	}

	@Test
	void severalFlagsAreSetUnlessAnotherInstanceIsDoingTheSame() {
		assertThat(this.flags.setAll(Map.of("a", "1", "b", "2"))).isTrue();
		assertThat(this.kv.dump()).containsEntry("flags/a", "1").containsEntry("flags/b", "2");
		this.kv.put("locks/import/1", "other");
		assertThat(this.flags.setAll(Map.of("a", "3"))).isFalse();
		assertThat(this.kv).key("flags/a").hasValue("1");
	}

}
