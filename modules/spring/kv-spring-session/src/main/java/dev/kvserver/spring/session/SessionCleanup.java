package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Deletes sessions that have expired, and evicts other sessions when the budget is
 * reached. Both operations only read pages of access keys. The key names are hashes, so
 * each page is a random sample. A session that was written since its page was read is not
 * deleted. Thread-safe; no method blocks.
 */
final class SessionCleanup {

	private static final int PAGE_KEYS = 1_000;

	/**
	 * The size of the sample that is taken before any session with a second request is
	 * evicted. A single page can miss a few large new sessions, or another instance may
	 * just have evicted the new sessions in that page.
	 */
	private static final int LARGE_SAMPLE_KEYS = 10 * PAGE_KEYS;

	/**
	 * At most an eighth of a full sample is evicted, so that only old sessions are
	 * chosen.
	 */
	private static final int SAMPLED_PER_EVICTED = 8;

	/** Well below the default of {@code max-txn-ops}. */
	private static final int SESSIONS_PER_TXN = 32;

	/**
	 * The share of the limit that is reserved for each priority. It gives new sessions
	 * time for their second request, and anonymous sessions time to log in.
	 */
	private static final double PROTECTED_SHARE = 0.1;

	/**
	 * Stands for an access key that is missing or cannot be read. It counts as expired.
	 */
	private static final SessionAccess UNREADABLE = new SessionAccess(Instant.EPOCH, Duration.ZERO,
			EvictionPriority.NEW, Set.of(), 0, 0);

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final ValueEncryption encryption;

	private final SessionKeys keys;

	private final LongAdder evictedLogins = new LongAdder();

	/** Where the next sample begins. Instances begin at different places. */
	private volatile ByteString cursor = Keys
		.of(SessionKeys.hash(Long.toString(ThreadLocalRandom.current().nextLong())));

	SessionCleanup(StoreReader reader, StoreWriter writer, ClientScheduler scheduler, ValueEncryption encryption,
			SessionKeys keys) {
		this.reader = reader.background();
		this.writer = writer.background();
		this.scheduler = scheduler;
		this.encryption = encryption;
		this.keys = keys;
	}

	/** The number of sessions with a login that this instance has evicted. */
	long evictedLogins() {
		return this.evictedLogins.sum();
	}

	/**
	 * Deletes all expired sessions, and returns their number. Unreadable sessions are
	 * left until their leases expire.
	 */
	CompletableFuture<Long> sweep() {
		return sweep(ByteString.EMPTY);
	}

	private CompletableFuture<Long> sweep(ByteString from) {
		return page(accessKeys(from)).thenCompose((page) -> {
			List<Candidate> expired = ended(page).stream().filter((each) -> !each.access().equals(UNREADABLE)).toList();
			return delete(expired).thenCompose((count) -> (page.size() < PAGE_KEYS)
					? CompletableFuture.completedFuture(count) : sweep(after(page)).thenApply((more) -> count + more));
		});
	}

	/** Evicts one batch, and returns the number of its sessions. */
	CompletableFuture<Long> evict(Budget.Shortage shortage) {
		return evict(shortage, PAGE_KEYS);
	}

	private CompletableFuture<Long> evict(Budget.Shortage shortage, int sampleKeys) {
		return sample(sampleKeys).thenCompose((sample) -> {
			if (sample.isEmpty()) {
				return deleteDataWithoutAccess();
			}
			this.cursor = after(sample);
			List<Candidate> useless = ended(sample);
			if (!useless.isEmpty()) {
				return delete(useless);
			}
			List<Candidate> victims = victims(sample, shortage, sampleKeys / SAMPLED_PER_EVICTED);
			EvictionPriority priority = victims.get(0).access().priority();
			if (priority == EvictionPriority.LOGGED_IN && !shortage.urgent()) {
				// Other data has lowered the limit. That may be a flood of sessions in
				// another application, which should evict its own sessions first.
				return CompletableFuture.completedFuture(0L);
			}
			if (priority != EvictionPriority.NEW && sample.size() == sampleKeys && sampleKeys < LARGE_SAMPLE_KEYS) {
				return evict(shortage, LARGE_SAMPLE_KEYS);
			}
			return delete(victims).thenApply((count) -> {
				if (priority == EvictionPriority.LOGGED_IN) {
					this.evictedLogins.add(count);
				}
				return count;
			});
		});
	}

	/**
	 * Chooses at least one session. All chosen sessions have the same priority, since the
	 * next sample may have more sessions of that priority, which should be evicted first.
	 */
	private List<Candidate> victims(List<Candidate> sample, Budget.Shortage shortage, int maxCount) {
		double sampledPart = Math.min(1, (double) cost(sample, shortage) / shortage.usedBytes());
		long protectedBytes = (long) (PROTECTED_SHARE * shortage.limitBytes() * sampledPart);
		List<Candidate> segment = sample;
		long bytes = shortage.excessBytes();
		for (EvictionPriority priority : EvictionPriority.values()) {
			List<Candidate> sessions = withPriority(sample, priority);
			segment = sessions.isEmpty() ? segment : sessions;
			long aboveShare = cost(sessions, shortage) - protectedBytes;
			if (aboveShare > 0) {
				bytes = Math.min(bytes, aboveShare);
				break;
			}
		}
		int count = 0;
		do {
			bytes -= cost(segment.get(count++), shortage);
		}
		while (bytes > 0 && count < Math.min(segment.size(), maxCount));
		return segment.subList(0, count);
	}

