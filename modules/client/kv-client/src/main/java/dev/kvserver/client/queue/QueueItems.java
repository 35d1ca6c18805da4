package dev.kvserver.client.queue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.Budgets;
import dev.kvserver.client.internal.budget.WriteCost;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.session.OwnedKey;
import dev.kvserver.client.internal.session.Session;
import dev.kvserver.client.internal.session.SessionPool;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.extensionpb.UnusedValues;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of a {@link KvQueue}. Thread-safe.
 *
 * <pre>
 *   queued/&lt;id&gt;          the value; its version is 1 + the number of attempts
 *   delayed/&lt;due&gt;/&lt;attempts&gt;/&lt;id&gt;  the same, after earlier attempts
 *   claims/&lt;id&gt;/&lt;lease&gt;  like the key of a lock
 *   failed/&lt;id&gt;          the value of an item that was given up
 *   reasons/&lt;id&gt;         why, see {@link FailureReason}
 *   format               the format level, see {@link QueueFormat}
 * </pre>
 *
 * A claimed item stays where it is, so nobody has to put it back when a lease expires. To
 * take one, a worker reads the claims and the first items. It then sends several free
 * items in one transaction, which claims the first of them that is still free. So workers
 * that have read the same keys do not compete for the same item.
 * <p>
 * A second write counts the attempt. The claim itself must not, since its response may
 * never reach the worker, and a version cannot be decreased.
 * <p>
 * Delayed items are sorted by their time, so those that are not due cost nothing. Those
 * that are due are claimed where they are, before the others.
 * <p>
 * etcd visits all keys of a range to count them, whatever the limit is. So a long queue
 * is read in windows, and as a whole only if the window has no free item.
 */
final class QueueItems {

	private static final Logger logger = LoggerFactory.getLogger(QueueItems.class);

	/** Each candidate item nests a transaction, and etcd accepts about 40 levels. */
	private static final int CANDIDATES_MAX = 16;

	/** Limits concurrent claims, so that other instances also find a free item. */
	private static final int CLAIMING_MAX = 4;

	private static final int WINDOW_ITEMS = 512;

	/**
	 * How far ahead delayed items are read. An idle worker reads again after that time.
	 */
	private static final long LOOKAHEAD_MILLIS = 60_000;

	/** Includes half of the room that producers leave to the workers. */
	static final double EXTENDED_SHARE = (Budgets.PRODUCERS_SHARE + 1) / 2;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final StoreWatcher watcher;

	private final ClientScheduler scheduler;

	private final Budget budget;

	private final SessionPool sessions;

	private final MarkerCleanup markers;

	private final String name;

	private final String prefix;

	private final ByteString items;

	private final ByteString claims;

	private final ByteString delayed;

	private final QueueFormat format;

	/** The items that cannot be decoded here, and until when they are left to others. */
	private final Map<ItemKey, Long> unreadable = new ConcurrentHashMap<>();

	/** Shared by all views, since an application may create one for each request. */
	private final Map<ItemKey, Long> unreadableSince;

	private final Semaphore claiming = new Semaphore(CLAIMING_MAX, true);

	private volatile @Nullable Window window;

	/** The number of claims in the last read. */
	private volatile long claimCount;

	/**
	 * Whether delayed items were due in the last read. Their claims are outside the
	 * window.
	 */
	private volatile boolean hasDueItems;

	QueueItems(StoreReader reader, StoreWriter writer, StoreWatcher watcher, ClientScheduler scheduler, Budget budget,
			SessionPool sessions, MarkerCleanup markers, Map<ItemKey, Long> unreadableSince, String name,
			String prefix) {
		this.unreadableSince = unreadableSince;
		this.reader = reader;
		this.writer = writer;
		this.watcher = watcher;
		this.scheduler = scheduler;
		this.budget = budget;
		this.sessions = sessions;
		this.markers = markers;
		this.name = name;
		this.prefix = prefix;
		this.items = Keys.of(prefix + "queued/");
		this.claims = Keys.of(prefix + "claims/");
		this.delayed = Keys.of(prefix + "delayed/");
		this.format = new QueueFormat(Keys.of(prefix));
	}

	String name() {
		return this.name;
	}

	String queuedPrefix() {
		return this.items.toStringUtf8();
	}

	String failedPrefix() {
		return this.prefix + "failed/";
	}

	String reasonsPrefix() {
		return this.prefix + "reasons/";
	}

