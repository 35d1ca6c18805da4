package dev.kvserver.statefulset;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import dev.kvserver.server.report.KvClusterStatus.Role;
import dev.kvserver.testing.Waiting;
import org.awaitility.core.ConditionTimeoutException;

import static java.util.Objects.requireNonNull;

/**
 * What Kubernetes does for the StatefulSet "app", and for a Deployment beside it. It acts
 * on the thread of the test, while that {@link #await waits}.
 */
final class StatefulSet {

	/** Only a failing test waits this long. A rolling update can be one wait. */
	private static final Duration TIMEOUT = Duration.ofMinutes(6);

	private static final Template DEPLOYMENT = Template.PLAIN.with("kv.cluster.service", ClusterDns.SERVICE);

	private final Node node;

	private final Map<String, Pod> pods = new TreeMap<>();

	/** The pods that are not created yet, as if they were not scheduled. */
	private final Set<String> pending = new HashSet<>();

	private final Set<String> losingVolumes = new HashSet<>();

	private final List<Kill> kills = new ArrayList<>();

	private final Set<Long> votersSeen = new HashSet<>();

	private Template template;

	private int replicas;

	private int partition;

	private boolean ordered;

	private boolean deployment;

	private int deployed;

	StatefulSet(Node node, Template template, int replicas) {
		this.node = node;
		this.template = template;
		this.replicas = replicas;
	}

	static String name(int ordinal) {
		return "app-" + ordinal;
	}

	static List<String> names(int count) {
		return IntStream.range(0, count).mapToObj(StatefulSet::name).toList();
	}

	Template template() {
		return this.template;
	}

	/** Begins a rolling update. */
	void update(Template next) {
		this.template = next;
	}

	/** Holds a rolling update back from the pods below an ordinal. */
	void setPartition(int ordinal) {
		this.partition = ordinal;
	}

	int replicas() {
		return this.replicas;
	}

	void scale(int count) {
		this.replicas = count;
	}

	/** Chooses OrderedReady instead of Parallel. */
	void setOrdered(boolean ordered) {
		this.ordered = ordered;
	}

	boolean hasDeployment() {
		return this.deployment;
	}

	/** Scales the Deployment to one pod or none. */
	void setDeployment(boolean deployment) {
		this.deployment = deployment;
	}

	Pod pod(String name) {
		return requireNonNull(this.pods.get(name), name);
	}

	/** Returns the pods, also that of the Deployment. */
	List<Pod> pods() {
		return List.copyOf(this.pods.values());
	}

	/** Keeps pods from being created, and lets all others be. */
	void setPending(Collection<String> names) {
		this.pending.clear();
		this.pending.addAll(names);
	}

	/** Deletes the volume of a pod when that is gone. */
	void deleteVolume(String name) {
		this.losingVolumes.add(name);
	}

	/** Kills one of the containers that run after a delay, or its whole pod. */
	void killLater(Duration delay, int choice, boolean wholePod) {
		this.kills.add(new Kill(System.nanoTime() + delay.toNanos(), choice, wholePod));
	}

	/** Returns the ids that any pod has reported as voters since the last call. */
	Set<Long> takeVotersSeen() {
		Set<Long> seen = Set.copyOf(this.votersSeen);
		this.votersSeen.clear();
		return seen;
	}

	void await(String state, Callable<Boolean> condition) {
		try {
			Waiting.await(state).atMost(TIMEOUT).pollInterval(Duration.ofMillis(100)).until(() -> {
				reconcile();
				return condition.call();
			});
		}
		catch (ConditionTimeoutException ex) {
			throw new AssertionError("The test has waited in vain for " + state, ex);
		}
	}

	/** Lets time pass in which something must not happen. */
	void pause(Duration duration) {
		long end = System.nanoTime() + duration.toNanos();
		await("the end of a pause", () -> System.nanoTime() - end > 0);
	}

	/** Sends a request to an application until it succeeds, and returns the response. */
	List<String> ask(String name, String request) {
		List<String> response = new ArrayList<>();
		await("the response of " + name + " to '" + request + "'", () -> {
			try {
				Pod pod = this.pods.get(name);
				if (pod == null || pod.container().isStopped()) {
					return false;
				}
				return response.addAll(pod.container().ask(request));
			}
			catch (IOException ex) {
				return false;
			}
		});
		return response;
	}

	long number(String name, String request) {
		return Long.parseLong(ask(name, request).get(0));
	}

