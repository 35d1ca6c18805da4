package dev.kvserver.sample;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import dev.kvserver.client.concurrency.KvClaim;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Locks and elections consist of keys, so a test plays another client by writing one.
 */
@SpringBootTest
@AutoConfigureMockMvc
@AutoConfigureTestKv
class LockAndElectionTests {

	@Autowired
	private TestKv kv;

	@Test
	void flagsAreOnlyImportedWhileTheLockIsFree(@Autowired Flags flags) {
		assertThat(flags.setAll(Map.of("a", "1", "b", "2"))).isTrue();
		this.kv.put("locks/import/1", "rival");
		assertThat(flags.setAll(Map.of("a", "3"))).isFalse();
		assertThat(this.kv.dump()).containsEntry("flags/a", "1").containsEntry("flags/b", "2");
	}

	@Test
	void lockThatWasLostCanBeTakenAgain(@Autowired LockController lock, @Autowired KvLocks locks) {
		lock.take();
		lock.take();
		await().until(() -> !locks.held().isEmpty());

		this.kv.delete(this.kv.dump().tailMap("locks/deploy/").firstKey());
		await().until(() -> !lock.show().joined());

		lock.take();
		await().until(() -> !locks.held().isEmpty());
		assertThat(names(lock.show())).containsExactly(lock.show().self());

		lock.release();
		lock.release();
		await().untilAsserted(() -> assertThat(names(lock.show())).isEmpty());
	}

	@Test
	void applicationLeadsWhenTheLeaseOfTheLeaderEnds(@Autowired ElectionController election) {
		String self = election.show().self();
		long lease = this.kv.grantLease(Duration.ofMinutes(1));
		this.kv.put("leaders/scheduler/1", "rival", lease);
		election.join();
		await().untilAsserted(() -> assertThat(names(election.show())).containsExactly("rival", self));

		this.kv.expireLease(lease);
		assertThat(names(election.show())).containsExactly(self);

		election.leave();
		await().untilAsserted(() -> assertThat(names(election.show())).isEmpty());
	}

	private static List<String> names(Contest contest) {
		return contest.entrants().stream().map(KvClaim::identity).toList();
	}

}
