package dev.kvserver.spring.cache.internal.store;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.client.internal.budget.Budgets;
import dev.kvserver.client.internal.budget.WriteCost;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.key.KeyFormats;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.spring.cache.internal.entry.EncodedValue;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import dev.kvserver.spring.cache.internal.local.CacheMiss;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.SimpleValueWrapper;

/**
 * The values of a shared cache in the store. Thread-safe; no method blocks.
 * <p>
 * A loaded value must not be stored if its key was evicted during the load. But deleting
 * an absent key leaves no trace that a transaction could compare. So a miss creates a
 * marker, an eviction deletes it, and the value is only stored if the marker is still the
 * same. Markers ({@code misses/books/Long:42}) and values ({@code values/books/Long:42})
 * expire with their leases, unless the {@link CacheEvictor} deletes them earlier.
 */
public final class SharedValues {

	/** The TTL of a marker. The result of a slower load is only cached locally. */
	static final Duration MARKER_TIME = Duration.ofMinutes(1);

	private static final Log logger = LogFactory.getLog(SharedValues.class);

	/**
	 * The encoding of {@code null}. Also prepended as an escape to an encoded value that
	 * starts with this byte.
	 */
	private static final ByteString NULL = ByteString.copyFrom(new byte[1]);

	/** The format level that introduced this layout of a value. */
	private static final byte LEVEL = 1;

	/** The size of the header, which holds the format level and the lease ID. */
	private static final int HEADER_BYTES = 1 + Long.BYTES;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final ValueEncryption encryption;

	private final Budget budget;

	private final String values;

	private final String misses;

	private volatile Duration timeToLive;

	private final KvCodec<Object> codec;

	private final AtomicBoolean warned = new AtomicBoolean();

	private final Throttle formatWarnings = new Throttle(Duration.ofMinutes(1));

	public SharedValues(StoreReader reader, StoreWriter writer, ClientScheduler scheduler, ValueEncryption encryption,
			Budgets budgets, String prefix, String cache, Duration timeToLive, KvCodec<Object> codec) {
		this.reader = reader;
		this.writer = writer;
		this.scheduler = scheduler;
		this.encryption = encryption;
		this.budget = budgets.get(BudgetKind.CACHES, prefix);
		this.values = prefix + "values/" + cache + "/";
		this.misses = prefix + "misses/" + cache + "/";
		this.timeToLive = timeToLive;
		this.codec = codec;
	}

	/**
	 * The result of a lookup.
	 *
	 * @param miss the lookup, with the revision of the response
	 * @param value the value that was found, or {@code null} if there is none
	 * @param remainingNanos the time until the value expires
	 */
	public record LookupResult(CacheMiss miss, @Nullable ValueWrapper value, long remainingNanos) {

		/** Returns the result of a lookup in this instance, without the store. */
		public static LookupResult local(CacheMiss miss, @Nullable ValueWrapper value) {
			return new LookupResult(miss, value, 0);
		}

		public static LookupResult nothing(CacheMiss miss) {
			return local(miss, null);
		}

	}

	public void setTimeToLive(Duration timeToLive) {
		this.timeToLive = timeToLive;
	}

	public boolean hasRoom() {
		return this.budget.hasRoom();
	}

	public CompletableFuture<LookupResult> read(CacheMiss miss) {
		return this.reader.readAsync(TxnRequest.newBuilder().addSuccess(Requests.getOp(valueKey(miss))).build())
			.thenApply((response) -> found(miss, response, 0));
	}

	/** Reads a value, and creates a marker unless one exists already. */
	CompletableFuture<LookupResult> mark(CacheMiss miss) {
		Write.Transaction txn = expiring(MARKER_TIME,
				(lease) -> TxnRequest.newBuilder()
					.addSuccess(Requests.getOp(valueKey(miss)))
					.addSuccess(Requests.putOp(markerKey(miss), ByteString.EMPTY, lease))
					.addSuccess(Requests.getOp(markerKey(miss))));
		return submit(txn.idempotent(), markerKey(miss).size()).thenApply((response) -> found(miss, response,
				response.getResponses(2).getResponseRange().getKvs(0).getCreateRevision()));
	}

