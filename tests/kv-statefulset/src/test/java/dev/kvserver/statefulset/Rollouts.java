package dev.kvserver.statefulset;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The scenarios of the manifests for web applications, with a {@link Visitor} and a
 * {@link LeaderJob} beside the load of each {@link Container}.
 */
final class Rollouts {

	private static final Logger logger = LoggerFactory.getLogger(Rollouts.class);

	private final Node node;

	private final StatefulSet set;

	/** Whether timeouts are long, and the slow recoveries are left out. */
	private final boolean patient;

	private final Visitor visitor;

	private final Path job;

	private Map<String, Long> voters = Map.of();

	Rollouts(Node node, StatefulSet set, boolean patient) {
		this.node = node;
		this.set = set;
		this.patient = patient;
		this.visitor = new Visitor(node.service(), node.history());
		this.job = node.directory().resolve("job.log");
	}

	void withoutVolumes(int updates) throws IOException {
		Manifest manifest = new Manifest("no-volumes");
		assertThat(manifest.application(this.node).spec().emptyDir()).isTrue();
		start(manifest.application(this.node).withShortLog(), manifest.replicas());
		for (int update = 1; update <= updates; update++) {
			roll(update);
		}
		killEach();
		if (!this.patient) {
			this.set.pod("app-1").restart();
			settle(List.of());
			verify("The restart of a container");
			continueWithSurvivor("app-1");
			continueWithBackup("app-2");
		}
		Runnable acceptLoss = awaitBackup();
		this.set.pods().forEach(Pod::kill);
		acceptLoss.run();
		this.set.settle();
		verify("The loss of all pods");
	}

	/**
	 * The command leads during every second update, and before each of its own.
	 */
	void withTwoReplicas(int updates) throws IOException {
		Manifest manifest = new Manifest("two-replicas");
		this.set.addVoter(withTimeouts(manifest.voter(this.node)));
		start(manifest.application(this.node).withShortLog(), manifest.replicas());
		for (int update = 1; update <= updates; update++) {
			this.set.ask("app-0", "lead " + ((update % 2 == 1) ? "app-1" : StatefulSet.VOTER));
			roll(update);
			this.set.ask("app-0", "lead " + StatefulSet.VOTER);
			awaitWork();
			this.set.pod(StatefulSet.VOTER).delete();
			settle(List.of());
			assertThat(verify("Update " + update + " of the voter")).as("the failed requests").isEmpty();
		}
		killEach();
	}

	/** Starts the pods, and then the visitor. */
	void start(Template template, int replicas) {
		this.set.update(withTimeouts(template).with(LeaderJob.FILE, this.job));
		this.set.scale(replicas);
		this.voters = this.set.settle();
		this.node.history().takeFailures();
		this.visitor.start();
		awaitWork();
	}

	Visitor visitor() {
		return this.visitor;
	}

	private Template withTimeouts(Template template) {
		return this.patient ? template.withLongTimeouts() : template;
	}

	private void roll(int update) throws IOException {
		this.set.update(this.set.template().with("release", update));
		for (int ordinal = this.set.replicas() - 1; ordinal >= 0; ordinal--) {
			String name = StatefulSet.name(ordinal);
			this.set.await("the new " + name,
					() -> this.set.isUpdated(name) && this.set.pod(name).container().hasBeenReady());
			assertThat(this.set.ask(name, "votes")).as("whether %s votes when it is ready", name)
				.containsExactly("true");
		}
		settle(StatefulSet.names(this.set.replicas()));
		assertThat(verify("Rolling update " + update)).as("the failed requests").isEmpty();
	}

	private void killEach() throws IOException {
		for (String name : this.set.voters()) {
			this.set.pod(name).kill();
			settle(List.of(name));
			verify("The kill of " + name);
		}
	}

	/** The survivor keeps its pod, and reads the decision when its container restarts. */
	private void continueWithSurvivor(String survivor) throws IOException {
		// As the leader, it has all that was acknowledged or archived.
		this.set.ask(survivor, "lead " + survivor);
		loseAllBut(survivor);
		this.node.configMap().put("KV_CLUSTER_FORCENEWCLUSTER", survivor);
		Container container = this.set.pod(survivor).container();
		container.terminate();
		this.set.await("the end of the container", () -> !container.isAlive());
		this.set.pod(survivor).restart();
		this.set.settle();
		this.node.configMap().clear();
		verify("The recovery from the survivor");
	}

	private void continueWithBackup(String survivor) throws IOException {
		Runnable acceptLoss = awaitBackup();
		loseAllBut(survivor);
		acceptLoss.run();
		this.set.pod(survivor).delete();
		this.set.settle();
		verify("The recovery from the backup");
	}

	private void loseAllBut(String survivor) {
		List<Callable<Boolean>> advice = this.set.voters()
			.stream()
			.map((name) -> this.node.logs(name, "'kv.cluster.force-new-cluster=" + survivor + "'"))
			.toList();
		this.set.pods().stream().filter((pod) -> !pod.name().equals(survivor)).forEach(Pod::kill);
		advice.forEach((each) -> this.set.await("the request for a decision", each));
		this.set.await("pods that are not ready",
				() -> this.set.pods().stream().noneMatch((pod) -> pod.container().isReady()));
	}

	/**
	 * Waits until the writes so far are archived, without asking for that.
	 * @return what excuses the loss of later writes
	 */
	Runnable awaitBackup() {
		Visitor.Counts counts = this.visitor.last();
		long revision = this.set.number("app-0", "configure archived");
		this.set.await("the backup of revision " + revision,
				() -> this.set.voters().stream().anyMatch((name) -> this.set.number(name, "archived") >= revision));
		return () -> {
			this.visitor.loseAfter(counts);
			this.node.history().loseAfter(revision);
		};
	}

	/** Exactly the pods that have started empty must have new members. */
	private void settle(List<String> deleted) {
		Map<String, Long> before = this.voters;
		this.voters = this.set.settle();
		assertThat(this.voters.keySet()).filteredOn((name) -> !Objects.equals(before.get(name), this.voters.get(name)))
			.as("the members that were replaced")
			.containsExactlyInAnyOrderElementsOf(this.set.template().spec().emptyDir() ? deleted : List.of());
	}

	private void awaitWork() {
		long visits = this.visitor.last().session() + this.set.replicas();
		long runs = this.job.toFile().length();
		this.set.await("visits and a run of the job", () -> {
			assertThat(this.visitor.violations()).isEmpty();
			return this.visitor.last().session() > visits && this.job.toFile().length() > runs;
		});
	}

	/** Checks the writes and the job, and returns the requests that have failed. */
	List<String> verify(String step) throws IOException {
		awaitWork();
		int operations = StatefulSet.names(this.set.replicas()).stream().mapToInt(this.set::verify).max().orElseThrow();
		List<String> runs = Files.readAllLines(this.job);
		assertThat(runs).as("the runs of the job").doesNotContain(LeaderJob.OVERLAP);
		List<String> failures = this.node.history().takeFailures();
		logger.info("{} has passed: {} failed requests; {} visits, {} operations and {} runs of the job so far", step,
				failures.size(), this.visitor.last().session(), operations, runs.size());
		return failures;
	}

}
