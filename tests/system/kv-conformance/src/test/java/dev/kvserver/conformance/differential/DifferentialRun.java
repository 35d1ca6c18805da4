package dev.kvserver.conformance.differential;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.history.History;
import dev.kvserver.conformance.history.History.Feature;
import dev.kvserver.conformance.history.HistoryState;
import dev.kvserver.conformance.history.OpenWatches;
import dev.kvserver.conformance.history.Step;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import io.grpc.Status;

/**
 * Runs a history on two empty stores, step by step, and fails at the first difference.
 * The candidate can have several instances, which receive the calls in turn.
 */
final class DifferentialRun {

	/** The number of steps between two comparisons of the watchers. */
	private static final int STEPS_PER_SETTLE = 20;

	private final Connection left;

	private final History history;

	private final Transcript transcript = new Transcript();

	private final Map<Integer, WatchPair> streams = new TreeMap<>();

	private List<Connection> right = List.of();

	private Predicate<Message> leftOut = (request) -> false;

	private int turns;

	/** As in etcd, the hash of such a compaction hides that of the current revision. */
	private boolean compactedAtZero;

	private int stepsSinceSettle;

	DifferentialRun(Connection left, long seed, Set<Feature> features) {
		this.left = left;
		this.history = new History(seed, features);
	}

	HistoryState state() {
		return this.history.state();
	}

	/** Sends some requests to neither side, since they meet a known difference. */
	void leaveOut(Predicate<Message> requests) {
		this.leftOut = requests;
	}

	/**
	 * Continues the history, and closes its streams.
	 * @param candidates the instances of the candidate
	 * @param steps the number of steps
	 * @return the called methods with their status codes and numbers
	 */
	Map<String, Integer> run(List<Connection> candidates, int steps) {
		this.right = candidates;
		for (int i = 0; i < steps; i++) {
			// This increases the revision, so it has to be done before the next step is
			// chosen. Otherwise, a watcher that should start in the future could start
			// in the present.
			if (this.stepsSinceSettle++ >= STEPS_PER_SETTLE) {
				settle();
			}
			Step step = this.history.next();
			this.transcript.step(step.toString());
			take(step);
		}
		settle();
		compareHashes();
		this.streams.values().forEach(WatchPair::close);
		this.streams.clear();
		this.history.forgetStreams();
		return this.transcript.counts();
	}

	private void take(Step step) {
		if (step instanceof Step.Ask ask) {
			if (this.leftOut.test(ask.call().request())) {
				return;
			}
			if (ask.call().request() instanceof CompactionRequest) {
				// The responses to a watcher that is behind depend on its progress.
				settle();
			}
			if (!(ask.call().request() instanceof HashKVRequest hash) || isCertain(hash.getRevision())) {
				ask(ask.call());
			}
		}
		else if (step instanceof Step.Open open) {
			OpenWatches watches = this.history.watches(open.slot());
			this.streams.put(open.slot(),
					new WatchPair(watches, this.left.channel(), watching(open.slot()).channel(), this.transcript));
		}
		else {
			takeOnStream(step);
		}
	}

	private void takeOnStream(Step step) {
		if (step instanceof Step.Create create) {
			catchUp(watching(create.slot()));
			stream(create.slot()).create(create.request(), this.history.state().compactRevision());
			this.transcript.count("Watch create", Status.Code.OK);
		}
		else if (step instanceof Step.Cancel cancel) {
			settle();
			stream(cancel.slot()).cancel(cancel.watchId());
			this.transcript.count("Watch cancel", Status.Code.OK);
		}
		else if (step instanceof Step.Progress progress) {
			settle();
			stream(progress.slot()).requestProgress(this.history.state().revision());
			this.transcript.count("Watch progress", Status.Code.OK);
		}
		else if (step instanceof Step.HalfClose halfClose) {
			settle();
			stream(halfClose.slot()).halfClose();
		}
		else if (step instanceof Step.Close close) {
			settle();
			stream(close.slot()).close();
			this.streams.remove(close.slot());
		}
	}