	private ByteString failedKey(ByteString id) {
		return Keys.of(failedPrefix()).concat(id);
	}

	private ByteString reasonKey(ByteString id) {
		return Keys.of(reasonsPrefix()).concat(id);
	}

	ByteString key(ByteString id) {
		return this.items.concat(id);
	}

	long now() {
		return this.scheduler.timer().now().toEpochMilli();
	}

	private ByteString dueAt(long time) {
		return this.delayed.concat(Keys.of("%012x/".formatted(time)));
	}

	private ByteString delayedKey(ByteString id, long due, long attempts) {
		return dueAt(due).concat(Keys.of(attempts + "/")).concat(id);
	}

	private ItemKey parse(KeyValue item) {
		return item.getKey().startsWith(this.items) ? ItemKey.queued(this.items, item)
				: ItemKey.delayed(this.delayed, item);
	}

	String delayedPrefix() {
		return this.delayed.toStringUtf8();
	}

	/** Fails if the queue has another layout. */
	void checkFormat() {
		this.format.check(readFormat());
	}

	private RangeResponse readFormat() {
		return this.reader.range(Requests.range(this.format.key()));
	}

	/** Adds an item unless the queues would exceed that part of their limit. */
	String add(ByteString value, Duration delay, double limitShare) {
		if (this.budget.isHalfFull()) {
			this.markers.sweep();
		}
		String id;
		do {
			id = tryAdd(value, delay, limitShare);
		}
		while (id == null);
		return id;
	}

	/** Returns {@code null} if the marker was changed or deleted after it was read. */
	private @Nullable String tryAdd(ByteString value, Duration delay, double limitShare) {
		RangeResponse read = readFormat();
		long formatRevision = this.format.check(read);
		long revision = read.getHeader().getRevision();
		ByteString id = ItemKey.newId(revision, now());
		ByteString key = (delay.compareTo(Duration.ZERO) > 0) ? delayedKey(id, ItemKey.after(now(), delay), 0)
				: key(id);
		TxnRequest put = TxnRequest.newBuilder()
			.addCompare(Requests.modifiedAt(this.format.key(), formatRevision))
			.addSuccess(Requests.putOp(key, value, 0))
			.addAllSuccess(this.format.creation(formatRevision))
			.build();
		Write write = Write.of(put)
			.atMostOnce(new WriteEvidence(revision, true))
			.within(this.budget, WriteCost.ofNewKey(key.size() + value.size()).upTo(limitShare));
		return this.writer.execute(write).getSucceeded() ? id.toStringUtf8() : null;
	}

	/** Deletes a claimed item; returns whether it was still claimed. */
	boolean acknowledge(Claimed claimed) {
		try {
			return Futures.await(claimed.ownership().releaseWith(List.of(Requests.deleteOp(claimed.item().key()))));
		}
		finally {
			this.markers.schedule(this.format);
		}
	}

	KvQueue.Statistics statistics() {
		long now = now();
		TxnRequest.Builder request = TxnRequest.newBuilder();
		Stream
			.of(keys(this.items), keys(this.delayed).setRangeEnd(dueAt(now + 1)),
					keys(this.delayed).setKey(dueAt(now + 1)), keys(Keys.of(failedPrefix())))
			.forEach((range) -> request.addSuccess(Requests.op(range.setLimit(1).build())));
		List<RangeResponse> ranges = this.reader.background()
			.read(request.addSuccess(Requests.getOp(this.format.key())).build())
			.getResponsesList()
			.stream()
			.map(ResponseOp::getResponseRange)
			.toList();
		this.format.check(ranges.get(4));
		long age = ranges.stream()
			.limit(2)
			.flatMap((range) -> range.getKvsList().stream())
			.mapToLong((item) -> parse(item).age(now))
			.max()
			.orElse(0);
		return new QueueItems.Statistics(ranges.get(0).getCount() + ranges.get(1).getCount(), ranges.get(2).getCount(),
				ranges.get(3).getCount(), Duration.ofMillis(age));
	}

