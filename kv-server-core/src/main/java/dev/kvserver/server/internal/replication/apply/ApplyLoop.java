package dev.kvserver.server.internal.replication.apply;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.replication.log.CommitSink;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.EntryLevels;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.replication.log.RequestKind;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.ApplyMetrics;
import dev.kvserver.server.internal.support.metrics.Histogram;

/**
 * The single writer. It applies committed entries in batches and in order. After applying
 * a batch, the loop publishes the new state and the events, and then sends the responses.
 * So a client that has a response can read its write, and only durable writes can be
 * read.
 * <p>
 * Between batches it removes compacted revisions, in the small steps that the
 * {@link CompactionPacer} asks for.
 */
public final class ApplyLoop implements Agent, CommitSink {

	/**
	 * Limits the memory used by changes that have not been written to the storage yet.
	 */
	private static final int CHANGES_PER_WRITE = 2_000;

	/**
	 * Limits the unwritten changes by size as well, since a small request can write a lot
	 * of data: a copied value, many deletions, or a whole role.
	 */
	private static final int BYTES_PER_WRITE = 1 << 20;

	/** The maximum storage overhead per entry, in addition to its key and value. */
	private static final long ENTRY_BYTES = 128;

	/** Entries that the log has committed in this turn of the thread. */
	private final Queue<List<LogEntry>> committed = new ArrayDeque<>();

	private final MvccStore store;

	private final Lessor lessor;

	private final AuthStore auth;

	private final EpochStore epochs;

	private final Build build;

	private final AlarmStore alarms;

	private final BackendApplier applier;

	private final AppliedHeaders headers;

	private final ApplyMetrics metrics = new ApplyMetrics(RequestKind.names());

	private final @Nullable CommitListener commits;

	private final CompactionPacer pacer;

	/** Like {@link #spaceUsed}, it is not connected yet during the replay. */
	private EventSink events = (view, batches) -> {
	};

	private LongConsumer spaceUsed = (bytes) -> {
	};

	/**
	 * The bytes that requests without a local caller have stored since the last report.
	 */
	private long unreportedBytes;

	/** The callers that wait for a physical compaction to remove its revisions. */
	private final Set<Completion> awaitingRemoval = new HashSet<>();

	/** Creates a loop without a journal, which compacts without pauses. */
	public ApplyLoop(ReplicatedState state, long clusterId, long memberId) {
		this(state, clusterId, memberId, null, CompactionPacer.unpaused(state.store()));
	}

	/**
	 * Creates the loop, which can then replay the log.
	 * @param state the state to change, owned by the thread that runs this loop
	 * @param clusterId the cluster id in response headers
	 * @param memberId the member id in response headers
	 * @param commits is notified of all writes, {@code null} for no listener
	 * @param pacer determines when compacted revisions are removed
	 */
	public ApplyLoop(ReplicatedState state, long clusterId, long memberId, @Nullable CommitListener commits,
			CompactionPacer pacer) {
		this.store = state.store();
		this.lessor = state.lessor();
		this.auth = state.auth();
		this.epochs = state.epochs();
		this.build = state.format().build();
		this.alarms = state.alarms();
		this.applier = new BackendApplier(state);
		this.headers = new AppliedHeaders(clusterId, memberId);
		this.commits = commits;
		this.pacer = pacer;
		if (commits != null) {
			this.store.observeBatch(commits::observe);
		}
	}

	/**
	 * Connects the loop to the server, after the replay and before the first entry.
	 * @param events receives the changes of keys
	 * @param spaceUsed receives the number of bytes that requests from other members have
	 * stored. Requests that only delete do not count
	 */
	public void connect(EventSink events, LongConsumer spaceUsed) {
		this.events = events;
		this.spaceUsed = spaceUsed;
	}

	/**
	 * Sets how to wake up the thread that runs this loop when there are compacted
	 * revisions to remove. Called before the first entry.
	 */
	public void onCompacting(Runnable wakeUp) {
		this.store.onCompacting(wakeUp);
	}

	@Override
	public void committed(List<LogEntry> batch) {
		this.committed.add(batch);
	}

	@Override
	public int doWork() {
		List<LogEntry> batch = this.committed.poll();
		if (batch != null) {
			apply(batch);
		}
		if (this.pacer.prepareStep()) {
			compactSome();
			this.pacer.pause();
			return 1;
		}
		if (!this.awaitingRemoval.isEmpty() && this.pacer.isOverdue()) {
			this.store.takeCompactionCallbacks().forEach(Runnable::run);
		}
		return (batch != null) ? batch.size() : 0;
	}

	@Override
	public long idleNanos() {
		return this.pacer.nanosUntilStep();
	}

	/**
	 * Applies entries on the calling thread. Used for the replay at startup and for
	 * members of a cluster.
	 * @param batch at least one entry, in order
	 */
	public void apply(List<LogEntry> batch) {
		Object[] outcomes = new Object[batch.size()];
		int responded = 0;
		try {
			for (int i = 0; i < outcomes.length; i++) {
				LogEntry entry = batch.get(i);
				outcomes[i] = apply(entry);
				if (i == outcomes.length - 1 || this.store.stagedChanges() >= CHANGES_PER_WRITE
						|| this.store.batch().sizeBytes() >= BYTES_PER_WRITE) {
					int changes = this.store.stagedChanges();
					publish(entry.index(), entry.term());
					while (responded <= i) {
						int next = responded++;
						respond(batch.get(next), outcomes[next]);
						outcomes[next] = null;
					}
					keepUpWith(changes);
					reportStored();
				}
			}
		}
		catch (Throwable ex) {
			LogEntry.rejectAll(batch.subList(responded, outcomes.length));
			throw ex;
		}
	}

