package dev.kvserver.client.internal.write;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;

import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * Searches the versions of a key for a write, from the newest to the oldest. Used if the
 * server has no receipt for the write, as with etcd.
 */
final class KeyHistory {

	/** The result if the history does not tell whether the write was applied. */
	static final long UNKNOWN = -1;

	/** Well below the default of {@code max-txn-ops}. */
	private static final int MAX_READS = 64;

	private final Sender sender;

	private final Failovers.Attempts attempts;

	private final RequestOp write;

	private final WriteEvidence evidence;

	KeyHistory(Sender sender, Failovers.Attempts attempts, RequestOp write, WriteEvidence evidence) {
		this.sender = sender;
		this.attempts = attempts;
		this.write = write;
		this.evidence = evidence;
	}

	/** Returns the key of a put or a deletion. */
	static ByteString keyOf(RequestOp write) {
		return write.hasRequestPut() ? write.getRequestPut().getKey() : write.getRequestDeleteRange().getKey();
	}

	/**
	 * Returns the revision of the write, 0 if it was not applied up to revision
	 * {@code newest}, or {@link #UNKNOWN}. Fails if the history was compacted.
	 */
	CompletableFuture<Long> search(long newest) {
		boolean wentBack = newest < this.evidence.since() && !this.evidence.equals(WriteEvidence.PRESENT);
		if (this.evidence.since() == 0 || wentBack) {
			return completedFuture(UNKNOWN);
		}
		return this.write.hasRequestPut() ? searchPut(newest, true)
				: read(newest).thenApply((kv) -> deletion(kv, newest));
	}

	private long deletion(@Nullable KeyValue present, long revision) {
		if (present != null) {
			return (present.getCreateRevision() <= this.evidence.since()) ? 0 : UNKNOWN;
		}
		return this.evidence.unique() ? revision : UNKNOWN;
	}

	private CompletableFuture<Long> searchPut(long revision, boolean newest) {
		return read(revision).thenCompose((version) -> {
			if (version == null) {
				return skipAbsence(revision - 1);
			}
			if (isResultOf(this.write.getRequestPut(), version)) {
				if (this.evidence.unique() || (newest && this.evidence.anyWriter())) {
					return completedFuture(version.getModRevision());
				}
				if (version.getModRevision() > this.evidence.since()) {
					return completedFuture(UNKNOWN);
				}
			}
			long before = version.getModRevision() - 1;
			return (before > this.evidence.since()) ? searchPut(before, false) : completedFuture(0L);
		});
	}

	/** Compares both the value and the lease, since a put may change only the lease. */
	private static boolean isResultOf(PutRequest put, KeyValue version) {
		return (put.getIgnoreValue() || version.getValue().equals(put.getValue()))
				&& (put.getIgnoreLease() || version.getLease() == put.getLease());
	}

	/** A read does not tell when a key was deleted, so this tries each revision. */
	private CompletableFuture<Long> skipAbsence(long newest) {
		if (newest <= this.evidence.since()) {
			return completedFuture(0L);
		}
		int count = (int) Math.min(MAX_READS, newest - this.evidence.since());
		TxnRequest.Builder reads = TxnRequest.newBuilder();
		for (int i = 0; i < count; i++) {
			reads.addSuccess(Requests.op(at(newest - i).setCountOnly(true).build()));
		}
		return send(reads.build()).thenCompose((response) -> {
			for (int i = 0; i < count; i++) {
				if (response.getResponses(i).getResponseRange().getCount() > 0) {
					return searchPut(newest - i, false);
				}
			}
			return skipAbsence(newest - count);
		});
	}

	private CompletableFuture<@Nullable KeyValue> read(long revision) {
		return send(TxnRequest.newBuilder().addSuccess(Requests.op(at(revision).build())).build())
			.thenApply((response) -> response.getResponses(0).getResponseRange())
			.thenApply((range) -> (range.getKvsCount() > 0) ? range.getKvs(0) : null);
	}

	private RangeRequest.Builder at(long revision) {
		return RangeRequest.newBuilder().setKey(keyOf(this.write)).setRevision(revision);
	}

	/**
	 * Continues on another thread, since a store can respond synchronously, and a long
	 * search would then overflow the stack.
	 */
	private CompletableFuture<TxnResponse> send(TxnRequest reads) {
		if (this.attempts.isOver()) {
			throw new KvTimeoutException("The history of the key was not read in time");
		}
		return this.attempts.repeat(() -> this.sender.txn(reads))
			.thenApplyAsync(Function.identity(), DaemonThreads.ASYNC);
	}

}
