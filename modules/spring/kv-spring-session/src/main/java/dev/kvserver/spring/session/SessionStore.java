package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.client.internal.budget.OverBudgetException;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.PagedRead;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.update.Conflicts;
import dev.kvserver.client.internal.update.KeyQueues;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.spring.session.SessionRecord.Assigned;

/**
 * Reads and writes sessions for both repositories. Thread-safe; no method blocks.
 * <p>
 * A session has a data key and a small access key, which are read and written in
 * transactions. A write is conditional on the version that it is based on. If another
 * request has written first, the changes are merged into the newer version. If the
 * session no longer exists, the changes are dropped, so a late write cannot revive it.
 */
final class SessionStore {

	private static final Logger logger = LoggerFactory.getLogger(SessionStore.class);

	private static final int MAX_PARALLEL_READS = 16;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final StoreWatcher watcher;

	private final KeyQueues keyQueues;

	private final ClientScheduler scheduler;

	private final ValueEncryption encryption;

	private final SessionKeys keys;

	private final SessionCleanup cleanup;

	private final Budget budget;

	private final SessionSettings settings;

	private final TemporaryKeys temporaryKeys;

	/** Warnings are throttled, since their causes can recur in every request. */
	private final Throttle attributeWarnings = new Throttle(Duration.ofSeconds(10));

	private final Throttle spaceWarnings = new Throttle(Duration.ofSeconds(10));

	private volatile BooleanSupplier creationListened = () -> false;

	SessionStore(KvClient client, SessionSettings settings) {
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader();
		this.writer = parts.writer();
		this.watcher = parts.watcher();
		this.keyQueues = parts.keyQueues();
		this.scheduler = parts.scheduler();
		this.encryption = parts.encryption();
		this.encryption.requireSecret();
		parts.features().add(FeatureRegistry.Kind.SESSIONS, settings.prefix());
		this.keys = new SessionKeys(settings.prefix());
		this.cleanup = new SessionCleanup(this.reader, this.writer, this.scheduler, this.encryption, this.keys);
		this.budget = parts.budgets().get(BudgetKind.SESSIONS, settings.prefix());
		this.budget.setEvictor(this.cleanup::evict);
		this.settings = settings;
		this.temporaryKeys = new TemporaryKeys(this.writer, this.scheduler.timer());
	}

	/** Sets the test of whether the application listens for new sessions. */
	void announceIf(BooleanSupplier listened) {
		this.creationListened = listened;
	}

	/**
	 * Whether new sessions are announced to all instances, which takes a second write.
	 */
	boolean announces() {
		return this.settings.createdEvents() || this.creationListened.getAsBoolean();
	}

	StoreReader reader() {
		return this.reader;
	}

	StoreWriter writer() {
		return this.writer;
	}

	StoreWatcher watcher() {
		return this.watcher;
	}

	ClientScheduler scheduler() {
		return this.scheduler;
	}

	ValueEncryption encryption() {
		return this.encryption;
	}

	SessionKeys keys() {
		return this.keys;
	}

	SessionCleanup cleanup() {
		return this.cleanup;
	}

	TemporaryKeys temporaryKeys() {
		return this.temporaryKeys;
	}

	Budget budget() {
		return this.budget;
	}

	SessionSettings settings() {
		return this.settings;
	}

	Instant now() {
		return this.scheduler.timer().now();
	}

	/** The reads whose responses {@link #decode(TxnResponse)} expects. */
	private List<RequestOp> reads(String idHash) {
		return List.of(Requests.getOp(Keys.of(this.keys.accessPrefix() + idHash)),
				Requests.getOp(Keys.of(this.keys.dataPrefix() + idHash)));
	}

