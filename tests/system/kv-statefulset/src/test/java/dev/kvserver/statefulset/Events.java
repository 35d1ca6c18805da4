package dev.kvserver.statefulset;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The steps of each {@link Event}. The operator only changes the StatefulSet and deletes
 * pods. Random choices do not depend on timing, so a seed repeats them.
 */
final class Events {

	private static final Logger logger = LoggerFactory.getLogger(Events.class);

	/** With the 5 seconds until a warning is logged, longer than a force would wait. */
	private static final Duration TEMPTATION = Duration.ofSeconds(7);

	private final Node node;

	private final StatefulSet set;

	private final SplittableRandom random;

	private final boolean withKills;

	private final int size;

	/** The pods that must get new members, while all others must keep theirs. */
	private final Set<String> replaced = new HashSet<>();

	/** Whether a new cluster is formed, so that members can get any ids. */
	private boolean founding;

	Events(Node node, StatefulSet set, SplittableRandom random, boolean withKills) {
		this.node = node;
		this.set = set;
		this.random = random;
		this.withKills = withKills;
		this.size = set.template().size();
	}

	/**
	 * Lets an event happen, and waits until the cluster has dealt with it.
	 * @param event the event
	 * @param before the ids of the voters by their names, empty before the first start
	 * @return those afterwards
	 */
	Map<String, Long> run(Event event, Map<String, Long> before) throws IOException {
		this.founding = before.isEmpty();
		switch (event) {
			case ORDERED_READY -> startInOrder();
			case LOST_VOLUME -> loseVolume();
			case DAMAGED_DATA -> damageData();
			case DELETED_POD -> deletePod();
			case KILLED_CONTAINERS -> killContainers();
			case CLIENTS -> change(() -> this.set.scale(this.size + ((this.set.replicas() > this.size) ? 0 : 1)));
			case DEPLOYMENT -> change(() -> this.set.setDeployment(!this.set.hasDeployment()));
			case GROW -> change(this::grow);
			case SHRINK -> change(this::shrink);
			case WRONG_ORDER -> scaleDownFirst(() -> this.set.scale(this.size));
			case LATE_SIZE -> scaleDownFirst(() -> this.set.update(template().with(Template.SIZE, 3)));
			case LOST_MAJORITY -> loseMajority();
			case RETURNING_MAJORITY -> cutOffMajority();
			case RESTORE -> restore();
			case LATE_POD -> startLate();
		}
		Map<String, Long> after = this.set.settle();
		verifyMembers(before, after, this.set.takeVotersSeen());
		return after;
	}

	/** A size that swings back would show as a voter with another id. */
	private void verifyMembers(Map<String, Long> before, Map<String, Long> after, Set<Long> seen) {
		if (!this.founding) {
			assertThat(after.keySet())
				.filteredOn((name) -> before.containsKey(name) && !Objects.equals(after.get(name), before.get(name)))
				.as("the members that were replaced")
				.containsExactlyInAnyOrderElementsOf(this.replaced);
			assertThat(seen).as("the voters during the change from %s to %s", before, after)
				.allMatch((id) -> before.containsValue(id) || after.containsValue(id));
		}
	}

	/** Lets up to two kills happen in the next seconds. */
	private void disturb() {
		for (int kills = this.withKills ? this.random.nextInt(-1, 3) : 0; kills > 0; kills--) {
			this.set.killLater(Duration.ofMillis(this.random.nextInt(8000)), this.random.nextInt(1000),
					this.random.nextBoolean());
		}
	}

	private void change(Runnable change) {
		disturb();
		change.run();
	}

	/** The options of a recovery stay in the template until that is changed anyway. */
	private Template template() {
		return this.set.template().without(Template.FORCE).without(Template.RESTORE).without(Template.DISCARD);
	}

	private void startInOrder() {
		killAll();
		Callable<Boolean> explained = this.node.logs("app-0",
				"'podManagementPolicy: Parallel' instead of OrderedReady");
		this.set.setOrdered(true);
		this.set.await("the advice about OrderedReady", explained);
		// The policy cannot be changed, so the StatefulSet is created again.
		this.set.pod("app-0").delete();
		this.set.setOrdered(false);
		disturb();
	}

