package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.client.internal.budget.Budgets;
import dev.kvserver.client.internal.budget.Eviction;
import dev.kvserver.client.internal.budget.OverBudgetException;
import dev.kvserver.client.internal.budget.WriteCost;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.context.ExpiringLeases;
import dev.kvserver.client.internal.context.FeatureRegistry;
import dev.kvserver.client.internal.context.WriteEvidence;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.function.Predicate.not;

/**
 * Reads and writes sessions for both repositories. Thread-safe; no method blocks.
 * <p>
 * A session is one key, so it is read, renamed and deleted atomically, with any number of
 * attributes. A write is conditional on the version that it is based on. If another
 * request was faster, the changes are merged into its version. If the session is gone,
 * they are dropped, so nothing revives it.
 */
final class SessionStore {

	private static final Logger logger = LoggerFactory.getLogger(SessionStore.class);

	private static final int PARALLEL_READS_MAX = 16;

	/** A larger session would not fit into a request twice, with the default limit. */
	private static final int ANNOUNCED_BYTES_MAX = 750 * 1024;

	/** An evictable session needs a lease, even if it has no timeout. */
	private static final Instant DISTANT_END = Instant.parse("2200-01-01T00:00:00Z");

	/**
	 * The previous write ends on the thread of another request, with its trace and user.
	 */
	private static final Executor QUEUED_WRITES = DaemonThreads.cachedPool("kv-session-write");

	private final ClientContext client;

	private final SessionKeys keys;

	private final SessionLeases leases;

	private final Budget budget;

	private final SessionSettings settings;

	private final TemporaryKeys temporaryKeys;

	/**
	 * Completes when the last write of a session has ended. The writes of an instance
	 * take turns, since all but one of them would otherwise conflict in each round. The
	 * result is the time at which that queue has moved last.
	 */
	private final Map<String, CompletableFuture<Long>> writes = new ConcurrentHashMap<>();

	/** These problems can occur in every request. */
	private final Throttle attributeWarnings = new Throttle(Duration.ofSeconds(10));

	private final Throttle spaceWarnings = new Throttle(Duration.ofSeconds(10));

	SessionStore(KvClient client, SessionSettings settings) {
		this.client = KvClient.contextOf(client);
		this.client.encryption().requireSecret();
		this.client.features().add(FeatureRegistry.Kind.SESSIONS, settings.prefix());
		this.keys = new SessionKeys(settings.prefix());
		this.leases = new SessionLeases(this.client, this.keys);
		this.budget = Budgets.of(this.client).get(BudgetKind.SESSIONS, settings.prefix());
		this.settings = settings;
		this.temporaryKeys = new TemporaryKeys(this.client);
	}

	ClientContext client() {
		return this.client;
	}

	SessionKeys keys() {
		return this.keys;
	}

	SessionLeases leases() {
		return this.leases;
	}

	Budget budget() {
		return this.budget;
	}

	SessionSettings settings() {
		return this.settings;
	}

	Instant now() {
		return this.client.timer().now();
	}

	/**
	 * Returns {@code null} if there is no entry, or it is not an authentic session. Fails
	 * for an unknown format. Each write is conditional on a version that was decoded, so
	 * such a session is never replaced or deleted.
	 */
	@Nullable StoredSession decode(@Nullable KvEntry entry) {
		// The key of a former id is empty.
		if (entry == null || entry.value().isEmpty()) {
			return null;
		}
		ByteString plaintext = this.client.encryption().decrypt(entry.key(), entry.value());
		SessionRecord content = (plaintext != null) ? SessionRecord.decode(entry.key(), plaintext) : null;
		return (content != null) ? new StoredSession(content.onLease(entry.lease()), content.accessed(),
				entry.createRevision(), entry.modRevision(), entry.lease(), entry.value().size()) : null;
	}

	/** Encrypts the whole session, so that merges compare the plaintext of attributes. */
	private ByteString encode(String key, SessionRecord content) {
		return this.client.encryption().encrypt(Keys.of(key), content.encode());
	}

	/** Returns {@code null} if the value cannot be decoded. */
	@Nullable Object decodeAttribute(String name, ByteString value) {
		try {
			return BlockingCall.outside(() -> this.settings.codec().decode(value));
		}
		catch (RuntimeException | LinkageError ex) {
			if (this.attributeWarnings.tryAcquire(name)) {
				logger.warn("The session attribute '{}' cannot be read and counts as absent: {}", name,
						ex.getMessage());
			}
			return null;
		}
	}