	/** Claims the first free item, if there is one. */
	Search claim(QueueConsumer consumer) throws InterruptedException {
		while (true) {
			long nanos = Math.min(consumer.remainingNanos(),
					TimeUnit.NANOSECONDS.convert(this.scheduler.requestTimeout()));
			if (nanos <= 0 || !this.claiming.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
				throw new KvTimeoutException("No response in time to the workers of the queue '" + this.name + "'");
			}
			try {
				Window within = this.window;
				Page page = read(consumer, within);
				if (!page.free().isEmpty()) {
					Claimed claimed = claimOneOf(consumer, page);
					if (claimed != null) {
						return new Search(claimed, page.revision(), page.nextRead());
					}
				}
				else if (within == null && !page.more()) {
					return new Search(null, page.revision(), page.nextRead());
				}
				else if (!page.more()) {
					this.window = null;
				}
			}
			finally {
				this.claiming.release();
			}
		}
	}

	private Page read(QueueConsumer consumer, @Nullable Window within) throws InterruptedException {
		long now = now();
		TxnResponse response = consumer.await(this.reader.background().readAsync(readRequest(within, now)));
		long revision = response.getHeader().getRevision();
		long formatRevision = this.format.check(response.getResponses(3).getResponseRange());
		RangeResponse held = response.getResponses(0).getResponseRange();
		RangeResponse first = response.getResponses(1).getResponseRange();
		RangeResponse soon = response.getResponses(2).getResponseRange();
		Predicate<ByteString> claimed = claimedIds(this.claims, held);
		List<ItemKey> queued = first.getKvsList().stream().map(this::parse).toList();
		List<ItemKey> timed = soon.getKvsList().stream().map(this::parse).toList();
		List<ItemKey> all = Stream.concat(timed.stream(), queued.stream()).toList();
		boolean more = first.getMore() || (soon.getMore() && timed.get(timed.size() - 1).due() <= now);
		this.claimCount = held.getKvsCount();
		this.hasDueItems = timed.stream().anyMatch((item) -> item.due() <= now);
		if (within == null) {
			Set<ItemKey> existing = Set.copyOf(all);
			this.unreadable.keySet().removeIf((item) -> item.modRevision() <= revision && !existing.contains(item));
			List<ByteString> ids = queued.stream().filter((item) -> freeAt(item) <= now).map(ItemKey::id).toList();
			if (ids.stream().filter((id) -> !claimed.test(id)).count() > CANDIDATES_MAX) {
				this.window = new Window(ids.get(0),
						ids.get(Math.min(ids.size(), held.getKvsCount() + WINDOW_ITEMS) - 1));
			}
		}
		List<ItemKey> free = all.stream().filter((item) -> freeAt(item) <= now && !claimed.test(item.id())).toList();
		long nextRead = all.stream()
			.mapToLong(this::freeAt)
			.filter((time) -> time > now)
			.reduce(now + LOOKAHEAD_MILLIS, Math::min);
		return new Page(free, more, revision, nextRead, formatRevision);
	}

	/** Reads the claims, the first queued and delayed items, and the format. */
	private TxnRequest readRequest(@Nullable Window within, long now) {
		long skipped = this.claimCount + this.unreadable.size();
		RangeRequest.Builder readClaims = keys(this.claims);
		RangeRequest.Builder readItems = keys(this.items)
			.setLimit(skipped + ((within != null) ? CANDIDATES_MAX : WINDOW_ITEMS));
		RangeRequest.Builder readDelayed = keys(this.delayed).setRangeEnd(dueAt(now + LOOKAHEAD_MILLIS))
			.setLimit(skipped + CANDIDATES_MAX);
		if (within != null) {
			readClaims.setKey(this.hasDueItems ? this.claims : this.claims.concat(within.first()));
			readItems.setKey(key(within.first())).setRangeEnd(key(within.end()));
		}
		return TxnRequest.newBuilder()
			.addSuccess(Requests.op(readClaims.build()))
			.addSuccess(Requests.op(readItems.build()))
			.addSuccess(Requests.op(readDelayed.build()))
			.addSuccess(Requests.getOp(this.format.key()))
			.build();
	}

	private long freeAt(ItemKey item) {
		return this.unreadable.getOrDefault(item, item.due());
	}

	/**
	 * Leaves an unreadable item to other instances; returns {@code false} if their time
	 * is over.
	 */
	boolean skip(Claimed claimed, Duration timeout, String reason) {
		long now = now();
		Long earlier = this.unreadableSince.putIfAbsent(claimed.key(), now);
		long since = (earlier != null) ? earlier : now;
		if (earlier == null && this.unreadable.isEmpty() && !timeout.isZero()) {
			logger.warn("The queue '{}' has items that are left to other instances for {}. {}", this.name, timeout,
					reason);
		}
		return this.unreadable.computeIfAbsent(claimed.key(), (key) -> ItemKey.after(since, timeout)) > now;
	}