	/** Returns the sessions with a priority, least recently used first. */
	private static List<Candidate> withPriority(List<Candidate> sample, EvictionPriority priority) {
		return sample.stream()
			.filter((each) -> each.access().priority() == priority)
			.sorted(Comparator.comparing((Candidate each) -> each.access().accessed())
				.thenComparingLong(Candidate::revision))
			.toList();
	}

	private List<Candidate> ended(List<Candidate> page) {
		Instant now = this.scheduler.timer().now();
		return page.stream().filter((each) -> each.access().hasEnded(now)).toList();
	}

	private long cost(List<Candidate> sessions, Budget.Shortage shortage) {
		return sessions.stream().mapToLong((each) -> cost(each, shortage)).sum();
	}

	private long cost(Candidate session, Budget.Shortage shortage) {
		List<ByteString> all = keysOf(session);
		return shortage.cost(all.size(),
				all.stream().mapToLong(ByteString::size).sum() + session.accessBytes() + session.access().dataBytes());
	}

	/** The access key comes first, as {@link SessionEvents} expects. */
	private List<ByteString> keysOf(Candidate session) {
		return Stream
			.concat(Stream.of(this.keys.accessPrefix(), this.keys.dataPrefix()),
					session.access().indexes().stream().map(this.keys::indexPrefix))
			.map((prefix) -> Keys.of(prefix).concat(session.idHash()))
			.toList();
	}

	/** Reads a page starting at the cursor, and wraps around after the last key. */
	private CompletableFuture<List<Candidate>> sample(int size) {
		RangeRequest.Builder tail = accessKeys(this.cursor).setLimit(size);
		return page(tail).thenCompose((first) -> {
			if (first.size() == size) {
				return CompletableFuture.completedFuture(first);
			}
			return page(accessKeys(ByteString.EMPTY).setRangeEnd(tail.getKey()).setLimit((long) size - first.size()))
				.thenApply((second) -> Stream.concat(first.stream(), second.stream()).toList());
		});
	}

	private RangeRequest.Builder accessKeys(ByteString from) {
		ByteString prefix = Keys.of(this.keys.accessPrefix());
		return Requests.prefix(prefix).setKey(prefix.concat(from)).setLimit(PAGE_KEYS);
	}

	private static ByteString after(List<Candidate> page) {
		return Keys.after(page.getLast().idHash());
	}

	/**
	 * Reads a page and decrypts it on another thread, since decryption would occupy a
	 * client thread for too long.
	 */
	private CompletableFuture<List<Candidate>> page(RangeRequest.Builder range) {
		return read(range).thenApplyAsync((page) -> page.stream().map(this::candidate).toList(), DaemonThreads.ASYNC);
	}

	private CompletableFuture<List<KeyValue>> read(RangeRequest.Builder range) {
		return this.reader.rangeAsync(range.build()).thenApply(RangeResponse::getKvsList);
	}

	private Candidate candidate(KeyValue entry) {
		SessionAccess access;
		try {
			ByteString plaintext = this.encryption.decrypt(entry.getKey(), entry.getValue());
			access = (plaintext != null) ? SessionAccess.decode(entry.getKey(), plaintext) : null;
		}
		catch (UnsupportedFormatException ex) {
			access = null;
		}
		return new Candidate(entry.getKey().substring(Keys.of(this.keys.accessPrefix()).size()), entry.getModRevision(),
				entry.getValue().size(), (access != null) ? access : UNREADABLE);
	}

	/**
	 * Deletes orphaned data keys, which remain if somebody has deleted only the access
	 * keys.
	 */
	private CompletableFuture<Long> deleteDataWithoutAccess() {
		ByteString prefix = Keys.of(this.keys.dataPrefix());
		return read(Requests.prefix(prefix).setKeysOnly(true).setLimit(PAGE_KEYS))
			.thenCompose((page) -> delete(page.stream()
				.map((data) -> new Candidate(data.getKey().substring(prefix.size()), 0, 0, UNREADABLE))
				.toList()));
	}

	/** Returns how many of the sessions were unchanged, and are deleted now. */
	private CompletableFuture<Long> delete(List<Candidate> sessions) {
		CompletableFuture<Long> deleted = CompletableFuture.completedFuture(0L);
		for (List<Candidate> batch : Lists.partition(sessions, SESSIONS_PER_TXN)) {
			TxnRequest.Builder txn = TxnRequest.newBuilder();
			batch.forEach((session) -> txn.addSuccess(deleteIfUnchanged(session)));
			deleted = deleted.thenCompose((before) -> this.writer.submit(Write.of(txn.build()).idempotent())
				.thenApply((response) -> before + response.getResponsesList()
					.stream()
					.filter((each) -> each.getResponseTxn().getSucceeded())
					.count()));
		}
		return deleted;
	}

	private RequestOp deleteIfUnchanged(Candidate session) {
		List<ByteString> all = keysOf(session);
		return Requests.op(TxnRequest.newBuilder()
			.addCompare(Requests.modifiedAt(all.get(0), session.revision()))
			.addAllSuccess(all.stream().map(Requests::deleteOp).toList())
			.build());
	}

	/** A session, as described by its access key at the given revision. */
	private record Candidate(ByteString idHash, long revision, int accessBytes, SessionAccess access) {
	}

}
