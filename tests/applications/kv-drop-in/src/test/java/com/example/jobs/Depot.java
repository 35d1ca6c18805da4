package com.example.jobs;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Instant;
import java.util.concurrent.Semaphore;

import javax.sql.DataSource;

import dev.kvserver.spring.boot.job.KvJobs;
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

/**
 * An application whose schedules can be turned off, and that runs a job when it reads a
 * line. The controls use ShedLock's own table.
 */
@EnableAutoConfiguration(excludeName = "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration")
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
class Depot {

	private static final Logger logger = LoggerFactory.getLogger(Depot.class);

	private static final Semaphore mayEnd = new Semaphore(0);

	static void main(String[] arguments) {
		ApplicationContext context = new SpringApplicationBuilder(Depot.class).web(WebApplicationType.NONE)
			.run(arguments);
		KvLeadership leadership = context.getBean(KvLeadership.class);
		await().until(() -> leadership.candidates("office").contains(leadership.identity()));
		logger.info("> ready");
		new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines()
			.forEach((line) -> Thread.startVirtualThread(() -> obey(context, line)));
	}

	private static void obey(ApplicationContext context, String line) {
		switch (line) {
			case "run" -> {
				var outcome = context.getBean(KvJobs.class).run("jobs.export");
				logger.info("> requested");
				logger.info("> outcome " + outcome.join());
			}
			case "control" -> {
				context.getBean(Jobs.class).exportWithShedLock();
				logger.info("> control returned");
			}
			default -> mayEnd.release();
		}
	}

	@Bean
	LockProvider lockProvider(DataSource dataSource) {
		return new JdbcTemplateLockProvider(dataSource);
	}

	@Bean
	Jobs jobs() {
		return new Jobs();
	}

	static class Jobs {

		@KvLeaderOnly
		@Scheduled(cron = "${invoices.cron:*/6 * * * * *}")
		void invoices() {
			logger.info("> invoices " + Instant.now());
		}

		@SchedulerLock(name = "invoices")
		@Scheduled(cron = "${invoices.cron:*/6 * * * * *}")
		void invoicesWithShedLock() {
			logger.info("> control invoices " + Instant.now());
		}

		@KvLeaderOnly
		@Scheduled(cron = "${export.cron:@yearly}")
		void export() {
			work("> export");
		}

		@SchedulerLock(name = "export")
		@Scheduled(cron = "${export.cron:@yearly}")
		void exportWithShedLock() {
			work("> control export");
		}

		private static void work(String name) {
			logger.info(name + " begins");
			mayEnd.acquireUninterruptibly();
			logger.info(name + " ends");
		}

	}

}