	private void killAll() {
		this.set.pods().stream().filter((pod) -> pod.name().startsWith("app-")).forEach(Pod::kill);
	}

	private String anyVoter() {
		return StatefulSet.name(this.random.nextInt(this.size));
	}

	private void loseVolume() {
		String name = anyVoter();
		this.replaced.add(name);
		this.set.deleteVolume(name);
		delete(this.set.pod(name));
	}

	private void deletePod() {
		List<Pod> pods = this.set.pods();
		delete(pods.get(this.random.nextInt(pods.size())));
	}

	private void delete(Pod pod) {
		change(this.random.nextBoolean() ? pod::delete : pod::kill);
	}

	private void killContainers() throws IOException {
		List<Pod> pods = new ArrayList<>(this.set.pods());
		for (int count = 1 + this.random.nextInt(pods.size()); count > 0; count--) {
			pods.remove(this.random.nextInt(pods.size())).restart();
		}
		disturb();
	}

	private void damageData() throws IOException {
		String name = anyVoter();
		String part = List.of("meta", "progress", "log", "db").get(this.random.nextInt(4));
		Path data = this.node.volume(name).resolve("data");
		this.replaced.add(name);
		this.set.pod(name).kill();
		Node.delete(data.resolve("set-aside"));
		logger.info("'{}' of {} is overwritten", part, name);
		SplittableRandom noise = this.random.split();
		for (Path file : Node.files(data.resolve(part))) {
			byte[] content = new byte[(int) Files.size(file)];
			noise.nextBytes(content);
			Files.write(file, content);
		}
		disturb();
		this.set.settle();
		assertThat(data.resolve("set-aside")).isDirectoryRecursivelyContaining("glob:**/" + part);
	}

	private void grow() {
		this.set.update(template().with(Template.SIZE, this.size + 2));
		this.set.scale(this.size + 2);
	}

	private void shrink() {
		this.set.update(template().with(Template.SIZE, this.size - 2));
		this.set.settle();
		this.set.scale(this.size - 2);
	}

	private void scaleDownFirst(Runnable remedy) {
		disturb();
		this.set.scale(3);
		this.set.await("the warning about the order",
				() -> StatefulSet.names(3)
					.stream()
					.map(this.set::status)
					.allMatch((status) -> status.failuresTolerated() == 0
							&& status.warnings().contains("lower 'kv.cluster.size'")));
		remedy.run();
	}

	private void loseMajority() {
		List<String> lost = anyMajority();
		lost.forEach(this.set::deleteVolume);
		lost.forEach((name) -> this.set.pod(name).kill());
		List<Callable<Boolean>> waiting = lost.stream()
			.map((name) -> this.node.logs(name, "has the newest data"))
			.toList();
		waiting.forEach((each) -> this.set.await("empty pods that form no cluster", each));
		String newest = awaitNewest(lost);
		String empty = lost.get(0);
		Callable<Boolean> refused = this.node.logs(empty, "it has no data, so no cluster is forced");
		force(empty);
		this.set.await("the refusal to force a cluster without data", refused);
		disturb();
		force(newest);
		this.founding = true;
	}

	private void cutOffMajority() throws IOException {
		List<String> lost = anyMajority();
		cutOff(lost);
		String newest = awaitNewest(lost);
		disturb();
		force(newest);
		this.set.await("the forced cluster",
				() -> this.set.status(newest).voters().containsKey(newest) && this.set.status(newest).leader() != 0);
		lost.forEach((name) -> Node.delete(this.node.volume(name).resolve("data/set-aside")));
		lost.forEach((name) -> this.set.pod(name).kill());
		discardFurtherWrites(lost);
		Map<String, Long> voters = this.set.settle();
		for (String name : lost) {
			assertThat(this.node.volume(name).resolve("data/set-aside"))
				.isDirectoryRecursivelyContaining("glob:**/meta");
		}
		this.founding = true;

		// The option is still in the template when the majority fails again.
		cutOff(lost);
		this.set.pod(newest).restart();
		this.set.await("the notice that the option is used up", this.node.logs(newest, "has no further effect"));
		this.set.pause(TEMPTATION);
		lost.forEach((name) -> this.set.pod(name).kill());
		assertThat(this.set.settle()).as("the voters after a second start with the option").isEqualTo(voters);
	}

