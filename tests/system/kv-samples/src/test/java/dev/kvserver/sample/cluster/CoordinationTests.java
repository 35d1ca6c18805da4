package dev.kvserver.sample.cluster;

import java.util.List;
import java.util.Map;

import dev.kvserver.spring.boot.job.KvJob;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import dev.kvserver.spring.boot.job.KvJobs;
import dev.kvserver.spring.boot.server.KvClusterLeaderEvent;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.TestKv;
import dev.kvserver.spring.config.internal.KvConfigWatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.test.web.servlet.assertj.MvcTestResult;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Leader election, services and configuration of the application. */
@SpringBootTest(properties = { "kv.leader.identity=blue", "management.endpoints.web.exposure.include=kvjobs",
		"management.endpoint.kvjobs.access=unrestricted" })
@AutoConfigureMockMvc
@AutoConfigureTestKv
@Tag("integration")
class CoordinationTests {

	@Autowired
	private TestKv kv;

	@Autowired
	private MockMvcTester mvc;

	@Autowired
	private InstanceController instances;

	@Test
	void leaderDeletesRetiredFlags() {
		this.kv.putAll(Map.of("flags/old", "retired", "flags/new", "on"));
		await().untilAsserted(() -> assertThat(this.kv).key("flags/old").doesNotExist());
		assertThat(this.kv).key("flags/new").hasValue("on");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void reportCountsTheFlags(@Autowired KvJobs jobs, CapturedOutput output) {
		this.kv.putAll(Map.of("flags/old", "off", "flags/new", "on"));
		assertThat(jobs.run("flagReport.write").join()).isEqualTo(KvJobOutcome.SUCCEEDED);
		assertThat(output).contains("The application has 2 flags");
	}

	@Test
	void operatorPausesAJobThroughTheActuator(@Autowired KvJobs jobs) {
		assertThat(this.mvc.post()
			.uri("/actuator/kvjobs/flagReport.write")
			.contentType(MediaType.APPLICATION_JSON)
			.content("{\"action\":\"pause\"}")).hasStatus(HttpStatus.NO_CONTENT);
		assertThat(jobs.list()).filteredOn(KvJob::paused).extracting(KvJob::name).containsExactly("flagReport.write");
		assertThat(this.mvc.get().uri("/actuator/kvjobs")).hasStatusOk()
			.bodyJson()
			.extractingPath("$.jobs[?(@.paused == true)].name")
			.asArray()
			.containsExactly("flagReport.write");
	}

	@Test
	void actuatorSaysWhyItRefusesAnAction() {
		assertThat(this.mvc.post()
			.uri("/actuator/kvjobs/flagReport.read")
			.contentType(MediaType.APPLICATION_JSON)
			.content("{\"action\":\"pause\"}")).hasStatus(HttpStatus.BAD_REQUEST)
			.bodyJson()
			.extractingPath("$.reason")
			.asString()
			.contains("No running instance has scheduled the job 'flagReport.read'");
	}

	@Test
	void instancesAndLeaderAreListed() {
		InstanceController.Instances alone = new InstanceController.Instances("blue", "blue", List.of("blue"),
				"cluster-sample", true, List.of());
		await().until(this.instances::instances, alone::equals);
	}

	@Test
	void instanceWithAnOldCandidacyIsListedOnce() {
		await().until(() -> "blue".equals(this.instances.instances().leader()));
		this.kv.put("leaders/retired-flags/1", "blue");
		this.kv.put("leaders/retired-flags/2", "green");
		await().until(() -> this.instances.instances().all().contains("green"));
		assertThat(this.instances.instances().all()).containsExactly("blue", "green");
	}

	@Test
	void noLeaderIsShownWithoutAMajority(@Autowired ApplicationEventPublisher events) {
		instancesAndLeaderAreListed();
		events.publishEvent(KvClusterLeaderEvent.of(0, "", false));
		InstanceController.Instances shown = this.instances.instances();
		events.publishEvent(KvClusterLeaderEvent.of(1, "cluster-sample", true));
		assertThat(shown)
			.isEqualTo(new InstanceController.Instances("blue", null, List.of("blue"), "", false, List.of()));
		instancesAndLeaderAreListed();
	}

	@Test
	void instanceIsCalledByTheNameOfTheApplication() {
		await().ignoreExceptions().until(this.instances::next, "blue"::equals);
	}

	@Test
	void flagsAreReadOnlyWhileThatIsConfiguredInTheStore() {
		this.kv.put("config/cluster-sample/sample/read-only", "true");
		await().untilAsserted(
				() -> assertThat(setFlag()).hasStatus(HttpStatus.FORBIDDEN).bodyText().contains("flags are read-only"));
		assertThat(this.mvc.delete().uri("/api/flags/a")).hasStatus(HttpStatus.FORBIDDEN);
		assertThat(this.mvc.post().uri("/api/flags").contentType(MediaType.APPLICATION_JSON).content("{}"))
			.hasStatus(HttpStatus.FORBIDDEN);
		assertThat(this.mvc.get().uri("/api/flags")).hasStatusOk();
		this.kv.delete("config/cluster-sample/sample/read-only");
		await().untilAsserted(() -> assertThat(setFlag()).hasStatusOk());
	}

	@Test
	void valueThatIsNotABooleanIsRejected(@Autowired KvConfigWatch configuration) {
		this.kv.put("config/cluster-sample/sample/read-only", "abc");
		await().until(() -> !configuration.refusals().isEmpty());
		assertThat(setFlag()).hasStatusOk();
	}

	private MvcTestResult setFlag() {
		return this.mvc.put().uri("/api/flags/a").contentType(MediaType.TEXT_PLAIN).content("1").exchange();
	}

}