	private LookupResult found(CacheMiss before, TxnResponse response, long marker) {
		CacheMiss miss = before.marked(response.getHeader().getRevision(), marker);
		RangeResponse range = response.getResponses(0).getResponseRange();
		try {
			return (range.getKvsCount() > 0) ? decode(miss, range.getKvs(0)) : LookupResult.nothing(miss);
		}
		catch (UnsupportedFormatException ex) {
			if (this.formatWarnings.tryAcquire()) {
				logger.warn("A shared value is loaded again, and only cached in this instance. " + ex.getMessage());
			}
			return LookupResult.nothing(miss.localOnly());
		}
		catch (RuntimeException ex) {
			String message = "The cached value " + this.values + miss.id() + " cannot be read, and is loaded again";
			if (this.warned.compareAndSet(false, true)) {
				logger.warn(message + ". Further ones of this cache are logged at the level DEBUG", ex);
			}
			else {
				logger.debug(message, ex);
			}
			return LookupResult.nothing(miss);
		}
	}

	/** The server may still have a value whose deadline has passed. */
	private LookupResult decode(CacheMiss miss, KeyValue stored) {
		ByteString plaintext = this.encryption.decrypt(stored.getKey(), stored.getValue());
		if (plaintext == null) {
			return LookupResult.nothing(miss);
		}
		ByteBuffer header = plaintext.asReadOnlyByteBuffer();
		KeyFormats.require(LEVEL, Byte.toUnsignedInt(header.get()), "The cached value", stored.getKey());
		Instant deadline = DeadlineLeases.deadline(header.getLong());
		Duration remaining = (deadline != null) ? Duration.between(this.scheduler.timer().now(), deadline)
				: this.timeToLive;
		if (remaining.compareTo(Duration.ZERO) <= 0) {
			return LookupResult.nothing(miss);
		}
		ByteString bytes = plaintext.substring(HEADER_BYTES);
		EncodedValue value = bytes.equals(NULL) ? null
				: new EncodedValue(this.codec, bytes.substring(bytes.startsWith(NULL) ? 1 : 0));
		// A value that cannot be read must be a miss, and not fail each hit.
		EncodedValue.decode(value);
		return new LookupResult(miss, new SimpleValueWrapper(value), TimeUnit.NANOSECONDS.convert(remaining));
	}

	/** Returns the bytes to store for an {@link EncodedValue} or {@code null}. */
	static ByteString bytes(@Nullable Object kept) {
		if (kept instanceof EncodedValue value) {
			return value.bytes().startsWith(NULL) ? NULL.concat(value.bytes()) : value.bytes();
		}
		return NULL;
	}

	/** Stores a loaded value, unless its key was evicted or set since the miss. */
	public CompletableFuture<TxnResponse> fill(CacheMiss miss, ByteString value) {
		Write.Transaction txn = expiring(this.timeToLive,
				(lease) -> TxnRequest.newBuilder()
					.addCompare(Requests.createdAt(markerKey(miss), miss.marker()))
					.addCompare(Requests.notModifiedAfter(valueKey(miss), miss.revision()))
					.addSuccess(putOp(miss, value, lease)));
		return submit(txn.idempotent(), valueKey(miss).size() + value.size());
	}

	/**
	 * Sets a value. If the miss has a marker and the key has been evicted since the miss,
	 * the value may be stale, so the key is deleted instead.
	 * @param evicts whether the put also counts as an eviction for earlier misses
	 */
	public CompletableFuture<TxnResponse> put(CacheMiss miss, ByteString value, boolean evicts,
			RequestOp announcement) {
		Write.Transaction txn = expiring(this.timeToLive, (lease) -> TxnRequest.newBuilder()
			.addAllCompare(
					(miss.marker() > 0) ? List.of(Requests.createdAt(markerKey(miss), miss.marker())) : List.of())
			.addSuccess(putOp(miss, value, lease))
			.addAllSuccess(evicts ? List.of(deleteOp(this.misses, miss.id())) : List.of())
			.addSuccess(announcement)
			.addFailure(deleteOp(this.values, miss.id()))
			// A load that is running may have read the old value.
			.addFailure(deleteOp(this.misses, miss.id()))
			.addFailure(announcement));
		return submit(txn.atMostOnce(WriteEvidence.NONE), valueKey(miss).size() + value.size());
	}

