package dev.kvserver.spring.boot.internal.job;

import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import reactor.core.publisher.Mono;

import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;

/** Beans with each kind of schedule, for {@link JobInstances}. */
final class SampleJobs {

	private SampleJobs() {
	}

	interface Step extends Runnable {

		default Mono<Void> runLater() {
			return Mono.fromRunnable(this);
		}

	}

	abstract static class Jobs {

		final Step step;

		Jobs(Step step) {
			this.step = step;
		}

	}

	static class Hourly extends Jobs {

		Hourly(Step step) {
			super(step);
		}

		@KvLeaderOnly
		@Scheduled(cron = "${cron:0 0 * * * *}")
		void run() {
			this.step.run();
		}

	}

	/** Makes its instance a candidate. */
	static class Unscheduled extends Jobs {

		Unscheduled(Step step) {
			super(step);
		}

		@KvLeaderOnly
		void run() {
			this.step.run();
		}

	}

	static class Berlin extends Jobs {

		Berlin(Step step) {
			super(step);
		}

		@KvLeaderOnly
		@Scheduled(cron = "0 30 2 * * *", zone = "Europe/Berlin")
		void run() {
			this.step.run();
		}

	}

	static class Daily extends Jobs {

		Daily(Step step) {
			super(step);
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "${rate:24h}", initialDelayString = "${delay:0}")
		void run() {
			this.step.run();
		}

	}

	static class DailyDelay extends Jobs {

		DailyDelay(Step step) {
			super(step);
		}

		@KvLeaderOnly
		@Scheduled(fixedDelayString = "24h")
		void run() {
			this.step.run();
		}

	}

	static class Twice extends Jobs {

		Twice(Step step) {
			super(step);
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "24h")
		@Scheduled(fixedDelayString = "30h")
		void run() {
			this.step.run();
		}

	}

	static class AtStart extends Jobs {

		AtStart(Step step) {
			super(step);
		}

		@KvLeaderOnly
		@Scheduled(initialDelay = 0)
		void run() {
			this.step.run();
		}

	}

	static class Repeatable extends Jobs {

		Repeatable(Step step) {
			super(step);
		}

		@KvLeaderOnly(repeatable = true)
		@Scheduled(fixedRateString = "24h")
		void run() {
			this.step.run();
		}

	}

	static class Asynchronous extends Jobs {

		Asynchronous(Step step) {
			super(step);
		}

		@KvLeaderOnly
		@Async
		@Scheduled(fixedRateString = "24h")
		void run() {
			this.step.run();
		}

	}

	static class Retried extends Jobs {

		Retried(Step step) {
			super(step);
		}

		@KvLeaderOnly
		@Retryable(delay = 1)
		@Scheduled(fixedRateString = "24h")
		void run() {
			this.step.run();
		}

	}

	@Async
	static class RetriedAsynchronously extends Retried {

		RetriedAsynchronously(Step step) {
			super(step);
		}

	}

	static class Frequent extends Jobs {

		Frequent(Step step) {
			super(step);
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "10s")
		@Scheduled(cron = "*/5 * * * * *")
		void run() {
			this.step.run();
		}

	}

	static class Reactive extends Jobs {

		Reactive(Step step) {
			super(step);
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "24h")
		Mono<Void> run() {
			return this.step.runLater();
		}

		@KvLeaderOnly
		Mono<String> tenant() {
			return Mono.deferContextual((values) -> Mono.justOrEmpty(values.<String>getOrEmpty("tenant")));
		}

	}

}