	/**
	 * Ends a claim without waiting. If the item cannot be moved, it returns without the
	 * delay.
	 */
	void release(Claimed claimed, Duration delay) {
		if (delay.isZero() || !claimed.ownership().isHeld()) {
			claimed.ownership().close();
			return;
		}
		RequestOp move = move(claimed, ItemKey.after(now(), delay), claimed.attempt());
		Futures.onDone(claimed.ownership().releaseWith(List.of(move)), (moved, failure) -> {
			if (failure != null) {
				logger.debug("An item of the queue '{}' may return without its delay", this.name, failure);
			}
		});
	}

	/**
	 * Takes back the attempt of a claim. A version cannot be decreased, so the item gets
	 * a new key. That is due just before the old one was, which keeps its age.
	 */
	RequestOp uncount(Claimed claimed) {
		long now = now();
		return move(claimed, Math.max(0, now - claimed.key().age(now) - 1), claimed.attempt() - 1);
	}

	/** Returns the item of a claim that is being revoked, before its lease ends. */
	void putBackRevoked(Claimed claimed) {
		TxnRequest request = TxnRequest.newBuilder()
			.addCompare(claimed.ownership().condition())
			.addSuccess(uncount(claimed))
			.addSuccess(Requests.deleteOp(claimed.ownership().key()))
			.build();
		try {
			Futures.await(Futures.detached(() -> this.writer.background().submit(Write.of(request).idempotent())));
		}
		catch (KvException ex) {
			logger.debug("An interrupted attempt in the queue '{}' may count", this.name, ex);
		}
	}

	private RequestOp move(Claimed claimed, long due, long attempts) {
		KvEntry item = claimed.item();
		return Requests.op(ifUnchanged(item)
			.addSuccess(Requests.putOp(delayedKey(claimed.id(), due, attempts), item.value(), item.lease()))
			.addSuccess(Requests.deleteOp(item.key()))
			.build());
	}

	/** An item may be deleted, or written again after the count of its attempt. */
	private static TxnRequest.Builder ifUnchanged(KvEntry item) {
		return TxnRequest.newBuilder()
			.addCompare(Requests.createdAt(item.key(), item.createRevision()))
			.addCompare(Compare.newBuilder()
				.setKey(item.key())
				.setTarget(Compare.CompareTarget.VERSION)
				.setResult(Compare.CompareResult.LESS)
				.setVersion(item.version() + 2));
	}

	private static RangeRequest.Builder keys(ByteString prefix) {
		return Requests.prefix(prefix).setKeysOnly(true);
	}

	/**
	 * Tells which IDs the claims block: a claim of a/b also blocks a. The IDs are not
	 * listed, since a forged key can have a million slashes.
	 */
	static Predicate<ByteString> claimedIds(ByteString prefix, RangeResponse claims) {
		NavigableSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
		claims.getKvsList().forEach((claim) -> keys.add(claim.getKey().substring(prefix.size())));
		return (id) -> {
			ByteString start = id.concat(Keys.of("/"));
			ByteString next = keys.ceiling(start);
			return next != null && next.startsWith(start);
		};
	}

	private @Nullable Claimed claimOneOf(QueueConsumer consumer, Page page) throws InterruptedException {
		List<ItemKey> candidates = page.free().subList(0, Math.min(CANDIDATES_MAX, page.free().size()));
		Session session = takeSession(consumer);
		TxnResponse response;
		try {
			TxnRequest claim = this.format.unlessChanged(page.formatRevision(), claimRequest(candidates, session.id()));
			response = consumer.await(this.writer.background().submit(Write.of(claim).revocable()));
		}
		catch (InterruptedException | RuntimeException ex) {
			// The claim may exist. It is deleted with its lease.
			CompletableFuture<?> revoked = session.revoke();
			if (CallFailures.isConnectionLost(ex)) {
				consumer.await(revoked);
				return null;
			}
			if (Futures.failedWith(ex, EtcdError.LEASE_NOT_FOUND)) {
				return null;
			}
			throw ex;
		}
		long token = response.getHeader().getRevision();
		if (response.getSucceeded()) {
			// The next read checks the new format.
			this.sessions.release(session);
			return null;
		}
		for (ItemKey candidate : candidates) {
			response = response.getResponses(0).getResponseTxn();
			if (response.getSucceeded()) {
				CompletableFuture<Void> ended = new CompletableFuture<>();
				OwnedKey ownership = this.sessions.own(session, this.name,
						LockKeys.key(claimsOf(candidate.id()), session.id()), token, () -> ended.complete(null));
				KeyValue item = response.getResponses(0).getResponseRange().getKvs(0);
				return new Claimed(parse(item), KvEntry.of(item), ownership, ended);
			}
		}
		this.sessions.release(session);
		return null;
	}

