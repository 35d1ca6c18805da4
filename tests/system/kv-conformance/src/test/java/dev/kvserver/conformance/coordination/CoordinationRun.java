package dev.kvserver.conformance.coordination;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import com.google.protobuf.Message;
import dev.kvserver.conformance.differential.Differences;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.OpenCall;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.v3electionpb.CampaignResponse;
import io.grpc.Status;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs a history of elections and locks on two empty servers, step by step, and fails at
 * the first difference. After each step, it waits for all expected responses and events,
 * so that both servers have the same state before the next one.
 */
final class CoordinationRun {

	private static final int LINES_KEPT = 40;

	private final CoordinationSide left;

	private final CoordinationSide right;

	private final Queues queues = new Queues();

	private final CoordinationHistory history;

	private final Deque<String> newest = new ArrayDeque<>();

	private final Map<String, Integer> counts = new TreeMap<>();

	/** The clients whose campaigns have changed the value of an existing key. */
	private final Set<Integer> proclaiming = new HashSet<>();

	private int eventsCompared;

	private final Map<Integer, Integer> observationsCompared = new TreeMap<>();

	CoordinationRun(CoordinationSide left, CoordinationSide right, long seed) {
		this.left = left;
		this.right = right;
		this.history = new CoordinationHistory(seed, this.queues);
	}

	/**
	 * Runs the history.
	 * @return the types of responses and their numbers
	 */
	Map<String, Integer> run(int steps) {
		for (int i = 0; i < steps; i++) {
			Act act = this.history.next();
			note("#" + i + " " + act);
			try {
				take(act);
			}
			catch (AssertionError ex) {
				throw new AssertionError(
						"At " + act + ": " + ex.getMessage() + "\nbefore:\n  " + String.join("\n  ", this.newest), ex);
			}
		}
		ask(Call.of(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance()));
		return this.counts;
	}

	private void take(Act act) {
		level(act);
		Map<Integer, Queues.Waiting> ended = this.queues.take(act);
		if (act instanceof Act.Lock lock) {
			start(lock.client(), Requests.lock(lock.name(), lock.lease()));
		}
		else if (act instanceof Act.Campaign campaign) {
			start(campaign.client(), Requests.campaign(campaign.name(), campaign.lease(), campaign.value()));
		}
		else if (act instanceof Act.Observe observe) {
			this.observationsCompared.put(observe.client(), 0);
			start(observe.client(), Requests.observe(observe.name()));
		}
		else if (act instanceof Act.Cancel cancel) {
			this.left.cancel(cancel.client());
			this.right.cancel(cancel.client());
			count("Cancel");
		}
		else if (act instanceof Act.Drop drop) {
			this.left.drop(drop.client());
			this.right.drop(drop.client());
			count("Drop");
		}
		else {
			ask(callOf(act));
		}
		ended.forEach(this::endWaiting);
		compareEvents();
		this.queues.observations().forEach(this::compareObservations);
		if (!this.left.over().isEmpty() || !this.right.over().isEmpty()) {
			throw new AssertionError("Clients " + this.left.over() + " | " + this.right.over() + " wait no longer");
		}
	}

	/**
	 * Where only one server writes in a step, this makes the same change on the other.
	 */
	private void level(Act act) {
		this.queues.rewrittenByCandidate(act).ifPresent((key) -> this.left.ask(Requests.rewrite(key)).awaitEnd());
		if (act instanceof Act.Campaign campaign) {
			this.proclaiming.remove(campaign.client());
			this.queues.entry(Queues.key(campaign.name(), campaign.lease()))
				.filter((own) -> !own.value().equals(campaign.value()))
				.ifPresent((own) -> this.proclaiming.add(campaign.client()));
		}
		else if (act instanceof Act.Cancel cancel) {
			deleteKeptKey(cancel.client());
		}
		else if (act instanceof Act.Drop drop) {
			deleteKeptKey(drop.client());
		}
	}

	private void deleteKeptKey(int client) {
		this.queues.keptByCandidate(client).ifPresent((key) -> this.right.ask(Requests.unlock(key)).awaitEnd());
	}