	/**
	 * Begins a transaction that succeeds only if the session still has the given version,
	 * and otherwise reads the current version.
	 */
	TxnRequest.Builder ifUnchanged(StoredSession version) {
		String idHash = SessionKeys.hash(version.content().id());
		return TxnRequest.newBuilder()
			.addCompare(Requests.modifiedAt(Keys.of(this.keys.accessPrefix() + idHash), version.accessRevision()))
			.addCompare(Requests.modifiedAt(Keys.of(this.keys.dataPrefix() + idHash), version.data().modRevision()))
			.addAllFailure(reads(idHash));
	}

	/**
	 * Returns {@code null} unless both keys are authentic and belong together. Throws an
	 * exception for an unknown format. Each write is conditional on a version that was
	 * decoded, so no request replaces or deletes a session with an unknown format.
	 */
	@Nullable StoredSession decode(TxnResponse response) {
		KvEntry small = this.encryption.decrypt(entry(response, 0));
		KvEntry data = entry(response, 1);
		if (small == null || data == null) {
			return null;
		}
		SessionAccess access = SessionAccess.decode(small.key(), small.value());
		if (access == null) {
			return null;
		}
		StoredSession stored = decode(data, access, small.modRevision());
		return (stored != null && stored.data().digest() == access.dataDigest()) ? stored : null;
	}

	/** Returns {@code null} if the data is not authentic. */
	@Nullable StoredSession decode(KvEntry data, SessionAccess access, long accessRevision) {
		ByteString plaintext = this.encryption.decrypt(data.key(), data.value());
		if (plaintext == null) {
			return null;
		}
		SessionRecord content = SessionRecord.decode(data.key(), plaintext, access);
		StoredSession.Data state = new StoredSession.Data(data.createRevision(), data.modRevision(), data.lease(),
				data.value().size(), SessionAccess.digest(data.value()),
				!this.encryption.hasPreviousSecrets() || this.encryption.isCurrent(data, plaintext));
		return (content != null) ? new StoredSession(content, accessRevision, state) : null;
	}

	/** Returns {@code null} if the value cannot be decoded. */
	@Nullable Object decodeAttribute(String name, ByteString value) {
		try {
			return BlockingCall.outside(() -> this.settings.codec().decode(value));
		}
		catch (RuntimeException | LinkageError ex) {
			if (this.attributeWarnings.tryAcquire(name)) {
				logger.warn("The session attribute {} cannot be read and counts as absent: {}", Text.quote(name),
						ex.getMessage());
			}
			return null;
		}
	}

	/** The result is {@code null} if there is no such session, or it has expired. */
	CompletableFuture<@Nullable StoredSession> find(String id) {
		return read(SessionKeys.hash(id));
	}

	private CompletableFuture<@Nullable StoredSession> read(String idHash) {
		return this.reader.readAsync(TxnRequest.newBuilder().addAllSuccess(reads(idHash)).build())
			.thenCompose((response) -> unlessEnded(decode(response)));
	}

	/**
	 * Deletes an expired session before reporting it as absent. Otherwise, an in-flight
	 * write could extend a session that was already reported as expired.
	 */
	private CompletableFuture<@Nullable StoredSession> unlessEnded(@Nullable StoredSession stored) {
		return (stored != null && stored.content().hasEnded(now())) ? remove(stored, this::unlessEnded)
				: CompletableFuture.completedFuture(stored);
	}

	CompletableFuture<List<StoredSession>> findByIndex(String name, String value) {
		String hash = SessionKeys.indexHash(name, value);
		return PagedRead.all(this.reader, Requests.prefix(Keys.of(this.keys.indexPrefix(hash))).build())
			.thenCompose((index) -> {
				Queue<StoredSession> found = new ConcurrentLinkedQueue<>();
				AtomicLong bytes = new AtomicLong();
				Consumer<StoredSession> add = (stored) -> {
					long size = stored.content().attributes().values().stream().mapToLong(ByteString::size).sum();
					HeapLimit.check(bytes.addAndGet(size), "The sessions of one index value",
							"Limit the number of sessions of a user");
					found.add(stored);
				};
				CompletableFuture<?> reads = CompletableFuture.completedFuture(null);
				for (int start = 0; start < index.size(); start += MAX_PARALLEL_READS) {
					List<KvEntry> part = index.subList(start, Math.min(index.size(), start + MAX_PARALLEL_READS));
					reads = reads.thenCompose((previous) -> readAll(hash, part, add));
				}
				return reads.thenApply((last) -> List.copyOf(found));
			});
	}

