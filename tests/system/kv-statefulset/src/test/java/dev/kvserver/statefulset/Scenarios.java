package dev.kvserver.statefulset;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** What a {@link Simulation} runs on its node. The exit code is the verdict. */
final class Scenarios {

	/** The events that {@link Rollouts} lacks, in an order in which they can happen. */
	static final List<Event> TABLE = List.of(Event.ORDERED_READY, Event.DAMAGED_DATA, Event.DEPLOYMENT,
			Event.LOST_MAJORITY, Event.DEPLOYMENT, Event.GROW, Event.WRONG_ORDER, Event.SHRINK,
			Event.RETURNING_MAJORITY, Event.LATE_POD, Event.RESTORE, Event.SHRINK, Event.CLIENTS, Event.GROW);

	private static final Logger logger = LoggerFactory.getLogger(Scenarios.class);

	private final Node node;

	private final StatefulSet set;

	private Scenarios(Node node) {
		this.node = node;
		this.set = new StatefulSet(node, Template.PLAIN, 3);
	}

	/** Takes the directory, the scenario with its two arguments, and the JVM of pods. */
	public static void main(String[] arguments) throws IOException {
		new Thread(Scenarios::endWithParent).start();
		Scenarios scenarios = new Scenarios(
				new Node(Path.of(arguments[0]), List.of(arguments).subList(4, arguments.length)));
		try {
			switch (arguments[1]) {
				case "archive" -> scenarios.archive();
				case "rounds" -> scenarios.rounds(Long.parseLong(arguments[2]), arguments[3]);
				case "replace" -> scenarios.replace(Integer.parseInt(arguments[2]), Boolean.parseBoolean(arguments[3]));
				case "rollouts" -> scenarios.rollouts(arguments[3]).run(Integer.parseInt(arguments[2]));
				case "upgrade" -> new Upgrade(scenarios.node, scenarios.set).run(arguments[2], arguments[3]);
				default -> throw new IllegalArgumentException(arguments[1]);
			}
			Runtime.getRuntime().halt(0);
		}
		catch (Throwable ex) {
			logger.error("The simulation has failed with these pods:\n{}", scenarios.set, ex);
			Runtime.getRuntime().halt(1);
		}
	}

	/** The kernel ends all pods with this process. */
	private static void endWithParent() {
		try {
			System.in.readAllBytes();
		}
		catch (IOException ex) {
			logger.debug("The input is broken", ex);
		}
		Runtime.getRuntime().halt(2);
	}

	private Rollouts rollouts(String patient) {
		return new Rollouts(this.node, this.set, Boolean.parseBoolean(patient));
	}

	/** Runs a pod until it has loaded most classes, which its JVM saves at the end. */
	private void archive() throws IOException {
		new Rollouts(this.node, this.set, false).start(new Manifest("three-replicas").application()
			.withShortLog()
			.with("kv.backup.location",
					"file:" + Files.createDirectories(this.node.volume("backups").resolve("timelines")).getParent())
			.with(Template.SIZE, 2), 2);
		this.set.ask("app-0", "list");
		this.set.setPending(StatefulSet.names(2));
		this.set.pod("app-0").delete();
		this.set.await("the end of app-0", () -> this.set.pods().size() == 1);
	}

	/** Takes the names of events, or an empty name for a random one with kills. */
	private void rounds(long seed, String events) throws IOException {
		SplittableRandom random = new SplittableRandom(seed);
		this.set.update(Template.PLAIN.withShortLog());
		List<String> names = List.of(events.split(",", -1));
		Map<String, Long> voters = names.get(0).equals(Event.ORDERED_READY.name()) ? Map.of() : this.set.settle();
		this.set.takeVotersSeen();
		for (int round = 1; round <= names.size(); round++) {
			long begin = System.nanoTime();
			String name = names.get(round - 1);
			Event event = name.isEmpty() ? anyEvent(random) : Event.valueOf(name);
			logger.info("Round {} of seed {} begins: {} with size {} and {} replicas", round, seed, event,
					this.set.template().size(), this.set.replicas());
			voters = new Events(this.node, this.set, random.split(), name.isEmpty()).run(event, voters);
			int operations = this.set.verify(StatefulSet.name(random.nextInt(this.set.replicas())));
			logger.info("Round {} of seed {} has passed: {} in {} s, {} failed requests, {} operations so far", round,
					seed, event, secondsSince(begin), this.node.history().takeFailures().size(), operations);
		}
		this.set.pods().forEach((pod) -> this.set.verify(pod.name()));
	}

	private Event anyEvent(SplittableRandom random) {
		List<Event> lots = new ArrayList<>();
		Stream.of(Event.values())
			.forEach((event) -> lots.addAll(Collections.nCopies(event.weight(this.set.template().size()), event)));
		return lots.get(random.nextInt(lots.size()));
	}

	private static long secondsSince(long nanos) {
		return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
	}

	/**
	 * Replaces a follower, since writes that a leader has not finished can fail with it.
	 * @param megabytes the size of the data
	 * @param patient whether timeouts are so long that a busy machine does not reach them
	 */
	private void replace(int megabytes, boolean patient) {
		if (patient) {
			this.set.update(Template.PLAIN.withShortLog().withLongTimeouts());
		}
		this.set.scale(4);
		this.set.settle();
		for (int i = 0; i < megabytes; i++) {
			this.set.ask("app-0", "fill " + i);
		}
		Map<String, Long> before = this.set.settle();
		String name = Long.valueOf(this.set.status("app-0").leader()).equals(before.get("app-2")) ? "app-1" : "app-2";
		this.node.history().takeFailures();
		int operations = this.node.history().operations().size();
		long begin = System.nanoTime();
		this.set.deleteVolume(name);
		this.set.pod(name).delete();

		assertThat(this.set.settle().get(name)).isNotEqualTo(before.get(name));
		assertThat(this.node.history().takeFailures()).as("the failed requests").isEmpty();
		assertThat(Node.files(this.node.volume(name)).stream().mapToLong((file) -> file.toFile().length()).sum())
			.isGreaterThan((long) megabytes << 20);
		logger.info("The replacement has passed: {} MB in {} s, during {} requests", megabytes, secondsSince(begin),
				this.set.verify(name) - operations);
	}

}