	/** The result is {@code null} if there is no such session, or it has expired. */
	CompletableFuture<@Nullable StoredSession> find(String id) {
		return read(this.keys.data(id));
	}

	/**
	 * The lease of an overdue session is revoked first. Otherwise, a write that is
	 * already on its way could prolong a session that was reported as expired.
	 */
	private CompletableFuture<@Nullable StoredSession> read(String key) {
		return this.client.getAsync(key).thenCompose((entry) -> {
			StoredSession stored = decode(entry);
			if (stored == null || !stored.content().hasEnded(now())) {
				return CompletableFuture.completedFuture(stored);
			}
			return this.client.repeat(() -> this.client.revokeAsync(stored.lease()))
				.thenCompose((revoked) -> this.client.getAsync(key))
				.thenApply(this::decode)
				.thenApply((left) -> (left != null && !left.content().hasEnded(now())) ? left : null);
		});
	}

	CompletableFuture<List<StoredSession>> findByIndex(String name, String value) {
		String hash = SessionKeys.indexHash(name, value);
		return this.client.getAllAsync(this.keys.indexPrefix(hash)).thenCompose((index) -> {
			Queue<StoredSession> found = new ConcurrentLinkedQueue<>();
			AtomicLong bytes = new AtomicLong();
			Consumer<StoredSession> add = (stored) -> {
				long size = stored.content().attributes().values().stream().mapToLong(ByteString::size).sum();
				HeapLimit.check(bytes.addAndGet(size), "The sessions of one index value",
						"Limit the number of sessions of a user");
				found.add(stored);
			};
			CompletableFuture<?> reads = CompletableFuture.completedFuture(null);
			for (int start = 0; start < index.size(); start += PARALLEL_READS_MAX) {
				List<KvEntry> part = index.subList(start, Math.min(index.size(), start + PARALLEL_READS_MAX));
				reads = reads.thenCompose((previous) -> readAll(hash, part, add));
			}
			return reads.thenApply((last) -> List.copyOf(found));
		});
	}

	private CompletableFuture<Void> readAll(String hash, List<KvEntry> index, Consumer<StoredSession> found) {
		return CompletableFuture.allOf(index.stream()
			.map((entry) -> read(this.keys.dataOfIndex(hash, entry.keyText())).thenAccept((stored) -> {
				// The key may be forged, or the principal may have changed since.
				if (stored != null && stored.content().indexes().contains(hash)) {
					found.accept(stored);
				}
			}))
			.toArray(CompletableFuture<?>[]::new));
	}

	/** Stores a new session. The result is its first version. */
	CompletableFuture<@Nullable StoredSession> create(SessionRecord session) {
		return create(indexed(session), deadlineNanos(this.client.timer().nanoTime()));
	}

	private CompletableFuture<@Nullable StoredSession> create(SessionRecord session, long deadlineNanos) {
		checkDeadline(deadlineNanos);
		return new Write(null, session).commit((absent) -> create(session, deadlineNanos));
	}

	/**
	 * Stores the changes of a request. The result is the new version, or {@code null} if
	 * the session does not exist any more.
	 * @param known the last version that the request knows
	 * @param before the session as the request has read or last saved it
	 * @param after the session as the request sees it now
	 */
	CompletableFuture<@Nullable StoredSession> update(StoredSession known, SessionRecord before, SessionRecord after) {
		return inTurn(before.id(),
				(deadlineNanos) -> apply(new Change(known.createRevision(), before, after, deadlineNanos), known));
	}

	private CompletableFuture<@Nullable StoredSession> apply(Change change, @Nullable StoredSession current) {
		if (current == null || current.createRevision() != change.createRevision()) {
			return CompletableFuture.completedFuture(null);
		}
		Retry retry = (newer) -> apply(change, newer);
		SessionRecord content = current.content();
		if (content.hasEnded(now())) {
			// Read the session again, since other requests may have extended it.
			return find(content.id()).thenCompose(retry::with);
		}
		checkDeadline(change.deadlineNanos());
		SessionRecord merged = content.merge(change.before(), change.after(), now());
		if (merged.isExpired(content, now())) {
			return remove(current, retry);
		}
		if (!merged.differsFrom(content)) {
			return CompletableFuture.completedFuture(current);
		}
		return new Write(current, merged.attributes().equals(content.attributes()) ? merged : indexed(merged))
			.commit(retry)
			.exceptionallyCompose((failure) -> unlessFull(failure, current, merged, change.deadlineNanos()));
	}

