package dev.kvserver.statefulset;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The scenarios of the manifest for web applications, with a {@link Visitor} and a
 * {@link LeaderJob} beside the load of each {@link Container}.
 */
final class Rollouts {

	private static final Logger logger = LoggerFactory.getLogger(Rollouts.class);

	private final Node node;

	private final StatefulSet set;

	/** Whether timeouts are long. */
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

	void run(int updates) throws IOException {
		Manifest manifest = new Manifest("three-replicas");
		start(manifest.application()
			.withShortLog()
			.with("kv.backup.location",
					"file:" + Files.createDirectories(this.node.volume("backups").resolve("timelines")).getParent())
			.with(Template.RESTORE_BACKUP, "if-empty"), manifest.replicas());
		for (int update = 1; update <= updates; update++) {
			roll(update);
		}
		killEach();
		Runnable acceptLoss = awaitBackup();
		this.set.voters().forEach(this.set::deleteVolume);
		this.set.pods().forEach(Pod::kill);
		acceptLoss.run();
		// The first replica restores with its configured id, and the others join it.
		assertThat(this.set.settle().values()).as("the restored members")
			.filteredOn(this.voters::containsValue)
			.containsExactly(this.voters.get(StatefulSet.name(0)));
		verify("The loss of all volumes");
	}

	/** Starts the pods, and then the visitor. */
	void start(Template template, int replicas) {
		this.set.update((this.patient ? template.withLongTimeouts() : template).with(LeaderJob.FILE, this.job));
		this.set.scale(replicas);
		this.voters = this.set.settle();
		this.node.history().takeFailures();
		this.visitor.start();
		awaitWork();
	}

	Visitor visitor() {
		return this.visitor;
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
		settle();
		assertThat(verify("Rolling update " + update)).as("the failed requests").isEmpty();
	}

	private void killEach() throws IOException {
		for (String name : this.set.voters()) {
			this.set.pod(name).kill();
			settle();
			verify("The kill of " + name);
		}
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

	private void settle() {
		assertThat(this.set.settle()).as("the members, which have kept their volumes").isEqualTo(this.voters);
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
