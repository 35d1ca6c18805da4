package dev.kvserver.jdbc.internal.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.jdbc.internal.sql.LogPosition;
import dev.kvserver.jdbc.internal.sql.SharedLog;
import dev.kvserver.jdbc.internal.sql.SnapshotTable;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.Instance;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RecoveryRequest;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.replication.consensus.PendingProposals;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.lease.Lease;
import dev.kvserver.server.internal.store.lease.LeaseCheckpoints;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.proto.UnknownFields;
import org.jspecify.annotations.Nullable;

/**
 * Applies rows of the log to the state of this instance, and completes this instance's
 * proposals among them. Used by the log thread; the lock lets another thread take a
 * snapshot between two pages.
 */
final class LogFollower {

	private final ConsensusParts parts;

	private final LogState log;

	private final PendingProposals pending;

	private final LeaseQuestions questions;

	private final StoreQuota quota;

	private final List<LogEntry> entries = new ArrayList<>();

	private final List<Long> renewals = new ArrayList<>();

	private volatile LogPosition position;

	/** The list of instances at the last update of the members and the quota. */
	private @Nullable Map<Long, Instance> listed;

	/** Whether other instances have written since the last row of this one. */
	private boolean unconfirmed;

	/** False if applying a page has failed partway. */
	private boolean consistent = true;

	LogFollower(ConsensusParts parts, LogState log, SnapshotTable.Snapshot loaded, PendingProposals pending,
			LeaseQuestions questions) {
		this.parts = parts;
		this.log = log;
		this.position = loaded.position();
		this.pending = pending;
		this.questions = questions;
		this.quota = new StoreQuota(parts, log, loaded.position().seq());
	}

	StoreQuota quota() {
		return this.quota;
	}

	LogState log() {
		return this.log;
	}

	/** Returns the last row that was applied. Any thread. */
	LogPosition position() {
		return this.position;
	}

	/** Whether writes were applied after this instance's last committed row. */
	boolean hasUnconfirmedWrites() {
		return this.unconfirmed;
	}

	/**
	 * Applies the rows, and returns whether they contained more than heartbeats and
	 * renewals.
	 */
	synchronized boolean apply(List<SharedLog.Row> rows) {
		boolean changed = false;
		this.consistent = false;
		for (SharedLog.Row row : rows) {
			if (!UnknownFields.hasNone(row.batch())) {
				throw new UnsupportedFormatException(
						"The log has a row for which " + this.parts.state().format().build() + " is too old.",
						"The data is intact. Upgrade this instance.");
			}
			Batch counting = this.log.accept(row.position().seq(), row.batch());
			changed |= updateMembers(row.position().seq());
			boolean written = take(counting);
			changed |= written;
			this.unconfirmed |= written;
			this.position = row.position();
			if (counting.getWriter() == this.parts.data().memberId()) {
				// Apply now, since the responses must not reflect later rows, which may
				// not be durable.
				flush();
				this.unconfirmed = false;
			}
		}
		flush();
		this.consistent = true;
		this.quota.applied(this.position.seq());
		return changed;
	}

	private boolean take(Batch row) {
		if (row.getClaim() != 0) {
			add(InternalRaftRequest.newBuilder().setNoOp(true).setEpochId(row.getNonce()).build(), false);
		}
		if (row.getMinRevision() != 0) {
			raiseRevision(row);
		}
		boolean own = row.getWriter() == this.parts.data().memberId();
		boolean changed = row.getDecisionsCount() + row.getQuestionsCount() > 0;
		for (InternalRaftRequest request : row.getRequestsList()) {
			add(request, own);
			if (request.hasLeaseRenew()) {
				this.renewals.add(request.getLeaseRenew().getID());
			}
			else if (!request.getNoOp()) {
				changed = true;
			}
		}
		row.getDecisionsList().forEach((decision) -> add(decision, own));
		this.questions.take(row);
		return changed;
	}

