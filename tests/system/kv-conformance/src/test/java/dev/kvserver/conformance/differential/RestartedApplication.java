package dev.kvserver.conformance.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.history.OpenWatches;
import dev.kvserver.conformance.process.LocalServer;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;

/**
 * The instances of an application, whose store skips revisions at each start. They are
 * restarted in turn during a history, while the reference keeps running.
 */
final class RestartedApplication implements AutoCloseable {

	private static final int RESTARTS = 12;

	private final DifferentialRun run;

	private final int instances;

	private final Supplier<StoreOptions> store;

	private final RevisionMapping mapping;

	private final List<KvServer> servers = new ArrayList<>();

	private final List<Connection> connections = new ArrayList<>();

	/** The revision that the reference had at the latest start of an instance. */
	private long startRevision;

	RestartedApplication(DifferentialRun run, int instances, Supplier<StoreOptions> store) {
		this.run = run;
		this.instances = instances;
		this.store = store;
		this.mapping = new RevisionMapping(() -> run.state().compactRevision());
		run.leaveOut(this::isKnownDifference);
	}

	/** Runs about the given number of steps, and returns the counts of the calls. */
	Map<String, Integer> run(Dice dice, int steps) {
		for (int i = 0; i < this.instances; i++) {
			start();
		}
		for (int i = 0; i < RESTARTS; i++) {
			// Short runs leave several skips in the history.
			int length = dice.chance(50) ? dice.below(10) : 2 * steps / RESTARTS;
			this.run.run(List.copyOf(this.connections), length);
			stop();
			start();
		}
		return this.run.run(List.copyOf(this.connections), steps / RESTARTS);
	}

	private void start() {
		KvServer server = LocalServer
			.start(KvServerOptions.builder().store(this.store.get()).continueRevisions(true).keepSmallRevisions(true));
		this.servers.add(server);
		this.connections.add(new Connection("127.0.0.1", server.port(), this.mapping));
		this.startRevision = this.run.state().revision();
		// Unlike the status, a read waits until the instance serves.
		RangeRequest any = RangeRequest.newBuilder().setKey(OpenWatches.PING_KEY).build();
		this.mapping.skipped(this.startRevision, server.store().range(any).join().getHeader().getRevision());
	}

	private void stop() {
		this.connections.removeFirst().close();
		this.servers.removeFirst().close();
	}

	/** The manual lists each of these differences. */
	private boolean isKnownDifference(Message request) {
		return switch (request) {
			// The hash covers the revisions.
			case HashKVRequest _ -> true;
			// A compaction up to the first revision can be repeated.
			case CompactionRequest compaction ->
				compaction.getRevision() >= 0 && compaction.getRevision() <= this.run.state().compactRevision()
						&& this.run.state().compactRevision() <= 1;
			case TxnRequest txn -> readsMinusOneTooEarly(txn) || readsBeforeStart(txn);
			default -> false;
		};
	}

	/** In a transaction, etcd accepts the revision -1 until it first compacts. */
	private boolean readsMinusOneTooEarly(TxnRequest txn) {
		return this.run.state().compactRevision() <= 1 && reads(txn, (revision) -> revision == -1);
	}

	/** A transaction that passes the log lacks the history before the latest start. */
	private boolean readsBeforeStart(TxnRequest txn) {
		return !operations(txn).allMatch(RequestOp::hasRequestRange)
				&& reads(txn, (revision) -> revision > 0 && revision < this.startRevision);
	}

	private static boolean reads(TxnRequest txn, LongPredicate revision) {
		return operations(txn).anyMatch((operation) -> revision.test(operation.getRequestRange().getRevision())
				|| reads(operation.getRequestTxn(), revision));
	}

	private static Stream<RequestOp> operations(TxnRequest txn) {
		return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
	}

	@Override
	public String toString() {
		return this.mapping.toString();
	}

	@Override
	public void close() {
		while (!this.servers.isEmpty()) {
			stop();
		}
	}

}
