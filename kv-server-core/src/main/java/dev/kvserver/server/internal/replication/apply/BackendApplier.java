package dev.kvserver.server.internal.replication.apply;

import java.util.List;
import java.util.function.Consumer;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.AlarmResponse;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.EmptyResponse;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpoint;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpointRequest;
import dev.kvserver.proto.etcdserverpb.LeaseCheckpointResponse;
import dev.kvserver.proto.etcdserverpb.LeaseExpireRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.internal.store.lease.Lease;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.WriteTxn;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.storage.FormatLevel;

/**
 * Applies committed requests to the store, the leases and the other state. It uses
 * neither a clock nor random numbers, so that a replay of the log produces the same
 * state. Apply thread only.
 */
final class BackendApplier {

	private final MvccStore store;

	private final Lessor lessor;

	private final AlarmStore alarms;

	private final Membership membership;

	private final AuthRequests auth;

	private final EpochStore epochs;

	private final FormatLevel format;

	private final TxnApplier txns;

	private final Receipts receipts;

	BackendApplier(ReplicatedState state) {
		this.store = state.store();
		this.lessor = state.lessor();
		this.alarms = state.alarms();
		this.membership = state.membership();
		this.auth = new AuthRequests(state.store(), state.auth());
		this.epochs = state.epochs();
		this.format = state.format();
		this.receipts = state.receipts();
		this.txns = new TxnApplier(state.lessor());
	}

	/**
	 * Applies a request.
	 * @param request the request
	 * @param index the index of its entry
	 * @param reply reads data for the response
	 * @return the response with the revision in its header, or {@code null} if it is sent
	 * later, through {@link ResponseBuilder#compaction()}
	 * @throws EtcdException the error for the client; the state is unchanged
	 */
	Message.@Nullable Builder apply(InternalRaftRequest request, long index, ResponseBuilder reply) {
		if (request.hasPut()) {
			WriteTxn txn = this.store.begin();
			Message.Builder response = this.txns.put(txn, request.getPut(), reply);
			txn.end();
			return response;
		}
		if (request.hasTxn()) {
			WriteTxn txn = this.store.begin();
			checkCopies(txn, request);
			TxnResponse.Builder response = this.txns.apply(txn, request.getTxn(), reply);
			txn.end();
			long receiptId = request.getTxn().getReceiptId();
			if (receiptId != 0 && response.getSucceeded()) {
				this.receipts.add(receiptId, response.getHeader().getRevision());
			}
			return response;
		}
		if (request.hasDeleteRange()) {
			WriteTxn txn = this.store.begin();
			Message.Builder response = this.txns.deleteRange(txn, request.getDeleteRange(), reply);
			txn.end();
			return response;
		}
		if (request.hasLeaseGrant()) {
			return grant(request.getLeaseGrant());
		}
		if (request.hasLeaseRevoke()) {
			this.lessor.checkKeys(request.getLeaseRevoke().getID(), request.getHeader().getLeaseKeysHash());
			return revoke(request.getLeaseRevoke());
		}
		if (request.hasLeaseExpire()) {
			return expire(request.getLeaseExpire());
		}
		if (request.hasLeaseCheckpoint()) {
			return checkpoint(request.getLeaseCheckpoint());
		}
		if (request.hasLeaseRenew()) {
			// Only clears the lease's checkpoint. The deadline is not replicated state,
			// so the database log resets it separately.
			this.lessor.checkpoint(request.getLeaseRenew().getID(), 0, this.store.batch());
			return EmptyResponse.newBuilder();
		}
		if (request.hasAlarm()) {
			return AlarmResponse.newBuilder()
				.setHeader(header())
				.addAllAlarms(this.alarms.apply(request.getAlarm(), this.store.batch()));
		}
		return applyRare(request, index, reply);
	}