	private CompletableFuture<Void> readAll(String hash, List<KvEntry> index, Consumer<StoredSession> found) {
		return CompletableFuture.allOf(index.stream()
			.map((entry) -> read(entry.keyText().substring(this.keys.indexPrefix(hash).length()))
				.thenAccept((stored) -> {
					// The key may be forged, or the principal may have changed since.
					if (stored != null && stored.content().indexes().contains(hash)) {
						found.accept(stored);
					}
				}))
			.toArray(CompletableFuture<?>[]::new));
	}

	/** Stores a new session. The result is its first version. */
	CompletableFuture<@Nullable StoredSession> create(SessionRecord session) {
		return create(indexed(session), this.budget.newDeadline(), newConflicts());
	}

	private CompletableFuture<@Nullable StoredSession> create(SessionRecord session, long budgetDeadlineNanos,
			Conflicts conflicts) {
		return new SessionWrite(this, null, session).commit(budgetDeadlineNanos,
				limited(conflicts, session.id(), (absent) -> create(session, budgetDeadlineNanos, conflicts)));
	}

	/**
	 * Stores the changes of a request. The result is the new version, or {@code null} if
	 * the session does not exist any more.
	 * @param known the last version that the request knows
	 * @param before the session as the request has read or last saved it
	 * @param after the session as the request sees it now
	 * @param assigned the parts that the request has set since it read or last saved the
	 * session
	 */
	CompletableFuture<@Nullable StoredSession> update(StoredSession known, SessionRecord before, SessionRecord after,
			Assigned assigned) {
		// Set the deadline before queuing. Otherwise, the budget waits of a session's
		// queued requests would add up.
		long budgetDeadlineNanos = this.budget.newDeadline();
		return inTurn(before.id(), (conflicts) -> apply(
				new Change(known.data().createRevision(), before, after, assigned, budgetDeadlineNanos, conflicts),
				known, false));
	}

	/**
	 * Stores a change on top of a version.
	 * @param fresh whether that version was read during this save
	 */
	private CompletableFuture<@Nullable StoredSession> apply(Change change, @Nullable StoredSession current,
			boolean fresh) {
		if (current == null || current.data().createRevision() != change.createRevision()) {
			return CompletableFuture.completedFuture(null);
		}
		Retry retry = limited(change.conflicts(), change.before().id(), (newer) -> apply(change, newer, true));
		SessionRecord content = current.content();
		SessionRecord merged = content.merge(change.before(), change.after(), change.assigned(), now());
		Instant access = change.after().accessed();
		boolean accessedTooLate = content.hasEnded(now()) && content.hasEnded(access);
		if (accessedTooLate || merged.hasEnded(now())) {
			return remove(current, retry);
		}
		if (content.covers(access) && !merged.differsFrom(content) && !change.assigned().access()) {
			// An assignment that changes nothing in this version may change a newer one.
			return (fresh || change.assigned().isEmpty()) ? CompletableFuture.completedFuture(current)
					: find(content.id()).thenCompose((latest) -> apply(change, latest, true));
		}
		return new SessionWrite(this, current,
				merged.attributes().equals(content.attributes()) ? merged : indexed(merged))
			.commit(change.budgetDeadlineNanos(), retry)
			.exceptionallyCompose((failure) -> unlessFull(failure, current, merged, change.conflicts()));
	}

