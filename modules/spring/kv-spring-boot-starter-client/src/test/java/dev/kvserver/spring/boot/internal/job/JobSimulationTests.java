package dev.kvserver.spring.boot.internal.job;

import java.util.EnumMap;
import java.util.Map;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Four instances, some of which have one job, in virtual seconds. They stop in any order,
 * are killed, and freeze, also between reading and writing the record. Turns can be long
 * and ignore an interruption, and other work can occupy a scheduler. Their beans are
 * destroyed and created again, and their clocks differ. The store has outages, writes
 * fail or lose their response, and an operator pauses the job. {@code -Dkv.seed} selects
 * other histories, and {@code -Dkv.simulations} their number.
 */
@Tag("integration")
class JobSimulationTests {

	private static final LoggingSystem LOGGING = LoggingSystem.get(JobSimulationTests.class.getClassLoader());

	@BeforeAll
	static void silenceWarnings() {
		LOGGING.setLogLevel(Job.class.getName(), LogLevel.ERROR);
	}

	@AfterAll
	static void restoreWarnings() {
		LOGGING.setLogLevel(Job.class.getName(), null);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void eachTurnBeginsAtMostOnceAndNoneIsLost(boolean cron) {
		long first = Long.getLong("kv.seed", 1);
		Map<Event, Integer> events = new EnumMap<>(Event.class);
		for (long seed = first; seed < first + Integer.getInteger("kv.simulations", 10); seed++) {
			new SimulatedWorld(seed, cron, events).run();
		}
		assertThat(events).containsOnlyKeys(Event.values())
			.allSatisfy((event, count) -> assertThat(count).as(event.name()).isGreaterThan(5));
	}

	/** What the histories must contain to prove anything. */
	enum Event {

		LATE_TURN, UNFINISHED_TURN, TURN_OF_A_FOLLOWER, TURN_BY_A_FURTHER_LIST, REFRESH_DURING_A_TURN, PAUSED_TURN,
		SUPERSEDED_TURN, TURN_KNOWN_BY_A_NOTE, TURN_OUTLASTING_THE_HAND_OVER

	}

}
