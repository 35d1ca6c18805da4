package com.example.jobs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Postgres;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Processes that share a PostgreSQL, with ShedLock as the control. */
class RolloutTests {

	@AutoClose
	private final Postgres postgres = Postgres.create();

	private final String database = this.postgres.createDatabase();

	private final List<ChildProcess> instances = new ArrayList<>();

	private final Path logs;

	RolloutTests(@TempDir Path logs) {
		this.logs = logs;
	}

	@BeforeEach
	void createTableOfShedLock() {
		this.postgres.execute(this.database, "CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY, "
				+ "lock_until TIMESTAMP NOT NULL, locked_at TIMESTAMP NOT NULL, locked_by VARCHAR(255) NOT NULL)");
	}

	@AfterEach
	void killInstances() {
		this.instances.forEach(ChildProcess::close);
	}

	@Test
	@Timeout(450)
	void eachTurnRunsOnceThroughThreeChangesOfTheLeader() throws IOException {
		ChildProcess first = start("first");
		first.awaitOutput("> report");
		ChildProcess second = start("second");

		// A cron time falls into a shutdown that waits for a long job.
		long duringShutdown = awaitSecondsBeforeCronTime(5);
		first.handle().destroy();
		await("the control").until(() -> !lines("> control invoices " + duringShutdown).isEmpty());
		assertThat(lines("> invoices " + duringShutdown)).isEmpty();
		first.writeLine("end");
		assertThat(second.awaitOutput("> invoices " + duringShutdown)).contains("> invoices " + duringShutdown);

		// The leader is killed just before a cron time.
		ChildProcess third = start("third", "--export.delay=0");
		long afterKill = awaitSecondsBeforeCronTime(2);
		second.close();
		assertThat(third.awaitOutput("> invoices " + afterKill)).contains("> invoices " + afterKill);

		// The leader is killed during a daily job.
		third.awaitOutput("> export");
		ChildProcess fourth = start("fourth");
		third.close();
		assertThat(fourth.awaitOutput("'jobs.export' did not finish")).contains("in the instance 'third'");

		assertThat(lines("> invoices")).doesNotHaveDuplicates();
		assertThat(lines("> control invoices")).doesNotHaveDuplicates()
			.contains("> control invoices " + duringShutdown, "> control invoices " + afterKill);
		assertThat(lines("> report")).hasSameSizeAs(lines("> control report")).hasSize(1);
		assertThat(lines("> export")).hasSize(1);
	}

	@Test
	@Timeout(300)
	void workerRunsTheJobsThatAnOlderWebInstanceHasOffAndAsksFor() throws IOException {
		ChildProcess web = start(Depot.class, "web", "--invoices.cron=-", "--export.cron=-");
		ChildProcess worker = start(Depot.class, "worker");
		await("turns").atMost(Duration.ofMinutes(1))
			.until(() -> lines("> invoices").size() >= 2 && lines("> control invoices").size() >= 2);
		assertThat(web.output()).contains("is the leader").doesNotContain("invoices 2");

		// ShedLock runs the job in the caller, and drops a call during that.
		web.writeLine("control");
		web.awaitOutput("> control export begins");
		worker.writeLine("control");
		worker.awaitOutput("> control returned");
		web.writeLine("end");
		web.awaitOutput("> control returned");
		assertThat(lines("> control export")).containsExactly("> control export begins", "> control export ends");

		web.writeLine("run");
		worker.awaitOutput("> export begins");
		worker.writeLine("run");
		worker.awaitOutput("> requested");
		worker.writeLine("end");
		assertThat(web.awaitOutput("> outcome")).contains("> outcome SUCCEEDED");
		worker.writeLine("end");
		assertThat(worker.awaitOutput("> outcome")).contains("> outcome SUCCEEDED");
		assertThat(lines("> export")).containsExactly("> export begins", "> export ends", "> export begins",
				"> export ends");
	}

	/** Returns that cron time, in seconds since the epoch. */
	private static long awaitSecondsBeforeCronTime(int seconds) {
		long time = ((Instant.now().getEpochSecond() + seconds) / Office.CRON_SECONDS + 1) * Office.CRON_SECONDS;
		await().atMost(Duration.ofMinutes(1)).until(() -> Instant.now().getEpochSecond() >= time - seconds);
		return time;
	}

	private List<String> lines(String start) {
		return this.instances.stream()
			.flatMap((instance) -> instance.output().lines())
			.filter((line) -> line.startsWith(start))
			.toList();
	}

	private ChildProcess start(String name, String... arguments) {
		return start(Office.class, name, arguments);
	}

	private ChildProcess start(Class<?> application, String name, String... arguments) {
		ChildProcess instance = ChildProcess.java(application, "-Xmx256m", "-XX:TieredStopAtLevel=1")
			.arguments("--spring.application.name=office",
					"--spring.datasource.url=" + this.postgres.url(this.database),
					"--spring.datasource.username=" + Postgres.USER,
					"--spring.datasource.password=" + Postgres.PASSWORD, "--spring.data.jpa.repositories.enabled=false",
					"--spring.task.scheduling.pool.size=4", "--kv.server.store.type=jdbc",
					"--logging.pattern.console=%m%n", "--kv.server.listen.enabled=false",
					"--kv.leader.identity=" + name, "--kv.leader.time-to-live=5s", "--kv.leader.hand-over-timeout=2m")
			.arguments(arguments)
			.timeout(Duration.ofMinutes(2))
			.logTo(this.logs.resolve(name + ".log"))
			.start();
		this.instances.add(instance);
		assertThat(instance.awaitOutput("> ready")).contains("> ready");
		return instance;
	}

}