	private Message.@Nullable Builder applyRare(InternalRaftRequest request, long index, ResponseBuilder reply) {
		if (request.getNoOp() || this.format.apply(request, this.store.batch())
				|| this.membership.apply(request, this.store.batch())) {
			return EmptyResponse.newBuilder();
		}
		if (request.hasRecovery()) {
			this.epochs.recover(request.getRecovery());
			return EmptyResponse.newBuilder();
		}
		if (request.hasCompaction()) {
			return compact(request.getCompaction(), reply.compaction());
		}
		Message.Builder response = this.auth.apply(request, index);
		if (response != null) {
			if (!request.hasAuthenticate()) {
				this.epochs.countWrite();
			}
			return response;
		}
		throw unknownEntry(this.format.build());
	}

	static UnsupportedFormatException unknownEntry(Build build) {
		return new UnsupportedFormatException("The log has an entry for which " + build + " is too old.",
				"The data is intact. Upgrade this member.");
	}

	/**
	 * Checks the size of the copied values again, since they may have grown after the
	 * transaction was admitted. The limit is part of the entry, so that all members reach
	 * the same decision.
	 */
	private static void checkCopies(WriteTxn txn, InternalRaftRequest request) {
		long maxBytes = request.getHeader().getMaxCopiedBytes();
		if (maxBytes > 0) {
			Effect.of(request, txn, 0).cost().checkCopies(maxBytes);
		}
	}

	private LeaseGrantResponse.Builder grant(LeaseGrantRequest request) {
		Lease lease = this.lessor.grant(request.getID(), request.getTTL(), this.store.batch());
		this.epochs.countWrite();
		return LeaseGrantResponse.newBuilder().setHeader(header()).setID(lease.id()).setTTL(lease.ttlSeconds());
	}

	private LeaseRevokeResponse.Builder revoke(LeaseRevokeRequest request) {
		revoke(request.getID());
		this.epochs.countWrite();
		return LeaseRevokeResponse.newBuilder().setHeader(header());
	}

	/**
	 * Deletes the keys of a lease in one revision, and then the lease. This order ensures
	 * that a backup taken at the previous revision still contains the lease.
	 */
	private void revoke(long id) {
		if (!this.lessor.exists(id)) {
			throw EtcdError.LEASE_NOT_FOUND.exception();
		}
		List<byte[]> keys = this.lessor.attachedKeys(id);
		WriteTxn txn = this.store.begin();
		for (int i = 0; i < keys.size(); i++) {
			txn.noteDelete();
			KeyIndex key = txn.find(keys.get(i));
			if (key != null) {
				txn.delete(key);
			}
		}
		txn.end();
		this.lessor.revoke(id, this.store.batch());
	}

	/** Revokes expired leases, skipping any that have already been revoked. */
	private LeaseRevokeResponse.Builder expire(LeaseExpireRequest request) {
		for (int i = 0; i < request.getIDsCount(); i++) {
			if (this.lessor.exists(request.getIDs(i))) {
				revoke(request.getIDs(i));
				this.lessor.metrics().expired().increment();
			}
		}
		return LeaseRevokeResponse.newBuilder().setHeader(header());
	}

	private LeaseCheckpointResponse.Builder checkpoint(LeaseCheckpointRequest request) {
		for (int i = 0; i < request.getCheckpointsCount(); i++) {
			LeaseCheckpoint checkpoint = request.getCheckpoints(i);
			this.lessor.checkpoint(checkpoint.getID(), checkpoint.getRemainingTTL(), this.store.batch());
		}
		return LeaseCheckpointResponse.newBuilder().setHeader(header());
	}

	private CompactionResponse.@Nullable Builder compact(CompactionRequest request,
			@Nullable Consumer<Message.Builder> waiting) throws EtcdException {
		CompactionResponse.Builder response = CompactionResponse.newBuilder().setHeader(header());
		if (!request.getPhysical() || waiting == null) {
			this.store.compact(request.getRevision(), null);
			return response;
		}
		this.store.compact(request.getRevision(), () -> waiting.accept(response));
		return null;
	}

	private ResponseHeader.Builder header() {
		return ResponseHeader.newBuilder().setRevision(this.store.revision());
	}

}
