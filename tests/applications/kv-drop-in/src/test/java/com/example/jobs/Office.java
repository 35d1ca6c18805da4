package com.example.jobs;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;

import javax.sql.DataSource;

import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadership;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

/** An application whose jobs print their turns. The controls use ShedLock's own table. */
@EnableAutoConfiguration(excludeName = "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration")
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "5s")
class Office {

	static final int CRON_SECONDS = 15;

	private static final String CRON = "*/" + CRON_SECONDS + " * * * * *";

	private static final Logger logger = LoggerFactory.getLogger(Office.class);

	static void main(String[] arguments) {
		ApplicationContext context = new SpringApplicationBuilder(Office.class).web(WebApplicationType.NONE)
			.run(arguments);
		KvLeadership leadership = context.getBean(KvLeadership.class);
		await().until(() -> leadership.candidates("office").contains(leadership.identity()));
		logger.info("> ready");
	}

	@Bean
	LockProvider lockProvider(DataSource dataSource) {
		return new JdbcTemplateLockProvider(dataSource);
	}

	@Bean
	Jobs jobs(KvClient client) {
		return new Jobs(client);
	}

	static class Jobs {

		private final KvClient client;

		Jobs(KvClient client) {
			this.client = client;
		}

		@KvLeaderOnly
		@Scheduled(cron = CRON)
		void invoices() {
			String record = requireNonNull(this.client.get("leaders/%jobs/office/jobs.invoices")).text();
			Instant turn = Instant.parse(record.replaceFirst(".* turn=(\\S+) .*", "$1"));
			logger.info("> invoices " + turn.getEpochSecond());
		}

		@SchedulerLock(name = "invoices", lockAtLeastFor = "5s")
		@Scheduled(cron = CRON)
		void invoicesWithShedLock() {
			logger.info("> control invoices " + Instant.now().getEpochSecond() / CRON_SECONDS * CRON_SECONDS);
		}

		/** Runs until the test writes a line. */
		@KvLeaderOnly
		@Scheduled(fixedRateString = "1d")
		void report() throws IOException {
			logger.info("> report");
			new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
		}

		@SchedulerLock(name = "report", lockAtLeastFor = "23h", lockAtMostFor = "23h")
		@Scheduled(fixedRateString = "1d")
		void reportWithShedLock() {
			logger.info("> control report");
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "1d", initialDelayString = "${export.delay:1d}")
		void export() throws InterruptedException {
			logger.info("> export");
			new CountDownLatch(1).await();
		}

	}

}