	private Write.Transaction expiring(Duration time, LongFunction<TxnRequest.Builder> txn) {
		return Write.expiring(this.scheduler.timer().now().plus(time), (lease) -> txn.apply(lease).build());
	}

	private CompletableFuture<TxnResponse> submit(Write write, int bytes) {
		return this.writer.submit(write.within(this.budget, WriteCost.ofNewKey(bytes)));
	}

	/** Sets a value, unless another value has been stored since the miss. */
	CompletableFuture<TxnResponse> putIfStillAbsent(CacheMiss miss, ByteString value, RequestOp announcement) {
		Write.Transaction txn = expiring(this.timeToLive,
				(lease) -> TxnRequest.newBuilder()
					.addCompare(Requests.notModifiedAfter(valueKey(miss), miss.revision()))
					.addSuccess(putOp(miss, value, lease))
					.addSuccess(announcement));
		return submit(txn.atMostOnce(new WriteEvidence(miss.revision(), true)), valueKey(miss).size() + value.size());
	}

	/**
	 * Evicts one entry or all entries. The transaction's success indicates whether a
	 * value existed, since after a lost response only the success can be determined, not
	 * the number of deleted keys.
	 */
	public CompletableFuture<TxnResponse> evictIfPresent(EntryId id, RequestOp announcement) {
		RequestOp deletion = deleteOp(this.values, id);
		DeleteRangeRequest keys = deletion.getRequestDeleteRange();
		// A range comparison must hold for every key in the range, so it cannot ignore
		// the expired keys.
		Compare present = id.equals(EntryId.ALL) ? Requests.createdAt(keys.getKey(), 0)
			.toBuilder()
			.setRangeEnd(keys.getRangeEnd())
			.setResult(Compare.CompareResult.GREATER)
			.build() : Expiry.notExpired(this.scheduler.timer(), keys.getKey());
		// An abandoned attempt that arrives late also runs the failure branch, so that
		// branch must not delete an unexpired value.
		TxnRequest deleteExpired = TxnRequest.newBuilder().addCompare(present).addFailure(deletion).build();
		TxnRequest txn = TxnRequest.newBuilder()
			.addCompare(present)
			.addAllSuccess(evict(id))
			.addSuccess(announcement)
			.addFailure(Requests.op(deleteExpired))
			.addFailure(deleteOp(this.misses, id))
			.addFailure(announcement)
			.build();
		return this.writer.submit(Write.of(txn).atMostOnce(WriteEvidence.NONE));
	}

	/** The operations that evict one entry or all entries. */
	public List<RequestOp> evict(EntryId id) {
		return List.of(deleteOp(this.values, id), deleteOp(this.misses, id));
	}

	/**
	 * Encrypts the lease ID, which contains the deadline, together with the value.
	 * Otherwise, a client could extend the value's lifetime by attaching another lease.
	 */
	private RequestOp putOp(CacheMiss miss, ByteString value, long lease) {
		ByteString key = valueKey(miss);
		ByteString plaintext = ByteString.copyFrom(ByteBuffer.allocate(HEADER_BYTES).put(LEVEL).putLong(lease).flip())
			.concat(value);
		return Requests.putOp(key, this.encryption.encrypt(key, plaintext), lease);
	}

	private ByteString valueKey(CacheMiss miss) {
		return ByteString.copyFromUtf8(this.values + miss.id());
	}

	private ByteString markerKey(CacheMiss miss) {
		return ByteString.copyFromUtf8(this.misses + miss.id());
	}

	/** Deletes an entry, or {@link EntryId#ALL}, below a prefix. */
	private static RequestOp deleteOp(String prefix, EntryId id) {
		return id.equals(EntryId.ALL) ? Requests.op(Requests.deletePrefix(Keys.of(prefix)))
				: Requests.deleteOp(Keys.of(prefix + id));
	}

}
