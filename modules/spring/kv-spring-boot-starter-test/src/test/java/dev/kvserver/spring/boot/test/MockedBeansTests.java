package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.job.KvJobs;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvListener;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests of an application that replace beans of the starter. */
@SpringBootTest(classes = MockedBeansTests.Application.class)
@AutoConfigureTestKv
@DirtiesContext
@Tag("integration")
class MockedBeansTests {

	@Nested
	@MockitoBean(types = KvClient.class)
	class MockedClient {

		@Test
		void contextStartsWithoutAStore(@Autowired Job job, @Autowired KvTemplate template) {
			assertThat(job.run()).isEmpty();
			assertThatThrownBy(() -> template.values("", String.class).get("a"))
				.hasMessageContaining("@MockitoSpyBean");
		}

	}

	@Nested
	@MockitoSpyBean(types = KvClient.class)
	@MockitoBean(types = { KvTemplate.class, KvLocks.class })
	@TestPropertySource(properties = "spring.main.lazy-initialization=true")
	class SpiedClient {

		@Test
		void lazyApplicationLeadsBesideOtherMocks(@Autowired Job job) {
			assertThat(job.run()).isPresent();
		}

	}

	@Nested
	@Import(OwnMock.class)
	class MockOfABeanMethod {

		@Test
		void contextStartsWithoutAStore(@Autowired Job job) {
			assertThat(job.run()).isEmpty();
		}

	}

	@Nested
	@MockitoBean(types = TaskScheduler.class)
	@Import(Drafts.class)
	class MockedScheduler {

		@Test
		void jobOnlyRunsWhenTheTestCallsIt(@Autowired Drafts drafts, @Autowired KvJobs jobs) {
			assertThat(drafts.runs()).isZero();
			drafts.deleteAll();
			assertThat(drafts.runs()).isOne();
			assertThatThrownBy(() -> jobs.ofRole("drafts").run("drafts").join())
				.hasMessageContaining("call the job's method instead");
		}

		@Test
		void asynchronousJobWithSeveralSchedulesRunsAfterTimeHasPassed(@Autowired Drafts drafts, @Autowired TestKv kv) {
			kv.advance(Duration.ofDays(1));
			assertThat(drafts.archive().join()).isOne();
		}

	}

	@EnableAsync
	@EnableScheduling
	static class Drafts {

		private final AtomicInteger runs = new AtomicInteger();

		private final AtomicInteger archives = new AtomicInteger();

		@KvLeaderOnly(value = "drafts", name = "drafts")
		@Scheduled(fixedRateString = "1d")
		void deleteAll() {
			this.runs.incrementAndGet();
		}

		@Async
		@KvLeaderOnly("archive")
		@Scheduled(cron = "* * * * * *")
		@Scheduled(cron = "0 0 2 * * *")
		@Scheduled(fixedDelay = 1)
		@Scheduled(initialDelay = 0)
		CompletableFuture<Integer> archive() {
			return CompletableFuture.completedFuture(this.archives.incrementAndGet());
		}

		int runs() {
			return this.runs.get();
		}

	}

	static class OwnMock {

		@Bean
		@Primary
		KvClient mockedClient() {
			return Mockito.mock(KvClient.class);
		}

	}

	static class Job {

		@KvLeaderOnly("job")
		public Optional<String> run() {
			return Optional.of("done");
		}

	}

	static class Listeners {

		@KvListener(key = "limit")
		void onLimit(Integer limit) {
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import({ Job.class, Listeners.class })
	static class Application {

	}

}