	/**
	 * A full store only accepts deletions. Requests that only read have to work then, and
	 * so do logouts that change the session instead of deleting it.
	 */
	private CompletableFuture<@Nullable StoredSession> unlessFull(Throwable failure, StoredSession current,
			SessionRecord refused, long deadlineNanos) {
		boolean full = OverBudgetException.isNoRoom(failure);
		if (full && refused.isLogoutOf(current.content())) {
			return delete(current, deadlineNanos);
		}
		if (full && refused.isAccessOf(current.content())) {
			if (this.spaceWarnings.tryAcquire()) {
				logger.warn("Sessions are not prolonged, since the store is full. {}",
						Futures.unwrap(failure).getMessage());
			}
			return CompletableFuture.completedFuture(current);
		}
		return CompletableFuture.failedFuture(failure);
	}

	CompletableFuture<?> delete(String id) {
		return inTurn(id, (deadlineNanos) -> find(id).thenCompose((current) -> delete(current, deadlineNanos)));
	}

	private CompletableFuture<@Nullable StoredSession> delete(@Nullable StoredSession current, long deadlineNanos) {
		if (current == null) {
			return CompletableFuture.completedFuture(null);
		}
		return remove(current, (newer) -> {
			checkDeadline(deadlineNanos);
			return delete(newer, deadlineNanos);
		});
	}

	/** Twice the request timeout, since a write may have to wait for an earlier one. */
	private long deadlineNanos(long beginNanos) {
		return beginNanos + 2 * this.client.requestTimeout().toNanos();
	}

	private void checkDeadline(long deadlineNanos) {
		if (this.client.timer().nanoTime() - deadlineNanos > 0) {
			throw new KvException(Status.Code.ABORTED,
					"The session was not written, since other writes of it took too long", null);
		}
	}

	/** The write gets its deadline, which each success before it has postponed. */
	private <T> CompletableFuture<T> inTurn(String id, LongFunction<CompletableFuture<T>> write) {
		long arrivalNanos = this.client.timer().nanoTime();
		CompletableFuture<Long> ended = new CompletableFuture<>();
		CompletableFuture<Long> previous = this.writes.put(id, ended);
		CompletableFuture<Long> moved = (previous != null)
				? previous.thenApply((nanos) -> (nanos - arrivalNanos > 0) ? nanos : arrivalNanos)
				: CompletableFuture.completedFuture(arrivalNanos);
		Function<Long, CompletableFuture<T>> start = (nanos) -> write.apply(deadlineNanos(nanos));
		CompletableFuture<T> written = (previous != null) ? moved.thenComposeAsync(start, QUEUED_WRITES)
				: moved.thenCompose(start);
		return written.whenComplete((result, failure) -> {
			this.writes.remove(id, ended);
			ended.complete((failure == null) ? this.client.timer().nanoTime() : moved.join());
		});
	}

	private SessionRecord indexed(SessionRecord session) {
		Set<String> hashes = new HashSet<>();
		KvSession view = new KvSession(this, session);
		Map<String, String> indexes = BlockingCall.outside(() -> this.settings.indexes().resolveIndexesFor(view));
		indexes.forEach((name, value) -> hashes.add(SessionKeys.indexHash(name, value)));
		if (view.hasMissedAttribute()) {
			// Keep the indexes, since other instances may still decode the login.
			hashes.addAll(session.indexes());
		}
		boolean login = session.hasLoginAttribute() || indexes.keySet().stream().anyMatch(PrincipalIndex::hasName)
				|| (view.hasMissedAttribute() && session.standing() == SessionStanding.LOGGED_IN);
		return session.withIndexes(hashes, login);
	}

	private CompletableFuture<@Nullable StoredSession> remove(StoredSession current, Retry retry) {
		String key = this.keys.data(current.content().id());
		TxnRequest.Builder txn = TxnRequest.newBuilder()
			.addCompare(Requests.modifiedAt(Keys.of(key), current.modRevision()))
			.addSuccess(Requests.deleteOp(Keys.of(key)))
			.addFailure(Requests.getOp(Keys.of(key)));
		if (this.settings.createdEvents()) {
			txn.addSuccess(Requests.deleteOp(Keys.of(this.keys.announcement(current.content().id()))));
		}
		this.keys.indexes(current.content()).forEach((index) -> txn.addSuccess(Requests.deleteOp(Keys.of(index))));
		// If a lost attempt has deleted the session, the next one finds nothing to do.
		return this.client.repeat(() -> this.client.txnAsync(txn.build()))
			.thenCompose((response) -> response.getSucceeded() ? CompletableFuture.completedFuture(null)
					: retry.with(decode(entry(response, 0))));
	}

