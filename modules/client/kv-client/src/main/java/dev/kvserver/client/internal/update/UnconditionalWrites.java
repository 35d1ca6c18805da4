package dev.kvserver.client.internal.update;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.context.WriteEvidence;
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

	private UnconditionalWrites() {
	}

	/** Sets a key, and returns the revision. */
	public static long put(ClientContext client, BufferedWrite put) {
		WriteEvidence evidence = evidenceOfPut(client, put.key());
		return client.expiring()
			.write((leases) -> client.txnOnce(TxnRequest.newBuilder().addSuccess(put.toOp(leases)).build(), evidence))
			.getHeader()
			.getRevision();
	}

	/**
	 * If the key has the value at any time during the call, it does not matter who has
	 * written it. The read tells where that time begins in the history.
	 */
	private static WriteEvidence evidenceOfPut(ClientContext client, ByteString key) {
		try {
			RangeResponse count = client.range(RangeRequest.newBuilder().setKey(key).setCountOnly(true).build());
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
	public static boolean delete(ClientContext client, ByteString key) {
		RangeResponse found = client.range(Requests.range(key));
		if (found.getKvsCount() == 0) {
			return false;
		}
		KvEntry entry = KvEntry.of(found.getKvs(0));
		boolean live = !client.expiring().isExpired(entry);
		// If this does not hold, there was no value at some time during the call.
		Compare same = live ? Requests.createdAt(key, entry.createRevision())
				: Requests.modifiedAt(key, entry.modRevision());
		WriteEvidence evidence = new WriteEvidence(found.getHeader().getRevision(), !live);
		return client.txnOnce(Requests.txnIf(same, Requests.deleteOp(key)), evidence).getSucceeded() && live;
	}

}