	private WatchPair stream(int slot) {
		WatchPair stream = this.streams.get(slot);
		if (stream == null) {
			throw new IllegalStateException("No stream in slot " + slot);
		}
		return stream;
	}

	private Connection watching(int slot) {
		return this.right.get(slot % this.right.size());
	}

	/** Lets an instance apply what the others have written, by a linearizable read. */
	private void catchUp(Connection instance) {
		if (this.right.size() > 1) {
			instance
				.run(Call.of(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(OpenWatches.PING_KEY).build()));
		}
	}

	/** Whether the response of a member of etcd can have an earlier revision. */
	private static boolean isLocal(Message request) {
		if (request instanceof TxnRequest txn) {
			return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
				.allMatch((operation) -> operation.getRequestRange().getSerializable());
		}
		return (request instanceof RangeRequest range) ? range.getSerializable() : request instanceof HashKVRequest
				|| request instanceof LeaseLeasesRequest || request instanceof LeaseKeepAliveRequest;
	}

	private Outcome ask(Call call) {
		Connection instance = this.right.get(this.turns++ % this.right.size());
		if (isLocal(call.request())) {
			catchUp(instance);
		}
		CompletableFuture<Outcome> leftOutcome = this.left.start(call);
		Outcome right = instance.run(call);
		if (call.request() instanceof CompactionRequest compaction && compaction.getRevision() == 0 && right.isOk()) {
			this.compactedAtZero = true;
		}
		Outcome left = Connection.join(leftOutcome);
		List<String> differences = Differences.between(call, left, right);
		if (!differences.isEmpty()) {
			throw this.transcript.difference(call.toString(), differences, left.toString(), right.toString());
		}
		this.history.state().observe(call, left);
		this.transcript.add("  " + left);
		this.transcript.count(call.method().getFullMethodName(), left.code());
		return left;
	}

	/**
	 * Writes the ping key, waits until all streams have its revision, and compares them.
	 */
	private void settle() {
		this.stepsSinceSettle = 0;
		if (this.streams.isEmpty()) {
			return;
		}
		ping(1);
		// Otherwise the headers of responses to cancellations could have an earlier
		// revision.
		this.right.forEach(this::catchUp);
		this.streams.values().forEach((stream) -> stream.settle(this.history.state().revision()));
	}

	/** Compares the hash of all data, of a compaction, and of some later revisions. */
	private void compareHashes() {
		if (this.leftOut.test(HashKVRequest.getDefaultInstance())) {
			return;
		}
		hash(0);
		ping(3);
		compact(this.history.state().revision() - 2);
		long compacted = this.history.state().revision() - 1;
		compact(compacted);
		ping(STEPS_PER_SETTLE);
		for (long revision = compacted; revision <= this.history.state().revision(); revision++) {
			hash(revision);
		}
		hash(0);
	}

	private void ping(int times) {
		for (int i = 0; i < times; i++) {
			ask(Call.of(KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(OpenWatches.PING_KEY).build()));
		}
	}

	private void compact(long revision) {
		ask(Call.of(KVGrpc.getCompactMethod(),
				CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build()));
	}

	/**
	 * As in etcd, the hash of a compaction is only known to an instance that has finished
	 * it since its start, and a request only waits for the one that receives it.
	 */
	private boolean isCertain(long hashed) {
		if (this.right.size() == 1 || hashed < 0) {
			return true;
		}
		return (hashed == 0) ? !this.compactedAtZero : hashed > this.history.state().compactRevision();
	}

	private void hash(long revision) {
		if (!this.history.state().isHashCertain(revision) || !isCertain(revision)) {
			return;
		}
		HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
		if (!ask(Call.of(MaintenanceGrpc.getHashKVMethod(), request)).isOk()) {
			throw new AssertionError("The hash at " + revision + " was refused");
		}
	}

}
