package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.budget.WriteCost;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * One attempt to store a version of a session. It always writes the access key, and the
 * data key only if its value or lease must change.
 * <p>
 * All keys of a session share a lease, which deletes them if no instance does. It lasts
 * about one timeout longer than the session, so that an active session needs a new lease
 * only about once per timeout.
 * <p>
 * {@link SessionEvents} only sees deletions. So a new session that has to be announced is
 * also written to a key that is deleted right afterwards. Similarly, the data key of a
 * former id is emptied before it is deleted, since the deletion would otherwise look like
 * a logout. {@link SessionCounts} sees no values, so it needs an additional
 * {@code former/} key to recognize a changed id.
 */
final class SessionWrite {

	/** A larger session would not fit into a request twice, with the default limit. */
	private static final int MAX_ANNOUNCED_BYTES = 750 * 1024;

	private static final Duration MAX_LEASE_MARGIN = Duration.ofDays(365);

	/**
	 * Lease deadlines are rounded to this fraction of the margin, so that sessions share
	 * leases.
	 */
	private static final int STEPS_PER_MARGIN = 16;

	private final SessionStore store;

	private final SessionKeys keys;

	private final @Nullable StoredSession current;

	private final SessionRecord next;

	private final String accessKey;

	private final String dataKey;

	private final boolean announces;

	/** {@code null} if the data key stays as it is. */
	private final @Nullable ByteString data;

	private final SessionAccess access;

	private final ByteString accessValue;

	/** The lease in the request that was sent last, 0 for none. */
	private volatile long lease;

	SessionWrite(SessionStore store, @Nullable StoredSession current, SessionRecord next) {
		this.store = store;
		this.keys = store.keys();
		this.current = current;
		this.next = next;
		String idHash = SessionKeys.hash(next.id());
		this.accessKey = this.keys.accessPrefix() + idHash;
		this.dataKey = this.keys.dataPrefix() + idHash;
		this.announces = current == null && store.announces();
		if (current != null && next.isAccessOf(current.content()) && keepsLease(current, next)
				&& current.data().currentSecret()) {
			this.data = null;
			this.access = next.access(current.data().bytes(), current.data().digest());
		}
		else {
			this.data = encrypt(this.dataKey, next.encode());
			this.access = next.access(this.data.size(), SessionAccess.digest(this.data));
		}
		this.accessValue = encrypt(this.accessKey, this.access.encode());
	}

	private static boolean keepsLease(StoredSession current, SessionRecord next) {
		Instant leaseEnd = DeadlineLeases.deadline(current.data().lease());
		return next.timeout().equals(current.content().timeout())
				&& ((leaseEnd != null) ? !leaseEnd.isBefore(next.end()) : next.end().equals(Instant.MAX));
	}

	private ByteString encrypt(String key, ByteString plaintext) {
		return this.store.encryption().encrypt(Keys.of(key), plaintext);
	}

	CompletableFuture<@Nullable StoredSession> commit(long budgetDeadlineNanos, SessionStore.Retry retry) {
		return this.store.writer()
			.submit(toWrite().within(this.store.budget(), cost(), budgetDeadlineNanos))
			.thenCompose((response) -> response.getSucceeded() ? written(response.getHeader().getRevision())
					: refused(response, retry));
	}

	private WriteCost cost() {
		int small = this.accessValue.size();
		int indexes = this.next.indexes().size();
		if (this.data == null) {
			return new WriteCost(0, small, small);
		}
		if (this.current == null) {
			return new WriteCost(2L + indexes, (long) small + this.data.size(), 0);
		}
		return new WriteCost(Math.max(0, indexes - this.current.content().indexes().size()),
				(long) small + this.data.size(), (long) small + this.current.data().bytes());
	}

	private Write toWrite() {
		if (this.data == null) {
			// Safe to retry: if an attempt with a lost response has stored the access,
			// the retry is a no-op.
			return transaction().idempotent();
		}
		// If the response is lost, the store shows whether this write was applied: each
		// ciphertext is unique, and no other request knows a new id yet.
		return transaction().atMostOnce((this.current != null && !hasNewId())
				? new WriteEvidence(this.current.accessRevision(), true) : WriteEvidence.PRESENT);
	}