	/**
	 * Handles a write that a full store has rejected. Read-only requests must still work,
	 * so they succeed without storing their access time. A logout that changes the
	 * session must work too, so it becomes a deletion, which a full store accepts.
	 */
	private CompletableFuture<@Nullable StoredSession> unlessFull(Throwable failure, StoredSession current,
			SessionRecord refused, Conflicts conflicts) {
		boolean full = OverBudgetException.isOutOfSpace(failure);
		if (full && refused.isLogoutOf(current.content())) {
			return delete(current, conflicts);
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

	/** The result is whether the session existed. */
	CompletableFuture<Boolean> delete(String id) {
		return inTurn(id, (conflicts) -> find(id)
			.thenCompose((current) -> delete(current, conflicts).thenApply((none) -> current != null)));
	}

	private CompletableFuture<@Nullable StoredSession> delete(@Nullable StoredSession current, Conflicts conflicts) {
		if (current == null) {
			return CompletableFuture.completedFuture(null);
		}
		return remove(current, limited(conflicts, current.content().id(), (newer) -> delete(newer, conflicts)));
	}

	private Conflicts newConflicts() {
		return new Conflicts(this.scheduler.requestTimeout().multipliedBy(2), this.scheduler.timer()::nanoTime);
	}

	/** Returns a retry that fails instead once the conflicts have taken too long. */
	private Retry limited(Conflicts conflicts, String id, Retry retry) {
		return (current) -> {
			conflicts.addOrThrow(Keys.of(this.keys.data(id)));
			return retry.with(current);
		};
	}

	private <T> CompletableFuture<T> inTurn(String id, Function<Conflicts, CompletableFuture<T>> write) {
		return this.keyQueues.submit(Keys.of(this.keys.data(id)), () -> write.apply(newConflicts()));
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
				|| (view.hasMissedAttribute() && session.priority() == EvictionPriority.LOGGED_IN);
		return session.withIndexes(hashes, login);
	}

	/**
	 * Deletes a session. The keys of an expired session are deleted in one revision, as
	 * when their lease expires. For any other session, the access key is deleted in a
	 * later revision. This lets {@link SessionEvents} tell the two cases apart without a
	 * put, which a full store would reject.
	 */
	private CompletableFuture<@Nullable StoredSession> remove(StoredSession current, Retry retry) {
		String id = current.content().id();
		boolean expired = current.content().hasEnded(now());
		TxnRequest.Builder txn = ifUnchanged(current);
		if (expired) {
			txn.addSuccess(Requests.deleteOp(Keys.of(this.keys.access(id))));
		}
		txn.addSuccess(Requests.deleteOp(Keys.of(this.keys.data(id))));
		if (announces()) {
			txn.addSuccess(Requests.deleteOp(Keys.of(this.keys.announcement(id))));
		}
		this.keys.indexes(current.content()).forEach((index) -> txn.addSuccess(Requests.deleteOp(Keys.of(index))));
		// Safe to retry: if an attempt with a lost response has deleted the session, the
		// retry finds no data key.
		return this.writer.submit(Write.of(txn.build()).idempotent()).thenCompose((response) -> {
			if (!response.getSucceeded() && entry(response, 1) != null) {
				return retry.with(decode(response));
			}
			return expired ? CompletableFuture.completedFuture(null)
					: this.temporaryKeys
						.delete(List.of(this.keys.access(id)), current.accessRevision(), current.data().lease() != 0)
						.thenApply((ended) -> null);
		});
	}

	/**
	 * Retries with the current version, once a transaction is known not to have been
	 * applied.
	 */
	@FunctionalInterface
	interface Retry {

		CompletableFuture<@Nullable StoredSession> with(@Nullable StoredSession current);

	}

	private record Change(long createRevision, SessionRecord before, SessionRecord after, Assigned assigned,
			long budgetDeadlineNanos, Conflicts conflicts) {
	}

	/** Returns the result of the read at a position, or {@code null}. */
	private static @Nullable KvEntry entry(TxnResponse response, int position) {
		RangeResponse range = response.getResponses(position).getResponseRange();
		return (range.getKvsCount() > 0) ? KvEntry.of(range.getKvs(0)) : null;
	}

}
