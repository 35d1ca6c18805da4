package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent;
import dev.kvserver.spring.boot.listener.KvListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;

/** The fixture waits for a listener that only runs in the leader. Nothing here polls. */
@SpringBootTest(classes = LeaderListenerFixtureTests.Application.class)
@AutoConfigureTestKv
class LeaderListenerFixtureTests {

	@Autowired
	private TestKv kv;

	@Autowired
	private Agents agents;

	@BeforeEach
	void forgetTheReset() {
		this.agents.received().clear();
	}

	@RepeatedTest(5)
	void receivesEachChangeOfATestOnce() {
		this.kv.put("agents/a", "up", this.kv.grantLease(Duration.ofMinutes(1)));
		this.kv.put("agents/b", "up");
		this.kv.advance(Duration.ZERO);
		assertThat(this.agents.received()).containsExactly("PUT agents/a", "PUT agents/b");
		// The leadership ends together with the agent's lease.
		this.kv.advance(Duration.ofHours(1));
		assertThat(this.agents.received()).containsExactly("PUT agents/a", "PUT agents/b", "DELETE agents/a");
	}

	@RepeatedTest(5)
	void receivesTheDeletionsOfAResetAndWhatFollowsIt() {
		this.kv.put("agents/a", "up");
		this.kv.reset();
		assertThat(this.agents.alive()).isEmpty();
		this.kv.put("agents/b", "up");
		this.kv.advance(Duration.ZERO);
		assertThat(this.agents.alive()).containsExactly("agents/b");
		assertThat(this.agents.received()).doesNotContain("gap");
	}

	@Test
	void positionIsSavedOnceTheListenerHasCaughtUp() {
		long revision = this.kv.put("agents/a", "up");
		this.kv.advance(Duration.ZERO);
		assertThat(this.kv.get("leaders/%listeners/agents/changes")).isEqualTo(Long.toString(revision + 1));
	}

	static class Agents {

		private final List<String> received = new CopyOnWriteArrayList<>();

		private final Set<String> alive = ConcurrentHashMap.newKeySet();

		List<String> received() {
			return this.received;
		}

		Set<String> alive() {
			return this.alive;
		}

		@KvLeaderOnly(value = "agents", name = "changes")
		@KvListener(prefix = "agents/")
		void changed(KvEvent event) {
			this.received.add(event.type() + " " + event.keyText());
		}

		@KvLeaderOnly("agents")
		@KvListener(prefix = "agents/", initialValues = true)
		void track(KvEvent event) {
			var unused = event.isDelete() ? this.alive.remove(event.keyText()) : this.alive.add(event.keyText());
		}

		@EventListener(KvDeletionsMissedEvent.class)
		void missed() {
			this.received.add("gap");
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Agents.class)
	static class Application {

	}

}
