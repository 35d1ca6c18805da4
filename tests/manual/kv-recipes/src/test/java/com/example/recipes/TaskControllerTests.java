package com.example.recipes;

import java.time.Duration;
import java.util.Map;

import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.KvTest;
import dev.kvserver.spring.boot.test.TestKv;
import io.grpc.Status;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.resilience.annotation.EnableResilientMethods;

import dev.kvserver.spring.boot.data.KvTemplate;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

@KvTest(properties = "spring.application.name=recipe")
@Tag("integration")
class TaskControllerTests {

	@Autowired
	private TestKv kv;

	@Test
	void releasesTheTasksOfAnAgentWhoseLeaseHasExpired() {
		assignTasks();
		this.kv.advance(Duration.ofMinutes(2));
		assertOnlyTheTaskOfTheFirstAgentIsReleased();
	}

	@Test
	void triesAgainAfterAFailure() {
		long lease = assignTasks();
		this.kv.failNext(KvMethod.RANGE, Status.FAILED_PRECONDITION);
		this.kv.expireLease(lease);
		await().untilAsserted(this::assertOnlyTheTaskOfTheFirstAgentIsReleased);
	}

	@Test
	void findsAnAgentThatHasLeftDuringAGap(@Autowired KvLeadership leadership) {
		long lease = assignTasks();
		long rival = this.kv.grantLease(Duration.ofDays(1));
		this.kv.put("leaders/recipe/1", "a leader that handles nothing", rival);
		leadership.stepDown("recipe").join();
		this.kv.expireLease(lease);
		this.kv.put("other", "change");
		this.kv.compactNow();
		this.kv.expireLease(rival);
		assertOnlyTheTaskOfTheFirstAgentIsReleased();
	}

	/** Returns the lease of the first agent. */
	private long assignTasks() {
		long lease = this.kv.grantLease(Duration.ofMinutes(1));
		this.kv.put("agents/first", "up", lease);
		this.kv.putAll(Map.of("agents/second", "up", "tasks/1", "first", "tasks/2", "second"));
		return lease;
	}

	private void assertOnlyTheTaskOfTheFirstAgentIsReleased() {
		assertThat(this.kv.dump()).containsEntry("tasks/1", "unassigned").containsEntry("tasks/2", "second");
	}

	@Configuration(proxyBeanMethods = false)
	@EnableResilientMethods
	static class Application {

		@Bean
		TaskController taskController(KvTemplate kv) {
			return new TaskController(kv);
		}

	}

}