	private void raiseRevision(Batch row) {
		flush();
		EpochHistory history = this.parts.state().epochs().published().history();
		if (history.revision() < row.getMinRevision()) {
			// Negated, since a claim in the same row may have used the nonce as the id of
			// a new store.
			RecoveryRequest.Builder recovery = RecoveryRequest.newBuilder()
				.setPreviousId(history.id())
				.setId(-row.getNonce())
				.setRevision(row.getMinRevision());
			add(InternalRaftRequest.newBuilder().setRecovery(recovery).build(), false);
			this.log.depose();
			replaceLostRenewals();
		}
	}

	/**
	 * Restarts all leases, since their renewals may be lost. Short leases get their full
	 * time to live, and the others get the remaining time of their last checkpoint.
	 */
	private void replaceLostRenewals() {
		this.parts.state()
			.lessor()
			.leases()
			.stream()
			.filter((lease) -> lease.ttlSeconds() <= LeaseCheckpoints.INTERVAL_SECONDS)
			.mapToLong(Lease::id)
			.sorted()
			.forEach((lease) -> add(LeaseEntries.renewal(lease), false));
		flush();
		restartLeases(0);
	}

	/**
	 * Restarts the timers of all leases, after a delay in which their holders can
	 * reconnect.
	 */
	void restartLeases(long delayNanos) {
		this.parts.state()
			.lessor()
			.restartAll(this.parts.options().clock().nanoTime() + DatabaseContact.STALL_NANOS + delayNanos);
	}

	/** Adds time to all leases, up to what a renewal after the delay would give them. */
	void prolongLeases(long nanos, long delayNanos) {
		this.parts.state().lessor().prolongAll(nanos, this.parts.options().clock().nanoTime() + delayNanos);
	}

	private void add(InternalRaftRequest request, boolean own) {
		long index = this.parts.appliedIndex() + 1 + this.entries.size();
		LogEntry proposed = own ? this.pending.take(request.getHeader().getID(), index, this.log.term()) : null;
		this.entries
			.add(new LogEntry(index, this.log.term(), request, (proposed != null) ? proposed.completion() : null));
	}

	private void flush() {
		if (!this.entries.isEmpty()) {
			List<LogEntry> batch = List.copyOf(this.entries);
			this.entries.clear();
			this.parts.apply().apply(batch);
		}
		long nowNanos = this.parts.options().clock().nanoTime();
		this.renewals.forEach((lease) -> this.parts.state().lessor().restart(lease, nowNanos));
		this.renewals.clear();
	}

	/** Shows the instances as members, and follows the quota. */
	private boolean updateMembers(long row) {
		Map<Long, Instance> instances = this.log.instances();
		if (instances == this.listed && this.quota.isCurrent()) {
			return false;
		}
		this.listed = instances;
		this.parts.state().membership().replace(instances.values().stream().map(Instance::getMember).toList());
		flush();
		this.quota.update(row);
		return true;
	}

	/**
	 * Returns the given row of this instance. Throws if the row is a request to join, and
	 * the quota check fails.
	 */
	synchronized Batch admit(Batch row) {
		return this.quota.admit(row);
	}

	/** Removes some compacted revisions, and returns 0 if there were none. */
	synchronized int compact() {
		return this.parts.apply().doWork();
	}

	/** Returns the time until more compacted revisions are to be removed. */
	long idleNanos() {
		return this.parts.apply().idleNanos();
	}

	/**
	 * Pins the state after the last applied row. Any thread; waits until the current page
	 * is applied.
	 */
	synchronized PinnedLog pin() {
		if (!this.consistent) {
			throw new StorageException("This instance has failed to apply the log", null);
		}
		FormatLevel format = this.parts.state().format();
		return new PinnedLog(this.parts.data().storage().pin(), this.position,
				this.quota.beginSnapshot()
					.setFormatLevel(format.active())
					.setWriter(format.build().version())
					.setCheckpoint(this.log.checkpoint())
					.build());
	}

	/** What a snapshot consists of. The content has to be closed. */
	record PinnedLog(Storage.Pinned content, LogPosition position, SnapshotHeader header) {
	}

}