	/** A member that returns with writes that the cluster lacks waits for a decision. */
	private void discardFurtherWrites(List<String> returning) {
		Pattern advice = Pattern.compile("not serving\\), set '" + Template.DISCARD + "=([^']+)'");
		Set<String> branches = new TreeSet<>();
		for (String name : returning) {
			this.set.await("the return of " + name, () -> {
				Matcher choice = advice.matcher(this.set.status(name).warnings());
				boolean asks = choice.find();
				if (asks) {
					branches.add(choice.group(1));
				}
				return asks || Files.exists(this.node.volume(name).resolve("data/set-aside"));
			});
		}
		if (!branches.isEmpty()) {
			logger.info("The writes {} are given up", branches);
			this.set.update(this.set.template().with(Template.DISCARD, String.join(",", branches)));
			returning.forEach((name) -> this.set.pod(name).delete());
		}
	}

	private void cutOff(List<String> names) throws IOException {
		for (String name : names) {
			this.set.pod(name).cutOff();
		}
	}

	/**
	 * Chooses the voters to lose. An earlier force is first removed from the template.
	 */
	private List<String> anyMajority() {
		if (this.set.template().has(Template.FORCE)) {
			this.set.update(template());
			this.set.settle();
		}
		List<String> names = new ArrayList<>(StatefulSet.names(this.size));
		while (names.size() > this.size / 2 + 1) {
			names.remove(this.random.nextInt(names.size()));
		}
		logger.info("The majority {} is lost", names);
		return names;
	}

	/** Asks the survivors whom to name. All that any of them has applied must be kept. */
	private String awaitNewest(List<String> lost) {
		List<String> survivors = StatefulSet.names(this.size).stream().filter((name) -> !lost.contains(name)).toList();
		List<String> named = new ArrayList<>();
		this.set.await("survivors that agree on the newest data",
				() -> named.addAll(survivors.stream()
					.filter((name) -> survivors.stream()
						.allMatch((each) -> this.set.status(each).warnings().contains(name + " has the newest data")))
					.toList()));
		this.node.history()
			.loseAfter(survivors.stream().mapToLong((name) -> this.set.number(name, "revision")).max().orElseThrow());
		return named.get(0);
	}

	/** Without a majority no rolling update proceeds, so the named pod is deleted. */
	private void force(String name) {
		logger.info("A cluster is forced on {}", name);
		this.set.update(template().with(Template.FORCE, name));
		this.set.pods().stream().filter((pod) -> pod.name().equals(name)).forEach(Pod::delete);
	}

	private void restore() {
		String greeting = configure();
		Path snapshot = this.node.directory().resolve("volumes").resolve(greeting + ".db");
		long revision = this.set.number(anyVoter(), "save " + snapshot);
		killAll();
		StatefulSet.names(this.set.replicas()).forEach(this.set::deleteVolume);
		this.node.history().loseAfter(revision);
		this.founding = true;
		this.set.update(template().with(Template.RESTORE, snapshot).withImport());
		disturb();
		verifyImport(greeting);
	}

	private void startLate() {
		String greeting = configure();
		List<String> late = StatefulSet.names(this.size).subList(this.size / 2, this.size);
		killAll();
		this.set.update(template().withImport());
		this.set.setPending(late);
		// This is logged after five seconds, which is the timeout of a request.
		this.set.await("a pod that reports its progress", this.node.logs("app-0", "no majority. Waiting for"));
		this.set.setPending(List.of());
		disturb();
		verifyImport(greeting);
	}

	/** Stores a property, and waits until all voters have it. */
	private String configure() {
		String greeting = "greeting-" + this.random.nextInt(1_000_000);
		long revision = this.set.number("app-0", "configure " + greeting);
		for (String name : StatefulSet.names(this.size)) {
			this.set.await("the property on " + name, () -> this.set.number(name, "revision") >= revision);
		}
		return greeting;
	}

	private void verifyImport(String greeting) {
		for (String name : StatefulSet.names(this.set.replicas())) {
			assertThat(this.set.ask(name, "greeting")).as("what " + name + " has imported").containsExactly(greeting);
		}
	}

}
