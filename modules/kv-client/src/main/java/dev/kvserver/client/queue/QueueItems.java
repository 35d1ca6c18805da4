package dev.kvserver.client.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.session.OwnedKey;
import dev.kvserver.client.internal.session.Session;
import dev.kvserver.client.internal.session.SessionPool;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of a {@link KvQueue}. Thread-safe.
 *
 * <pre>
 *   queued/&lt;id&gt;          the value; its version is 1 + the number of attempts
 *   claims/&lt;id&gt;/&lt;lease&gt;  like the key of a lock
 *   failed/&lt;id&gt;          the value of an item that was given up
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

	private final ClientContext client;

	private final SessionPool sessions;

	private final String name;

	private final String prefix;

	private final ByteString items;

	private final ByteString claims;

	private final Semaphore claiming = new Semaphore(CLAIMING_MAX, true);

	private volatile @Nullable Window window;

	/** The number of claims in the last read. */
	private volatile long claimCount;

	QueueItems(ClientContext client, SessionPool sessions, String name, String prefix) {
		this.client = client;
		this.sessions = sessions;
		this.name = name;
		this.prefix = prefix;
		this.items = Keys.of(prefix + "queued/");
		this.claims = Keys.of(prefix + "claims/");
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

	ByteString key(ByteString id) {
		return this.items.concat(id);
	}

	/**
	 * Ids start with the current revision. That orders them without a clock, and without
	 * a key for which producers would compete.
	 */
	String add(ByteString value) {
		long revision = this.client.range(Requests.range(this.items)).getHeader().getRevision();
		String id = "%016x-%016x".formatted(revision, ThreadLocalRandom.current().nextLong());
		Futures.await(this.client.putAsync(Requests.put(key(Keys.of(id)), value, 0)));
		return id;
	}

	long size() {
		return this.client.range(keys(this.items).setCountOnly(true).build()).getCount();
	}

	/** Claims the first free item, if there is one. */
	Search claim(QueueConsumer consumer) throws InterruptedException {
		while (true) {
			long nanos = Math.min(consumer.remainingNanos(),
					TimeUnit.NANOSECONDS.convert(this.client.requestTimeout()));
			if (nanos <= 0 || !this.claiming.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
				throw new KvTimeoutException("No response in time to the workers of the queue '" + this.name + "'");
			}
			try {
				Window within = this.window;
				Page page = read(consumer, within);
				if (!page.free().isEmpty()) {
					Claimed claimed = claimOneOf(consumer,
							page.free().subList(0, Math.min(CANDIDATES_MAX, page.free().size())));
					if (claimed != null) {
						return new Search(claimed, page.revision());
					}
				}
				else if (within == null && !page.more()) {
					return new Search(null, page.revision());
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
		long limit = this.claimCount + ((within != null) ? CANDIDATES_MAX : WINDOW_ITEMS);
		RangeRequest.Builder readClaims = keys(this.claims);
		RangeRequest.Builder readItems = keys(this.items).setLimit(limit);
		if (within != null) {
			readClaims.setKey(this.claims.concat(within.first()));
			readItems.setKey(key(within.first())).setRangeEnd(key(within.end()));
		}
		TxnResponse response = consumer.await(this.client.background()
			.txnAsync(TxnRequest.newBuilder()
				.addSuccess(Requests.op(readClaims.build()))
				.addSuccess(Requests.op(readItems.build()))
				.build()));
		RangeResponse held = response.getResponses(0).getResponseRange();
		RangeResponse first = response.getResponses(1).getResponseRange();
		Set<ByteString> claimed = held.getKvsList()
			.stream()
			.flatMap((claim) -> idsOfClaim(claim.getKey()))
			.collect(Collectors.toSet());
		List<ByteString> ids = first.getKvsList()
			.stream()
			.map((item) -> item.getKey().substring(this.items.size()))
			.toList();
		List<ByteString> free = ids.stream().filter((id) -> !claimed.contains(id)).toList();
		this.claimCount = held.getKvsCount();
		if (within == null && free.size() > CANDIDATES_MAX) {
			this.window = new Window(ids.get(0), ids.get(ids.size() - 1));
		}
		return new Page(free, first.getMore(), response.getHeader().getRevision());
	}

	private static RangeRequest.Builder keys(ByteString prefix) {
		return Requests.prefix(prefix).setKeysOnly(true);
	}

	/** Returns the IDs that a claim key blocks: a claim of a/b also blocks a. */
	private Stream<ByteString> idsOfClaim(ByteString key) {
		return IntStream.range(this.claims.size(), key.size())
			.filter((index) -> key.byteAt(index) == '/')
			.mapToObj((slash) -> key.substring(this.claims.size(), slash));
	}

	private @Nullable Claimed claimOneOf(QueueConsumer consumer, List<ByteString> ids) throws InterruptedException {
		Session session = takeSession(consumer);
		TxnResponse response;
		try {
			response = consumer.await(this.client.background().txnAsync(claimRequest(ids, session.id())));
		}
		catch (InterruptedException | RuntimeException ex) {
			// The claim may exist. It is deleted with its lease.
			session.end();
			if (Futures.failedWith(ex, EtcdError.LEASE_NOT_FOUND)) {
				return null;
			}
			throw ex;
		}
		long token = response.getHeader().getRevision();
		for (ByteString id : ids) {
			if (response.getSucceeded()) {
				CompletableFuture<Void> ended = new CompletableFuture<>();
				OwnedKey ownership = new OwnedKey(this.client.background(), this.sessions, session, this.name,
						LockKeys.key(claimsOf(id), session.id()), token, () -> ended.complete(null));
				return new Claimed(id, KvEntry.of(response.getResponses(0).getResponseRange().getKvs(0)), ownership,
						ended);
			}
			response = response.getResponses(0).getResponseTxn();
		}
		this.sessions.release(session);
		return null;
	}

	private Session takeSession(QueueConsumer consumer) throws InterruptedException {
		CompletableFuture<Session> session = this.sessions.take(this.client.background());
		try {
			return consumer.await(session);
		}
		catch (InterruptedException | KvTimeoutException ex) {
			Futures.onDone(session, (unused, failure) -> {
				if (unused != null) {
					unused.end();
				}
			});
			throw ex;
		}
	}

	/** If the first item is free, then claim it, else if the second one is free... */
	private TxnRequest claimRequest(List<ByteString> ids, long lease) {
		if (ids.isEmpty()) {
			return TxnRequest.getDefaultInstance();
		}
		ByteString item = key(ids.get(0));
		ByteString claimsOfItem = claimsOf(ids.get(0));
		return TxnRequest.newBuilder()
			.addCompare(Requests.createdAt(item, 0).toBuilder().setResult(Compare.CompareResult.GREATER))
			.addCompare(LockKeys.none(claimsOfItem))
			.addSuccess(Requests.getOp(item))
			.addSuccess(Requests.putOp(LockKeys.key(claimsOfItem, lease), ByteString.EMPTY, lease))
			.addFailure(RequestOp.newBuilder().setRequestTxn(claimRequest(ids.subList(1, ids.size()), lease)))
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
			return consumer.await(this.client.background().txnAsync(count)).getSucceeded();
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
	boolean fail(QueueConsumer consumer, Claimed claimed) throws InterruptedException {
		consumer.await(this.client.background()
			.putAsync(Requests.put(Keys.of(failedPrefix()).concat(claimed.id()), claimed.item().value(), 0)));
		return consumer.await(claimed.ownership().releaseWith(List.of(Requests.deleteOp(claimed.item().key()))));
	}

	/**
	 * Moves a failed item back; returns whether it was unchanged, and had left the queue.
	 */
	boolean retry(KvEntry failed) {
		ByteString id = failed.key().substring(Keys.of(failedPrefix()).size());
		return this.client
			.txn(TxnRequest.newBuilder()
				.addCompare(Requests.modifiedAt(failed.key(), failed.modRevision()))
				.addCompare(Requests.createdAt(key(id), 0))
				.addSuccess(Requests.putOp(key(id), failed.value(), 0))
				.addSuccess(Requests.deleteOp(failed.key()))
				.build())
			.getSucceeded();
	}

	/** Wakes up a consumer whenever an item may have become free after a revision. */
	KvWatch watch(long revision, QueueConsumer consumer) {
		KvWatchRequest request = KvWatchRequest.prefix(this.prefix).fromRevision(revision + 1);
		return this.client.background().watch(request, new KvWatchListener() {

			@Override
			public void onEvents(List<KvEvent> events) {
				if (freesItem(events)) {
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

	/** Whether an item was added, or a claim has ended without deleting its item. */
	private boolean freesItem(List<KvEvent> events) {
		List<ByteString> freed = new ArrayList<>();
		List<ByteString> deleted = new ArrayList<>();
		for (KvEvent event : events) {
			if (event.key().startsWith(this.claims) && event.isDelete()) {
				idsOfClaim(event.key()).map(this::key).forEach(freed::add);
			}
			else if (event.key().startsWith(this.items) && event.entry().version() == 1) {
				return true;
			}
			else if (event.isDelete()) {
				deleted.add(event.key());
			}
		}
		return !Set.copyOf(deleted).containsAll(freed);
	}

	/** The ids from the first to the exclusive end. */
	private record Window(ByteString first, ByteString end) {
	}

	/**
	 * The ids without a claim among the first items, and whether there are more items.
	 */
	private record Page(List<ByteString> free, boolean more, long revision) {
	}

	/** A claim, or {@code null} if no item was free at the revision. */
	record Search(@Nullable Claimed claimed, long revision) {
	}

	/** A claimed item as read before the claim. Its version is the attempt number. */
	record Claimed(ByteString id, KvEntry item, OwnedKey ownership, CompletableFuture<Void> ended) {
	}

}
