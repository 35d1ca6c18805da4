package dev.kvserver.conformance.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * The known state of the servers, from the responses of the reference. It is used to
 * choose relevant revisions and leases for further requests.
 */
public final class HistoryState {

	/** The number of hashes that etcd keeps. */
	private static final int HASHES_KEPT = 10;

	private final TreeSet<Long> leases = new TreeSet<>();

	private long revision = 1;

	private long compactRevision = -1;

	private final List<Compaction> compactions = new ArrayList<>();

	private final Set<Long> rewrites = new HashSet<>();

	/**
	 * Returns the current revision.
	 * @return 1 for an empty store
	 */
	public long revision() {
		return this.revision;
	}

	/**
	 * Returns the revision of the last compaction.
	 * @return -1 if there was none
	 */
	public long compactRevision() {
		return this.compactRevision;
	}

	/** Returns all compacted revisions, or the current one if there are none. */
	List<Long> compactions() {
		return this.compactions.isEmpty() ? List.of(this.revision)
				: this.compactions.stream().map(Compaction::revision).toList();
	}

	/**
	 * Whether the hash at a revision does not depend on time. etcd caches the hashes of
	 * the newest compactions when they are complete, but only if the previous compaction
	 * was complete before.
	 * @param someRevision the revision
	 * @return {@code false} if the test has not waited for that compaction or the
	 * previous one
	 */
	public boolean isHashCertain(long someRevision) {
		int later = 0;
		int laterKept = 0;
		for (int i = this.compactions.size() - 1; i >= 0; i--) {
			Compaction compaction = this.compactions.get(i);
			if (compaction.revision == someRevision) {
				return (compaction.kept && later < HASHES_KEPT) || laterKept >= HASHES_KEPT;
			}
			later++;
			laterKept += compaction.kept ? 1 : 0;
		}
		return true;
	}

	/**
	 * Whether a transaction may have deleted a key and put it again at a revision. If
	 * such a revision is compacted, etcd keeps the deletion instead of the put, and
	 * crashes when the key is read.
	 * @param someRevision the revision
	 * @return {@code true} if this revision must not be compacted
	 */
	boolean isRewrite(long someRevision) {
		return this.rewrites.contains(someRevision);
	}

	/** Handles a restart of the reference, which has lost its cached hashes. */
	public void restarted() {
		this.compactions.replaceAll((compaction) -> new Compaction(compaction.revision, false, false));
	}

	List<Long> leases() {
		return List.copyOf(this.leases);
	}

	/**
	 * Updates the state after a response.
	 * @param call the call
	 * @param outcome the outcome on the reference
	 */
	public void observe(Call call, Outcome outcome) {
		for (Message message : outcome.messages()) {
			FieldDescriptor header = message.getDescriptorForType().findFieldByName("header");
			if (header != null && message.getField(header) instanceof ResponseHeader value) {
				this.revision = Math.max(this.revision, value.getRevision());
			}
			if (message instanceof LeaseGrantResponse granted) {
				this.leases.add(granted.getID());
			}
			if (message instanceof TxnResponse txn && deletes(txn) && puts(txn)) {
				this.rewrites.add(txn.getHeader().getRevision());
			}
		}
		if (outcome.isOk()) {
			observeSuccess(call.request());
		}
	}

	private static boolean deletes(TxnResponse txn) {
		return txn.getResponsesList()
			.stream()
			.anyMatch((response) -> response.getResponseDeleteRange().getDeleted() > 0
					|| deletes(response.getResponseTxn()));
	}

	private static boolean puts(TxnResponse txn) {
		return txn.getResponsesList()
			.stream()
			.anyMatch((response) -> response.hasResponsePut() || puts(response.getResponseTxn()));
	}

	private void observeSuccess(Message request) {
		if (request instanceof CompactionRequest compaction) {
			boolean afterComplete = this.compactions.isEmpty()
					|| this.compactions.get(this.compactions.size() - 1).complete;
			this.compactRevision = compaction.getRevision();
			this.compactions.add(new Compaction(compaction.getRevision(), compaction.getPhysical(),
					compaction.getPhysical() && afterComplete));
		}
		if (request instanceof LeaseRevokeRequest revoke) {
			this.leases.remove(revoke.getID());
		}
	}

	/**
	 * A compaction.
	 *
	 * @param revision the compacted revision
	 * @param complete whether the test has waited for its end
	 * @param kept whether its hash is certainly cached
	 */
	private record Compaction(long revision, boolean complete, boolean kept) {
	}

}