	/** Removes compacted revisions in proportion to the changes, without pauses. */
	private void keepUpWith(int changes) {
		this.pacer.applied(changes);
		while (this.pacer.takeDueStep()) {
			compactSome();
		}
	}

	/**
	 * Reports the bytes stored by replicated and replayed entries. If this member is
	 * short of memory, it first removes its compacted revisions.
	 */
	private void reportStored() {
		if (this.unreportedBytes > 0) {
			while (this.pacer.needsMemory()) {
				compactSome();
			}
			this.spaceUsed.accept(this.unreportedBytes);
			this.unreportedBytes = 0;
		}
	}

	/**
	 * Returns either the response builder or the failure. Returns null if the response is
	 * sent later.
	 */
	private @Nullable Object apply(LogEntry entry) {
		if (entry.index() <= this.store.view().appliedIndex()) {
			return null;
		}
		if (!EntryLevels.isKnown(entry.request())) {
			// Check this before the permissions. Otherwise an unknown entry could be
			// skipped as "permission denied".
			throw BackendApplier.unknownEntry(this.build);
		}
		this.epochs.applying(entry);
		if (this.commits != null) {
			this.commits.applying(entry.index());
		}
		long begin = Histogram.begin();
		try {
			ResponseBuilder reply = new ResponseBuilder(entry.completion(), delayedResponse(entry));
			long putsBefore = this.store.puts();
			long bytesBefore = stagedSpace();
			this.alarms.check(entry.request());
			EntryPermissions.check(entry.request(), this.auth.current(), this.lessor);
			Object response = this.applier.apply(entry.request(), entry.index(), reply);
			this.epochs.applied(entry.request());
			count(entry, true, begin);
			if (entry.completion() == null && (this.store.puts() > putsBefore || entry.request().hasLeaseGrant())) {
				this.unreportedBytes += stagedSpace() - bytesBefore;
			}
			return (reply.failure() != null) ? reply.failure() : response;
		}
		catch (EtcdException ex) {
			count(entry, ex.error() == EtcdError.COMPACTED, begin);
			return ex;
		}
	}

	private long stagedSpace() {
		WriteBatch batch = this.store.batch();
		return batch.sizeBytes() + batch.count() * ENTRY_BYTES;
	}

	private void count(LogEntry entry, boolean success, long begin) {
		RequestKind kind = RequestKind.of(entry.request());
		if (kind.isCounted()) {
			// An entry has no completion if it is being replayed, or if another member
			// received its request.
			boolean logged = entry.completion() != null && RequestKind.isClientRequest(entry.request());
			this.metrics.applied(kind.number(), success, begin, RequestKind.count(entry.request()), logged);
		}
	}

	public CompactionPacer pacer() {
		return this.pacer;
	}

	public ApplyMetrics metrics() {
		return this.metrics;
	}

	private @Nullable Consumer<Message.Builder> delayedResponse(LogEntry entry) {
		Completion completion = entry.completion();
		if (completion == null || !entry.request().hasCompaction()) {
			return null;
		}
		return (response) -> {
			this.awaitingRemoval.remove(completion);
			complete(completion, response, entry.term());
		};
	}

	private void publish(long index, long term) {
		this.auth.announce();
		if (this.commits != null) {
			this.commits.committing(index);
		}
		StoreView view = this.store.commit(index, term);
		this.epochs.publish();
		if (this.commits != null) {
			this.commits.committed(view);
		}
		this.lessor.publish();
		this.auth.publish();
		this.events.published(view, this.store.takeEvents());
		this.pacer.published();
	}

	private void respond(LogEntry entry, @Nullable Object outcome) {
		Completion completion = entry.completion();
		if (completion == null) {
			return;
		}
		if (outcome == null) {
			this.awaitingRemoval.add(completion);
			return;
		}
		if (outcome instanceof Throwable failure) {
			completion.failed(failure);
		}
		else {
			complete(completion, (Message.Builder) outcome, entry.term());
		}
	}

	/** A response that cannot be built must not fail the loop. */
	private void complete(Completion completion, Message.Builder response, long term) {
		Message complete;
		try {
			complete = this.headers.complete(response, term);
		}
		catch (Throwable ex) {
			completion.failed(ex);
			return;
		}
		completion.done(complete);
	}

	/** Removes all compacted revisions now, without pauses. */
	public void removeCompacted() {
		while (this.store.expediteCompaction()) {
			compactSome();
		}
	}

	private void compactSome() {
		StoreView view = this.store.view();
		this.pacer.removing();
		List<Runnable> finished = this.store.compactSome();
		publish(view.appliedIndex(), view.appliedTerm());
		for (int i = 0; i < finished.size(); i++) {
			finished.get(i).run();
		}
	}

	@Override
	public void onClose() {
		this.awaitingRemoval.forEach((completion) -> completion.failed(EtcdError.STOPPED.exception()));
		this.awaitingRemoval.clear();
		for (List<LogEntry> batch = this.committed.poll(); batch != null; batch = this.committed.poll()) {
			LogEntry.rejectAll(batch);
		}
	}

}