	/** Continues after a transaction has certainly not been applied. */
	@FunctionalInterface
	private interface Retry {

		CompletableFuture<@Nullable StoredSession> with(@Nullable StoredSession current);

	}

	private record Change(long createRevision, SessionRecord before, SessionRecord after, long deadlineNanos) {
	}

	/**
	 * One attempt to store a version. {@link SessionEvents} only sees deletions. So a new
	 * session that has to be announced is also written to a key that is deleted right
	 * afterwards. And the key of a former id is emptied before it is deleted, which would
	 * otherwise be a logout. {@link SessionCounts} sees no values, and needs a second
	 * key.
	 */
	private final class Write {

		private final SessionKeys keys = SessionStore.this.keys;

		private final @Nullable StoredSession current;

		private final SessionRecord next;

		private final String key;

		private final String currentKey;

		/** {@code null} if the key keeps its value, and only moves to a later lease. */
		private final @Nullable ByteString value;

		private final Instant writtenAccess;

		private final int bytes;

		/** The lease in the request that was sent last, 0 for none. */
		private volatile long leaseId;

		/** The same lease, if that request also creates its key. */
		private volatile ExpiringLeases.@Nullable Shared registering;

		Write(@Nullable StoredSession current, SessionRecord next) {
			this.current = current;
			this.next = next;
			this.key = this.keys.data(next.id());
			this.currentKey = (current != null && !current.content().id().equals(next.id()))
					? this.keys.data(current.content().id()) : this.key;
			if (current != null && current.hasValueFor(next)) {
				this.value = null;
				this.writtenAccess = current.writtenAccess();
				this.bytes = current.bytes();
			}
			else {
				this.value = encode(this.key, next);
				this.writtenAccess = next.accessed();
				this.bytes = this.value.size();
			}
		}

		CompletableFuture<@Nullable StoredSession> commit(Retry retry) {
			return send().thenCompose((response) -> response.getSucceeded()
					? written(response.getHeader().getRevision()) : refused(response, retry));
		}

		private CompletableFuture<TxnResponse> send() {
			ClientContext client = SessionStore.this.client;
			Budget budget = SessionStore.this.budget;
			WriteCost cost = cost();
			long end = this.next.endSeconds();
			StoredSession before = this.current;
			if (before != null && fitsLeaseOf(before)) {
				return budget.write(cost, () -> send(request(before.lease()).build()));
			}
			if (this.next.standing() != SessionStanding.LOGGED_IN) {
				Instant evictedAt = (end != SessionRecord.NEVER) ? Instant.ofEpochSecond(end) : DISTANT_END;
				return budget.write(cost, new Eviction(this.next.standing().rank(cost), evictedAt),
						this::requestWithNewLease, this::send);
			}
			return budget.write(cost, () -> (end == SessionRecord.NEVER) ? send(request(0).build()) : client.expiring()
				.writeAsync(Instant.ofEpochSecond(end), 0, (lease) -> send(requestWithNewLease(lease).build())));
		}

		private CompletableFuture<TxnResponse> send(TxnRequest request) {
			ClientContext client = SessionStore.this.client;
			if (this.value == null) {
				// If a lost attempt has moved the key, the next one finds nothing to do.
				return client.repeat(() -> client.txnAsync(request));
			}
			// Each encryption differs, and nobody else knows a new id yet.
			return client.txnOnceAsync(request, (this.current == null || createsKey()) ? WriteEvidence.PRESENT
					: new WriteEvidence(this.current.modRevision(), true));
		}

		private WriteCost cost() {
			StoredSession before = this.current;
			if (before == null) {
				return new WriteCost(1 + this.next.indexes().size(), this.bytes, 0);
			}
			return new WriteCost(Math.max(0, this.next.indexes().size() - before.content().indexes().size()),
					this.bytes, before.bytes());
		}

		/**
		 * An evictable lease must stay a small part of the budget, so growth counts, too.
		 */
		private boolean fitsLeaseOf(StoredSession before) {
			SessionStanding standing = this.next.standing();
			return before.content().endSeconds() == this.next.endSeconds() && before.content().standing() == standing
					&& (standing == SessionStanding.LOGGED_IN
							|| Integer.highestOneBit(before.bytes()) == Integer.highestOneBit(this.bytes));
		}