	/** Checks the history with the data of one pod, and returns its length. */
	int verify(String name) {
		List<History.Operation> operations = this.node.history().operations();
		History.verify(operations, ask(name, "list"));
		return operations.size();
	}

	/** Returns what a pod has said last, even if it does not exist. */
	PodStatus status(String name) {
		Pod pod = this.pods.get(name);
		return (pod != null) ? pod.container().status() : PodStatus.UNKNOWN;
	}

	/**
	 * Waits until Kubernetes has nothing more to do, all applications have written, and
	 * all of them see the whole cluster that the template describes.
	 * @return the ids of the voters by their names
	 */
	Map<String, Long> settle() {
		long begin = System.nanoTime();
		List<String> voters = voters();
		List<Map<String, Long>> views = new ArrayList<>();
		await("a cluster of " + voters, () -> {
			views.clear();
			for (Pod pod : pods()) {
				PodStatus status = pod.container().status();
				if (!pod.container().isReady() || !pod.container().hasWrittenSince(begin) || !status.complete()
						|| status.role() != (voters.contains(pod.name()) ? Role.VOTER : Role.CLIENT)
						|| status.failuresTolerated() != (voters.size() - 1) / 2) {
					return false;
				}
				views.add(status.voters());
			}
			return isRolledOut() && Set.copyOf(views).size() == 1 && views.get(0).keySet().equals(Set.copyOf(voters));
		});
		return views.get(0);
	}

	/** Returns the names of the pods that should vote. */
	List<String> voters() {
		return names(this.template.size());
	}

	private boolean isRolledOut() {
		return this.kills.isEmpty() && this.pods.size() == this.replicas + (this.deployment ? 1 : 0)
				&& names(this.replicas).stream().skip(this.partition).allMatch(this::isUpdated);
	}

	boolean isUpdated(String name) {
		return this.pods.containsKey(name) && pod(name).template().equals(this.template);
	}

	/** Takes the steps that are due. */
	private void reconcile() throws IOException {
		// Without a leader, a pod can only report the members in old data.
		pods().stream()
			.map((pod) -> pod.container().status())
			.filter((status) -> status.leader() != 0)
			.forEach((status) -> this.votersSeen.addAll(status.voters().values()));
		kill();
		this.pods.values().removeIf(Pod::reap);
		for (String name : Set.copyOf(this.losingVolumes)) {
			if (!this.pods.containsKey(name)) {
				Node.delete(this.node.volume(name));
				this.losingVolumes.remove(name);
			}
		}
		scale();
		roll();
	}

	private void kill() throws IOException {
		for (Kill kill : List.copyOf(this.kills)) {
			List<Pod> running = pods().stream().filter((pod) -> !pod.container().isStopped()).toList();
			if (System.nanoTime() - kill.nanos > 0 && !running.isEmpty()) {
				this.kills.remove(kill);
				Pod pod = running.get(kill.choice % running.size());
				if (kill.wholePod) {
					pod.kill();
				}
				else {
					pod.restart();
				}
			}
		}
	}

	private void scale() throws IOException {
		List<String> wanted = new ArrayList<>();
		for (String name : names(this.replicas)) {
			wanted.add(name);
			if (!this.pods.containsKey(name) && !this.pending.contains(name)) {
				this.pods.put(name, new Pod(this.node, name, this.template, true));
			}
			if (this.ordered && !isReady(name)) {
				return;
			}
		}
		if (this.deployment) {
			if (!this.pods.containsKey(deployedName())) {
				this.deployed++;
				this.pods.put(deployedName(), new Pod(this.node, deployedName(), DEPLOYMENT, false));
			}
			wanted.add(deployedName());
		}
		pods().stream().filter((pod) -> !wanted.contains(pod.name())).forEach(Pod::delete);
	}

	private String deployedName() {
		return "web-7d4b9c6f8-x%04d".formatted(this.deployed);
	}

	/** Replaces the last pod that is out of date, if those after it are ready. */
	private void roll() {
		for (int ordinal = this.replicas - 1; ordinal >= this.partition; ordinal--) {
			String name = name(ordinal);
			if (this.pods.containsKey(name) && !isUpdated(name) && !pod(name).container().isStopped()) {
				pod(name).delete();
			}
			if (!isReady(name)) {
				return;
			}
		}
	}

	private boolean isReady(String name) {
		return this.pods.containsKey(name) && pod(name).container().isReady();
	}

	@Override
	public String toString() {
		return this.pods.values().stream().map(Pod::toString).collect(Collectors.joining("\n"));
	}

	private record Kill(long nanos, int choice, boolean wholePod) {
	}

}
