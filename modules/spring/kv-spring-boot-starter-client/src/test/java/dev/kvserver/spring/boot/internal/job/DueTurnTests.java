package dev.kvserver.spring.boot.internal.job;

import java.time.temporal.ChronoUnit;

import dev.kvserver.spring.boot.internal.job.SampleJobs.Hourly;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Unscheduled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A cron turn is due, but the schedulers are busy until their instances stop. */
class DueTurnTests extends JobInstances {

	private static final String NOTE = "leaders/%jobs/shop/%due/jobs.run";

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void turnSurvivesARolloutInAnyOrder(boolean youngerFirst) {
		Instance older = start("older", Hourly.class).awaitLead();
		Instance younger = start("younger", Hourly.class);
		advance("1h");
		Instance blue = start("blue", Hourly.class);
		(youngerFirst ? younger : older).context.close();
		Instance green = start("green", Hourly.class);
		(youngerFirst ? older : younger).context.close();
		blue.awaitRuns("blue");
		assertThat(blue.report().turn()).isEqualTo(this.now.truncatedTo(ChronoUnit.HOURS));
		await().until(() -> this.client.get(NOTE) == null);
		blue.context.close();
		green.awaitLead().awaitRuns("blue");
	}

	@Test
	void lastInstanceWithTheJobWarns(CapturedOutput output) {
		Instance worker = start("worker", Hourly.class).awaitLead();
		start("web", Unscheduled.class);
		await().until(() -> this.client.getAll("leaders/%jobs/shop/%lists/").size() == 2);
		advance("1h");
		worker.context.close();
		assertThat(output)
			.contains("'jobs.run' leaves out its turn of 2027-01-01T01:00:00Z, since this instance stops");
		assertThat(this.client.get(NOTE)).isNull();
	}

	@Test
	void stopWithoutADueTurnLeavesNothing(CapturedOutput output) {
		Instance blue = start("blue", Hourly.class).awaitLead();
		Instance green = start("green", Hourly.class);
		advance("1h", blue);
		green.context.close();
		blue.context.close();
		assertThat(this.client.get(NOTE)).isNull();
		assertThat(output).doesNotContain("its turn of");
	}

	@Test
	void noteIsDroppedIfALaterTurnIsDue() {
		start("blue", Hourly.class).awaitLead().context.close();
		this.client.put(NOTE, "2027-01-01T01:00:00Z");
		advance("2h");
		assertIsDropped(start("green", Hourly.class));
	}

	@Test
	void noteIsDroppedIfTheJobIsPaused() {
		Instance blue = start("blue", Hourly.class).awaitLead();
		blue.jobs().pause("jobs.run");
		blue.context.close();
		this.client.put(NOTE, "2027-01-01T01:00:00Z");
		advance("1h");
		assertIsDropped(start("green", Hourly.class));
	}

	@ParameterizedTest
	@ValueSource(strings = { "2027-01-01T01:00:00Z", "2028-01-01T01:00:00Z", "soon" })
	void noteIsDroppedIfItsTurnHasRunOrMakesNoSense(String note) {
		Instance blue = start("blue", Hourly.class).awaitLead();
		advance("1h", blue);
		blue.awaitRuns("blue");
		this.work.runs.clear();
		this.client.put(NOTE, note);
		assertIsDropped(blue);
	}

	private void assertIsDropped(Instance runner) {
		await().until(() -> this.client.get(NOTE) == null);
		runner.awaitLead();
		assertThat(this.work.runs).isEmpty();
	}

}