		/** Without the key of the lease, a move fits into one sector of the log. */
		private TxnRequest.Builder requestWithNewLease(ExpiringLeases.Shared lease) {
			SessionLeases leases = SessionStore.this.leases;
			boolean registers = this.value != null || !leases.isRegistered(lease);
			this.registering = registers ? lease : null;
			return registers ? request(lease.id()).addSuccess(leases.register(lease.id())) : request(lease.id());
		}

		private TxnRequest.Builder request(long lease) {
			this.leaseId = lease;
			TxnRequest.Builder txn = TxnRequest.newBuilder();
			addConditions(txn);
			addWrites(txn);
			return txn;
		}

		private boolean createsKey() {
			return this.current == null || !this.key.equals(this.currentKey);
		}

		private void addConditions(TxnRequest.Builder txn) {
			txn.addFailure(Requests.getOp(Keys.of(this.currentKey)));
			if (this.current != null) {
				txn.addCompare(Requests.modifiedAt(Keys.of(this.currentKey), this.current.modRevision()));
			}
			if (createsKey()) {
				txn.addCompare(Requests.modifiedAt(Keys.of(this.key), 0)).addFailure(Requests.getOp(Keys.of(this.key)));
			}
		}

		private void addWrites(TxnRequest.Builder txn) {
			txn.addSuccessBuilder()
				.getRequestPutBuilder()
				.setKey(Keys.of(this.key))
				.setValue((this.value != null) ? this.value : ByteString.EMPTY)
				.setIgnoreValue(this.value == null)
				.setLease(this.leaseId);
			if (hasTemporaryKey()) {
				SessionRecord announced = (this.bytes <= ANNOUNCED_BYTES_MAX) ? this.next
						: this.next.withoutAttributes();
				txn.addSuccess(Requests.putOp(Keys.of(temporaryKey()),
						(this.current == null) ? encode(temporaryKey(), announced) : ByteString.EMPTY, this.leaseId));
			}
			if (this.current != null && createsKey()) {
				txn.addSuccess(Requests.putOp(Keys.of(this.keys.former(this.current.content().id())), ByteString.EMPTY,
						this.leaseId));
			}
			List<String> before = (this.current != null) ? this.keys.indexes(this.current.content()) : List.of();
			List<String> after = this.keys.indexes(this.next);
			boolean moves = this.current == null || this.current.lease() != this.leaseId;
			before.stream()
				.filter(not(after::contains))
				.forEach((index) -> txn.addSuccess(Requests.deleteOp(Keys.of(index))));
			after.stream()
				.filter((index) -> moves || !before.contains(index))
				.forEach((index) -> txn.addSuccess(Requests.putOp(Keys.of(index), ByteString.EMPTY, this.leaseId)));
		}

		private boolean hasTemporaryKey() {
			return (this.current == null) ? SessionStore.this.settings.createdEvents() : createsKey();
		}

		private String temporaryKey() {
			return (this.current == null) ? this.keys.announcement(this.next.id()) : this.currentKey;
		}

		private String[] temporaryKeys() {
			return (this.current == null) ? new String[] { temporaryKey() }
					: new String[] { temporaryKey(), this.keys.former(this.current.content().id()) };
		}

		private CompletableFuture<@Nullable StoredSession> written(long revision) {
			ExpiringLeases.Shared registered = this.registering;
			if (registered != null) {
				SessionStore.this.leases.setRegistered(registered);
			}
			long created = (this.current == null || createsKey()) ? revision : this.current.createRevision();
			StoredSession stored = new StoredSession(this.next, this.writtenAccess, created, revision, this.leaseId,
					this.bytes);
			return hasTemporaryKey()
					? SessionStore.this.temporaryKeys.delete(temporaryKeys()).thenApply((ended) -> stored)
					: CompletableFuture.completedFuture(stored);
		}

		private CompletableFuture<@Nullable StoredSession> refused(TxnResponse response, Retry retry) {
			if (createsKey() && entry(response, 1) != null) {
				throw new IllegalStateException("The SessionIdGenerator has returned the id of another session");
			}
			return retry.with(decode(entry(response, 0)));
		}

	}

	/** Returns the result of the read at a position, or {@code null}. */
	private static @Nullable KvEntry entry(TxnResponse response, int position) {
		RangeResponse range = response.getResponses(position).getResponseRange();
		return (range.getKvsCount() > 0) ? KvEntry.of(range.getKvs(0)) : null;
	}

}
