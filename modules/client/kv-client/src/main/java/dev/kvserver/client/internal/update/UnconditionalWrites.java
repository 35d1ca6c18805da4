package dev.kvserver.client.internal.update;

import java.time.Instant;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import io.grpc.Status;

/**
 * Puts and deletions that survive a lost response. Simply sending one again could undo
 * what another client has written in between. Unlike updates, they never have a conflict.
 * Each blocks for a read and a write. Thread-safe.
 */
public final class UnconditionalWrites {

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	public UnconditionalWrites(StoreReader reader, StoreWriter writer, ClientScheduler scheduler) {
		this.reader = reader;
		this.writer = writer;
		this.scheduler = scheduler;
	}

	/** Sets a key, and returns the revision. */
	public long put(BufferedWrite put) {
		WriteEvidence evidence = evidenceOfPut(put.key());
		List<Instant> deadlines = BufferedWrite.deadlines(List.of(put), this.scheduler.timer().now());
		Write write = Write
			.expiring(deadlines, (leases) -> TxnRequest.newBuilder().addSuccess(put.toOp(leases)).build())
			.atMostOnce(evidence);
		return this.writer.execute(write).getHeader().getRevision();
	}

	/**
	 * Reads the current revision, at which a search of the history can stop. If the key
	 * has the value at any time during the call, it does not matter who wrote it, so the
	 * write counts as unique.
	 */
	private WriteEvidence evidenceOfPut(ByteString key) {
		try {
			RangeResponse count = this.reader.range(RangeRequest.newBuilder().setKey(key).setCountOnly(true).build());
			return new WriteEvidence(count.getHeader().getRevision(), true);
		}
		catch (KvException ex) {
			if (ex.code() != Status.Code.PERMISSION_DENIED) {
				throw ex;
			}
			// The user may still have the permission to write.
			return WriteEvidence.NONE;
		}
	}

	/** Deletes a key, and tells whether this call has removed an unexpired value. */
	public boolean delete(ByteString key) {
		RangeResponse found = this.reader.range(Requests.range(key));
		if (found.getKvsCount() == 0) {
			return false;
		}
		KvEntry entry = KvEntry.of(found.getKvs(0));
		boolean live = !Expiry.isExpired(this.scheduler.timer(), entry);
		// If this comparison fails, the key had no value at some point during the call.
		Compare same = live ? Requests.createdAt(key, entry.createRevision())
				: Requests.modifiedAt(key, entry.modRevision());
		WriteEvidence evidence = new WriteEvidence(found.getHeader().getRevision(), !live);
		return this.writer.execute(Write.of(Requests.txnIf(same, Requests.deleteOp(key))).atMostOnce(evidence))
			.getSucceeded() && live;
	}

}
