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
 * Each blocks for a read and a write, and an embedded store is read locally. Thread-safe.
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
	 * Reads a revision at which a search of the history can stop. If the key has the
	 * value at any time during the call, it does not matter who wrote it, so the write
	 * counts as unique. The revision of a local read can be older than the call, so only
	 * the key's present value is then such a proof.
	 */
	private WriteEvidence evidenceOfPut(ByteString key) {
		boolean local = this.reader.isEmbedded();
		RangeRequest count = RangeRequest.newBuilder().setKey(key).setCountOnly(true).setSerializable(local).build();
		try {
			return new WriteEvidence(this.reader.range(count).getHeader().getRevision(), !local, true);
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
		return delete(key, this.reader.isEmbedded());
	}

	/** After a local read, only a successful deletion shows that the read was current. */
	private boolean delete(ByteString key, boolean local) {
		RangeResponse found = this.reader.range(RangeRequest.newBuilder().setKey(key).setSerializable(local).build());
		if (found.getKvsCount() == 0) {
			return local && delete(key, false);
		}
		KvEntry entry = KvEntry.of(found.getKvs(0));
		boolean live = !Expiry.isExpired(this.scheduler.timer(), entry);
		// If this comparison fails after a linearizable read, the key had no value at
		// some point during the call.
		Compare same = (live && !local) ? Requests.createdAt(key, entry.createRevision())
				: Requests.modifiedAt(key, entry.modRevision());
		WriteEvidence evidence = new WriteEvidence(found.getHeader().getRevision(), !live);
		Write write = Write.of(Requests.txnIf(same, Requests.deleteOp(key))).atMostOnce(evidence);
		return this.writer.execute(write).getSucceeded() ? live : (local && delete(key, false));
	}

}