	private Write.Transaction transaction() {
		if (this.current != null && keepsLease(this.current, this.next)) {
			return Write.of(request(this.current.data().lease()));
		}
		if (this.next.end().equals(Instant.MAX)) {
			return Write.of(request(0));
		}
		long margin = Math.max(1, Math.min(this.next.timeout().toSeconds(), MAX_LEASE_MARGIN.toSeconds()));
		long step = Math.max(1, Long.highestOneBit(margin / STEPS_PER_MARGIN));
		Instant leaseEnd = Instant.ofEpochSecond((this.next.end().getEpochSecond() + margin) / step * step);
		return Write.expiring(leaseEnd, this::request);
	}

	private TxnRequest request(long leaseId) {
		this.lease = leaseId;
		TxnRequest.Builder txn = (this.current != null) ? this.store.ifUnchanged(this.current)
				: TxnRequest.newBuilder();
		txn.addSuccess(put(this.accessKey, this.accessValue));
		if (this.data == null) {
			// Drop the reads of the failure branch. Without them, the request usually
			// fits into one sector of the log.
			return txn.clearFailure().build();
		}
		txn.addSuccess(put(this.dataKey, this.data));
		addIndexes(txn);
		if (hasNewId()) {
			addNewId(txn);
		}
		return txn.build();
	}

	private RequestOp put(String key, ByteString value) {
		return Requests.putOp(Keys.of(key), value, this.lease);
	}

	private boolean hasNewId() {
		return this.current == null || !this.current.content().id().equals(this.next.id());
	}

	private void addIndexes(TxnRequest.Builder txn) {
		List<String> before = (this.current != null) ? this.keys.indexes(this.current.content()) : List.of();
		List<String> after = this.keys.indexes(this.next);
		boolean moves = this.current == null || this.current.data().lease() != this.lease;
		before.stream()
			.filter((index) -> !after.contains(index))
			.forEach((index) -> txn.addSuccess(Requests.deleteOp(Keys.of(index))));
		after.stream()
			.filter((index) -> moves || !before.contains(index))
			.forEach((index) -> txn.addSuccess(put(index, ByteString.EMPTY)));
	}

	private void addNewId(TxnRequest.Builder txn) {
		ByteString key = Keys.of(this.dataKey);
		txn.addCompare(Requests.modifiedAt(key, 0)).addFailure(Requests.getOp(key));
		if (this.current != null) {
			txn.addSuccess(Requests.deleteOp(Keys.of(this.keys.access(this.current.content().id()))));
		}
		SessionRecord announced = (this.access.dataBytes() <= MAX_ANNOUNCED_BYTES) ? this.next
				: this.next.withoutAttributes();
		for (String temporary : temporaryKeys()) {
			txn.addSuccess(
					put(temporary, (this.current == null) ? encrypt(temporary, announced.encode()) : ByteString.EMPTY));
		}
	}

	private List<String> temporaryKeys() {
		if (this.current == null) {
			return this.announces ? List.of(this.keys.announcement(this.next.id())) : List.of();
		}
		String former = this.current.content().id();
		return hasNewId() ? List.of(this.keys.data(former), this.keys.former(former)) : List.of();
	}

	private CompletableFuture<@Nullable StoredSession> written(long revision) {
		long created = (this.current == null || hasNewId()) ? revision : this.current.data().createRevision();
		StoredSession.Data state = (this.current != null && this.data == null) ? this.current.data()
				: new StoredSession.Data(created, revision, this.lease, this.access.dataBytes(),
						this.access.dataDigest(), true);
		StoredSession stored = new StoredSession(this.next, revision, state);
		List<String> temporary = temporaryKeys();
		boolean canWait = !this.announces && this.lease != 0;
		return temporary.isEmpty() ? CompletableFuture.completedFuture(stored)
				: this.store.temporaryKeys().delete(temporary, revision, canWait).thenApply((ended) -> stored);
	}

	private CompletableFuture<@Nullable StoredSession> refused(TxnResponse response, SessionStore.Retry retry) {
		if (this.data == null) {
			return this.store.find(this.next.id()).thenCompose(retry::with);
		}
		if (hasNewId()
				&& response.getResponses(response.getResponsesCount() - 1).getResponseRange().getKvsCount() > 0) {
			throw new IllegalStateException("The SessionIdGenerator has returned the id of another session");
		}
		return retry.with((this.current != null) ? this.store.decode(response) : null);
	}

}