	private static Call callOf(Act act) {
		if (act instanceof Act.Grant grant) {
			return Requests.grant(grant.lease());
		}
		if (act instanceof Act.Revoke revoke) {
			return Requests.revoke(revoke.lease());
		}
		if (act instanceof Act.Unlock unlock) {
			return Requests.unlock(unlock.key());
		}
		if (act instanceof Act.Proclaim proclaim) {
			return Requests.proclaim(proclaim.leader(), proclaim.value());
		}
		if (act instanceof Act.Resign resign) {
			return Requests.resign(resign.leader());
		}
		if (act instanceof Act.Leader leader) {
			return Requests.leader(leader.name());
		}
		throw new IllegalArgumentException(act.toString());
	}

	private void start(int client, Call call) {
		this.left.start(client, call);
		this.right.start(client, call);
		if (!this.queues.isBusy(client)) {
			end(client);
		}
	}

	private void endWaiting(int client, Queues.Waiting call) {
		if (!this.queues.winsOnlyOnEtcd(call)) {
			end(client);
			return;
		}
		assertThat(this.left.call(client).awaitEnd().code()).as("etcd's status").isEqualTo(Status.Code.OK);
		String error = call.lock() ? "mutex: session is expired" : "election: not leader";
		assertThat(this.right.call(client).awaitEnd()).isEqualTo(new Outcome(List.of(), Status.Code.UNKNOWN, error));
		count("Unlike etcd, " + error);
		this.left.forget(client);
		this.right.forget(client);
	}

	private void end(int client) {
		compare(this.left.call(client), this.right.call(client), this.proclaiming.contains(client));
		this.left.forget(client);
		this.right.forget(client);
	}

	private void ask(Call call) {
		compare(this.left.ask(call), this.right.ask(call), false);
	}

	private void compare(OpenCall left, OpenCall right, boolean proclaimed) {
		Outcome leftOutcome = left.awaitEnd();
		if (proclaimed && leftOutcome.isOk() && leftOutcome.message() instanceof CampaignResponse won) {
			// The candidate reports the revision of that write, and etcd the one before.
			CampaignResponse.Builder expected = won.toBuilder();
			expected.getHeaderBuilder().setRevision(won.getHeader().getRevision() + 1);
			leftOutcome = Outcome.ok(List.of(expected.build()));
		}
		compare(left.what(), leftOutcome, right.awaitEnd());
		note("  " + left.what().method().getBareMethodName() + ": " + leftOutcome);
		count(left.what().method().getBareMethodName() + " " + leftOutcome.code() + " " + leftOutcome.text());
	}

	private void compareEvents() {
		int count = this.queues.events();
		List<? extends Message> leftEvents = this.left.awaitEvents(count);
		List<? extends Message> rightEvents = this.right.awaitEvents(count);
		Call watch = Requests.leader("events");
		compare(watch, Outcome.ok(leftEvents.subList(this.eventsCompared, leftEvents.size())),
				Outcome.ok(rightEvents.subList(this.eventsCompared, rightEvents.size())));
		if (leftEvents.size() != count) {
			throw new AssertionError("Both have " + leftEvents.size() + " events instead of " + count);
		}
		this.eventsCompared = count;
	}

	private void compareObservations(int client, int count) {
		int compared = this.observationsCompared.getOrDefault(client, 0);
		List<Message> leftSeen = this.left.call(client).awaitMessages(count);
		List<Message> rightSeen = this.right.call(client).awaitMessages(count);
		compare(this.left.call(client).what(), Outcome.ok(leftSeen.subList(compared, leftSeen.size())),
				Outcome.ok(rightSeen.subList(compared, rightSeen.size())));
		for (int i = compared; i < count; i++) {
			count("Observed");
		}
		this.observationsCompared.put(client, count);
	}

	private static void compare(Call call, Outcome left, Outcome right) {
		List<String> differences = Differences.between(call, left, right);
		if (!differences.isEmpty()) {
			throw new AssertionError(call + "\n  " + String.join("\n  ", differences) + "\nreference: " + left
					+ "\ncandidate: " + right);
		}
	}

	private void count(String what) {
		this.counts.merge(what.trim(), 1, Integer::sum);
	}

	private void note(String line) {
		if (this.newest.size() == LINES_KEPT) {
			this.newest.removeFirst();
		}
		this.newest.addLast(line);
	}

}
