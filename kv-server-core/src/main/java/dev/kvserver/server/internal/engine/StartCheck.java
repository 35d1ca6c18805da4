package dev.kvserver.server.internal.engine;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.engine.startup.BackupLocationReader;
import dev.kvserver.server.internal.engine.startup.BackupLocationView;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.compact.RevisionTimes;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.internal.store.storage.EpochPosition;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.KvServerOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an engine from serving until its data has passed the {@link StartAdmission}, and
 * performs the recovery if the admission requires one. A cluster member already votes
 * during the check, since only a leader knows which writes the cluster has. This is the
 * one place that decides at which revision a starting store continues, whatever its log.
 */
final class StartCheck implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(StartCheck.class);

	private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

	/** Delays a task by the timeout of a linearizable read. */
	private static final Executor AFTER_TIMEOUT = CompletableFuture.delayedExecutor(7, TimeUnit.SECONDS, Runnable::run);

	private final KvServerOptions options;

	private final DataOpener opener;

	private final ReplicatedState state;

	private final Consensus consensus;

	private final BackupLocationReader location;

	private final Set<ReadBarrier.Reader> waiting = ConcurrentHashMap.newKeySet();

	private final boolean forced;

	private final boolean fromFile;

	private final RevisionTimes times;

	private volatile boolean caughtUp;

	private volatile boolean passed;

	private volatile String reason = "";

	private volatile boolean refused;

	StartCheck(KvServerOptions options, DataOpener opener, DataStart start, ReplicatedState state, Consensus consensus,
			RevisionTimes times) {
		this.times = times;
		this.options = options;
		this.opener = opener;
		this.state = state;
		this.consensus = consensus;
		this.location = opener.location(options);
		this.forced = start.forced();
		this.fromFile = start.restore() != null && start.restore().backup() == null;
		this.location.forget();
		this.passed = start.admitted()
				|| decide(state.epochs().published(), this.location.view()) instanceof StartAdmission.Granted;
	}

	boolean hasPassed() {
		return this.passed;
	}

	/** Returns why the engine does not serve, or an empty string. Any thread. */
	String reason() {
		return this.reason;
	}

	/** Whether the operator has to decide. Any thread. */
	boolean isRefused() {
		return this.refused;
	}

	/** Wraps a linearizable read so that it also waits for this check. */
	Consumer<ReadBarrier.Reader> before(Consumer<ReadBarrier.Reader> read) {
		return (reader) -> {
			if (this.passed) {
				read.accept(reader);
			}
			else {
				ReadBarrier.Reader later = ReadBarrier.Reader.of(() -> read.accept(reader), reader::failed);
				this.consensus.readIndex(ReadBarrier.Reader.of(() -> hold(later), reader::failed));
			}
		};
	}

	private void hold(ReadBarrier.Reader reader) {
		this.caughtUp = true;
		this.waiting.add(reader);
		AFTER_TIMEOUT.execute(() -> {
			if (this.waiting.remove(reader)) {
				reader.failed(EtcdError.TIMEOUT.exception());
			}
		});
		if (this.passed) {
			release();
		}
	}

	private void release() {
		List.copyOf(this.waiting).stream().filter(this.waiting::remove).forEach(ReadBarrier.Reader::ready);
	}

	/**
	 * Checks a single server. Blocks.
	 * @throws HistoryConflictException if its data is rejected
	 */
	void complete() {
		while (!this.passed) {
			EpochPosition position = this.state.epochs().published();
			take(position, this.location.await((view) -> decide(position, view)));
		}
	}

	@Override
	public int doWork() {
		if (this.passed || !this.caughtUp || !this.state.membership().isBootstrapped()
				|| !this.state.membership().abandoned().isEmpty()) {
			return 0;
		}
		try {
			// The member must be at least as up to date as the backup location view.
			BackupLocationView view = this.location.view();
			if (!view.pending()) {
				RecoveryProposer.catchUp(this.consensus);
			}
			EpochPosition position = this.state.epochs().published();
			take(position, decide(position, view));
		}
		catch (CompletionException ex) {
			logger.debug("The cluster has lost its leader. The check of the data is repeated", ex);
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		if (this.passed) {
			return Long.MAX_VALUE;
		}
		return this.refused ? TimeUnit.SECONDS.toNanos(1) : INTERVAL_NANOS;
	}

	private StartAdmission decide(EpochPosition position, BackupLocationView view) {
		// An earlier process may have restored the file, and exited without serving.
		boolean neverServed = this.fromFile || (position.state().getRecoveryDue() && !this.forced);
		if (neverServed && view.unreachable()) {
			return StartAdmission.withoutData(view);
		}
		EpochHistory own = position.history();
		StartAdmission admission = StartAdmission.of(own, this.times.lastWrite(),
				this.forced || position.state().getRecoveryDue(), this.options.store().discardedBranches(), view);
		if (!(admission instanceof StartAdmission.Granted) || !needsSkip(own, view)) {
			return admission;
		}
		if (this.options.keepSmallRevisions() && !own.isEmpty() && !EpochHistory.isFromClock(own.revision())) {
			logger.warn("The store keeps its small revisions, so fencing tokens can repeat after an earlier copy of "
					+ "its data is restored. If all clients can handle revisions with 14 digits, set "
					+ "'kv.server.store.continue-revisions=true'. Otherwise, set it to 'false'");
			return admission;
		}
		return StartAdmission.Recovery.SKIP;
	}

	/**
	 * Whether clients may know revisions that this data does not, although nothing shows
	 * it. A new store may replace any other one. Existing data may be an earlier copy,
	 * which cannot be told from the latest one without other members or backups. Backups
	 * that cannot be read now are compared when they return, and a skip would begin a new
	 * timeline that lacks the revisions of the outage.
	 */
	private boolean needsSkip(EpochHistory own, BackupLocationView view) {
		boolean compared = !view.owners().isEmpty() || view.unreachable()
				|| (this.options.cluster().peers() != null && this.state.membership().members().size() > 1);
		return this.options.continueRevisions() && (own.isEmpty() || !compared)
				&& EpochHistory.revisionAt(this.options.clock().now()) > own.revision();
	}

	private void take(EpochPosition position, StartAdmission admission) {
		this.refused = admission instanceof StartAdmission.Refused;
		if (admission instanceof StartAdmission.Refused refusal) {
			if (!EpochHistory.withoutDescriptions(refusal.message())
				.equals(EpochHistory.withoutDescriptions(this.reason))) {
				logger.error("This member does not serve. {}", refusal.message());
			}
			this.reason = refusal.message();
			this.location.refresh();
		}
		else if (admission instanceof StartAdmission.Pending pending) {
			this.reason = pending.reason();
			this.location.refresh();
		}
		else if (!(admission instanceof StartAdmission.Recovery recovery) || RecoveryProposer
			.propose(position.history(), recovery, this.state, this.consensus, this.options.clock())) {
			this.opener.admitted();
			this.reason = "";
			this.passed = true;
			release();
		}
	}

}