	private Session takeSession(QueueConsumer consumer) throws InterruptedException {
		CompletableFuture<Session> session = this.sessions.take();
		try {
			return consumer.await(session);
		}
		catch (InterruptedException | KvTimeoutException ex) {
			var unused = session.thenAccept(Session::end);
			throw ex;
		}
	}

	/** If the first item is free, then claim it, else if the second one is free... */
	private TxnRequest claimRequest(List<ItemKey> candidates, long lease) {
		if (candidates.isEmpty()) {
			return TxnRequest.getDefaultInstance();
		}
		ByteString item = candidates.get(0).key();
		ByteString claimsOfItem = claimsOf(candidates.get(0).id());
		return TxnRequest.newBuilder()
			.addCompare(Requests.createdAt(item, 0).toBuilder().setResult(Compare.CompareResult.GREATER))
			.addCompare(LockKeys.none(claimsOfItem))
			.addSuccess(Requests.getOp(item))
			.addSuccess(Requests.putOp(LockKeys.key(claimsOfItem, lease), ByteString.EMPTY, lease))
			.addFailure(Requests.op(claimRequest(candidates.subList(1, candidates.size()), lease)))
			.build();
	}

	/**
	 * Counts an attempt, and returns whether the worker gets the item. It also gets the
	 * item after a failure or an interrupt, since the attempt may have been counted.
	 */
	boolean countAttempt(QueueConsumer consumer, Claimed claimed) {
		KvEntry item = claimed.item();
		PutRequest.Builder put = PutRequest.newBuilder().setKey(item.key()).setIgnoreValue(true).setIgnoreLease(true);
		TxnRequest count = TxnRequest.newBuilder()
			.addCompare(claimed.ownership().condition())
			.addCompare(Requests.createdAt(item.key(), item.createRevision()))
			.addSuccess(RequestOp.newBuilder().setRequestPut(put))
			.build();
		try {
			return consumer.await(this.writer.background().submit(Write.of(count).atMostOnce(WriteEvidence.NONE)))
				.getSucceeded();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (KvException ex) {
			logger.debug("An attempt in the queue '{}' may not have been counted", this.name, ex);
		}
		return claimed.ownership().isHeld();
	}

	private ByteString claimsOf(ByteString id) {
		return LockKeys.prefix(this.claims.concat(id));
	}

	/**
	 * Moves a claimed item to the failed ones; returns whether it was still claimed. One
	 * transaction could be too large, but this put has the size of the one that added it.
	 */
	boolean fail(QueueConsumer consumer, Claimed claimed, FailureReason reason) throws InterruptedException {
		KvEntry item = claimed.item();
		ByteString reasonKey = reasonKey(claimed.id());
		ByteString text = reason.encode();
		// If the worker of the last attempt has got this far, its reason is better.
		TxnRequest put = Requests.txnIf(Requests.notModifiedAfter(reasonKey, item.modRevision()),
				Requests.putOp(reasonKey, text, 0));
		WriteCost cost = WriteCost.ofNewKey(reasonKey.size() + text.size()).upTo(EXTENDED_SHARE);
		try {
			consumer.await(this.writer.background().submit(Write.of(put).idempotent().within(this.budget, cost)));
		}
		catch (KvException ex) {
			logger.debug("A failed item of the queue '{}' may have no reason", this.name, ex);
		}
		// If the response is lost, the item stays queued, and the next worker moves it.
		Write copy = Write.of(Requests.putOp(failedKey(claimed.id()), item.value(), 0)).unrecoverable();
		consumer.await(this.writer.background().submit(copy));
		TxnRequest.Builder remove = ifUnchanged(item).addSuccess(Requests.deleteOp(item.key()))
			.addFailure(Requests.deleteOp(failedKey(claimed.id())))
			.addFailure(Requests.deleteOp(reasonKey));
		return consumer.await(claimed.ownership().releaseWith(List.of(Requests.op(remove.build()))));
	}

	@Nullable FailureReason reason(ByteString id) {
		TxnResponse response = this.reader.read(TxnRequest.newBuilder()
			.addSuccess(Requests.getOp(this.format.key()))
			.addSuccess(Requests.op(Requests.range(failedKey(id)).toBuilder().setCountOnly(true).build()))
			.addSuccess(Requests.getOp(reasonKey(id)))
			.build());
		this.format.check(response.getResponses(0).getResponseRange());
		RangeResponse reason = response.getResponses(2).getResponseRange();
		return (response.getResponses(1).getResponseRange().getCount() > 0 && reason.getKvsCount() > 0)
				? FailureReason.decode(reason.getKvs(0).getValue()) : null;
	}

	/**
	 * Moves a failed item back; returns whether it was unchanged, and had left the queue.
	 */
	boolean retry(KvEntry failed) {
		ByteString id = failed.key().substring(Keys.of(failedPrefix()).size());
		TxnRequest move = TxnRequest.newBuilder()
			.addCompare(Requests.modifiedAt(failed.key(), failed.modRevision()))
			.addCompare(Requests.createdAt(key(id), 0))
			.addSuccess(Requests.putOp(key(id), failed.value(), 0))
			.addSuccess(Requests.deleteOp(failed.key()))
			.addSuccess(Requests.deleteOp(reasonKey(id)))
			.build();
		return this.writer.execute(Write.of(move).atMostOnce(new WriteEvidence(failed.modRevision(), false)))
			.getSucceeded();
	}

	/** Wakes up a consumer whenever an item may have become free after a revision. */
	KvWatch watch(long revision, QueueConsumer consumer) {
		KvWatchRequest request = KvWatchRequest.prefix(this.prefix).fromRevision(revision + 1);
		return this.watcher.background().watch(request, UnusedValues.ALL, new KvWatchListener() {

			@Override
			public void onEvents(List<KvEvent> events) {
				if (freesItem(events)
						|| events.stream().map(KvEvent::key).anyMatch(QueueItems.this.format.key()::equals)) {
					consumer.wake();
				}
			}

			@Override
			public boolean acceptsPartialRevisions() {
				return true;
			}

			@Override
			public long onCompacted(long compactRevision) {
				consumer.wake();
				return compactRevision;
			}

			@Override
			public void onFailed(RuntimeException cause) {
				consumer.fail(cause);
			}

		});
	}

	/**
	 * Whether an item was added or may have been corrected, or a claim has ended without
	 * deleting its item.
	 */
	private boolean freesItem(List<KvEvent> events) {
		List<ByteString> freed = new ArrayList<>();
		List<ByteString> deleted = new ArrayList<>();
		for (KvEvent event : events) {
			if (event.key().startsWith(this.claims) && event.isDelete()) {
				ByteString claim = event.key().substring(this.claims.size());
				int slash = claim.toString(StandardCharsets.ISO_8859_1).lastIndexOf('/');
				ByteString id = claim.substring(0, Math.max(0, slash));
				if (id.toStringUtf8().contains("/")) {
					// It has also blocked the items with shorter IDs.
					return true;
				}
				freed.add(id);
			}
			else if (event.key().startsWith(this.items) || event.key().startsWith(this.delayed)) {
				if (event.isDelete()) {
					deleted.add(parse(KeyValue.newBuilder().setKey(event.key()).build()).id());
				}
				else if (event.entry().version() == 1 || !this.unreadable.isEmpty()) {
					return true;
				}
			}
		}
		return !Set.copyOf(deleted).containsAll(freed);
	}

	/** The ids from the first to the exclusive end. */
	private record Window(ByteString first, ByteString end) {
	}

	/**
	 * The free ones among the first items, and whether there are more items.
	 */
	private record Page(List<ItemKey> free, boolean more, long revision, long nextRead, long formatRevision) {
	}

	/**
	 * A claim, or {@code null} if no item was free at the revision. One may become free
	 * without an event at the time of the next read.
	 */
	record Search(@Nullable Claimed claimed, long revision, long nextRead) {
	}

	/** A claimed item as read before the claim. */
	record Claimed(ItemKey key, KvEntry item, OwnedKey ownership, CompletableFuture<Void> ended) {

		ByteString id() {
			return this.key.id();
		}

		long attempt() {
			return this.key.attempts() + this.item.version();
		}

	}

	/** Implements the interface of this name. */
	record Statistics(long depth, long delayed, long failed, Duration age) implements KvQueue.Statistics {

	}

}
