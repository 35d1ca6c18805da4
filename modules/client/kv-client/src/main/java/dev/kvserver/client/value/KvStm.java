package dev.kvserver.client.value;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvConflictException;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.PagedRead;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.update.BufferedWrite;
import dev.kvserver.client.internal.update.Change;
import dev.kvserver.client.internal.update.NestedWrites;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * Reads and writes values within a transaction. The function that you pass to
 * {@link KvStm#atomically} receives an object of this class for each of its attempts. The
 * name stands for software transactional memory, as in the package {@code concurrency} of
 * etcd's Go client.
 * <p>
 * All reads see the store at the revision of the first read, together with the attempt's
 * own writes. The writes are collected until the function returns. The server then
 * applies them together, but only if none of the keys that were read has changed.
 * <p>
 * By default, a transaction can read 128 keys and write 128 keys. The server's setting
 * {@code max-txn-ops} changes that limit.
 * <p>
 * An object is only valid while the function runs, and is not thread-safe. Each read
 * blocks, at most for the request timeout.
 */
public final class KvStm {

	/** How long conflicts are retried by default. */
	static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

	private static final Duration INITIAL_BACKOFF = Duration.ofMillis(1);

	private static final Duration MAX_BACKOFF = Duration.ofMillis(50);

	/**
	 * The maximum total size of the values that the server is asked to return if a commit
	 * conflicts. If the values are larger, the next attempt reads the values one by one,
	 * since the response size is limited.
	 */
	private static final long MAX_RETURNED_BYTES = 1 << 20;

	private final KvClient client;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final NestedWrites nestedWrites;

	/**
	 * The values that need not be read, such as those that the server returned when the
	 * previous attempt ended in a conflict.
	 */
	private final Map<ByteString, RangeResponse> returned = new HashMap<>();

	/** The keys whose values the server returns if this attempt conflicts. */
	private List<ByteString> requested = List.of();

	/** The response to a conflicting commit. It contains the requested keys' values. */
	private @Nullable TxnResponse conflict;

	/**
	 * The entries as read from the server; {@code null} for a key that does not exist.
	 */
	private final Map<ByteString, @Nullable KvEntry> stored = new HashMap<>();

	/** The keys that existed and had not expired when they were read. */
	private final Map<ByteString, KvEntry> live = new HashMap<>();

	private final Map<ByteString, BufferedWrite> writes = new LinkedHashMap<>();

	/** The keys whose {@link #update} function is currently running. */
	private final Set<ByteString> updating = new HashSet<>();

	private final List<KvOwnership> ownerships = new ArrayList<>();

	/** The revision of the first read, or 0 before that read. */
	private long revision;

	/** Whether {@link #revision} is no longer available on the server. */
	private boolean revisionLost;

	private boolean ended;

	private KvStm(KvClient client) {
		this.client = client;
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader();
		this.writer = parts.writer();
		this.scheduler = parts.scheduler();
		this.nestedWrites = parts.updates().nestedWrites();
	}

	/**
	 * Runs a function over several keys as one serializable transaction. If the function
	 * throws an exception, nothing is written.
	 * <p>
	 * If another client changes a key that the function has read, the function is called
	 * again, for up to 30 seconds. So the function should have no side effects. The
	 * function is not called again after a failed request. After a timeout, the
	 * transaction's outcome is {@link KvException#isOutcomeUnknown() unknown}.
	 * <p>
	 * If the function reads a key, it must not use the same client to write that key
	 * outside the transaction. Doing so causes an {@link IllegalStateException}.
	 * @param <R> the type of the result
	 * @param client the client
	 * @param function reads and writes through its argument, on the calling thread
	 * @return the result of the function's last call, once the writes are durable
	 * @throws KvConflictException if every attempt ended in a conflict
	 */
	public static <R extends @Nullable Object> R atomically(KvClient client, Function<KvStm, R> function) {
		return atomically(client, DEFAULT_TIMEOUT, function);
	}

	/**
	 * Runs a function like {@link #atomically(KvClient, Function)}, with a custom
	 * timeout.
	 * @param <R> the type of the result
	 * @param client the client
	 * @param timeout how long conflicts are retried; 0 for a single attempt
	 * @param function reads and writes through its argument, on the calling thread
	 * @return the result of the function's last call, once the writes are durable
	 * @throws KvConflictException if every attempt ended in a conflict
	 */
	public static <R extends @Nullable Object> R atomically(KvClient client, Duration timeout,
			Function<KvStm, R> function) {
		return run(new KvStm(client), timeout, function);
	}

	/**
	 * Runs a function that only reads one key, and always writes if that key is absent.
	 * The write compares the key, so a local read is enough to find it absent.
	 */
	static boolean expectingAbsent(KvClient client, ByteString key, Function<KvStm, Boolean> function) {
		KvStm first = new KvStm(client);
		if (first.reader.isEmbedded()) {
			RangeResponse local = first.reader
				.range(RangeRequest.newBuilder().setKey(key).setCountOnly(true).setSerializable(true).build());
			if (local.getCount() == 0) {
				first.returned.put(key, local);
			}
		}
		return run(first, DEFAULT_TIMEOUT, function);
	}

	private static <R extends @Nullable Object> R run(KvStm first, Duration timeout, Function<KvStm, R> function) {
		long begin = System.nanoTime();
		Backoff backoff = new Backoff(INITIAL_BACKOFF, MAX_BACKOFF, ThreadLocalRandom.current().nextLong());
		KvStm attempt = first;
		for (int attempts = 1;; attempts++) {
			try {
				R result = attempt.call(function);
				if (!attempt.revisionLost && attempt.commit()) {
					return result;
				}
			}
			catch (RuntimeException ex) {
				if (!attempt.revisionLost) {
					throw ex;
				}
			}
			finally {
				attempt.ended = true;
			}
			if (System.nanoTime() - begin >= TimeUnit.NANOSECONDS.convert(timeout)) {
				throw new KvConflictException(
						"Others have changed the keys of the transaction in each of %d attempts: %s".formatted(attempts,
								attempt.stored.keySet().stream().map(ByteString::toStringUtf8).toList()));
			}
			attempt = attempt.next(backoff);
		}
	}

	private <R extends @Nullable Object> R call(Function<KvStm, R> function) {
		return this.nestedWrites.<R>call(this.stored.keySet(), () -> function.apply(this));
	}

	/**
	 * Creates the next attempt. After a conflict, the server can return the current
	 * values, but they would be stale after a backoff. So two kinds of attempts
	 * alternate: one uses the returned values immediately, and the other backs off and
	 * then reads the keys again.
	 */
	private KvStm next(Backoff backoff) {
		KvStm next = new KvStm(this.client);
		TxnResponse response = this.conflict;
		if (response == null || this.requested.isEmpty()) {
			pause(backoff.next());
			return next;
		}
		next.revision = response.getHeader().getRevision();
		int index = response.getResponsesCount() - this.requested.size();
		for (ByteString key : this.requested) {
			next.returned.put(key, response.getResponses(index++).getResponseRange());
		}
		return next;
	}

	private static void pause(Duration time) {
		LockSupport.parkNanos(time.toNanos());
		if (Thread.interrupted()) {
			throw KvException.interrupted(new InterruptedException());
		}
	}

	/**
	 * Reads a value.
	 * @param <T> the type of the value
	 * @param values the view that contains the key; must belong to the same client
	 * @param key the key without the prefix
	 * @return the value, or {@code null} if there is none
	 * @throws KvDecodeException if it cannot be decoded
	 */
	public <T> @Nullable T get(KvValues<T> values, String key) {
		KvEntry entry = current(name(values, key));
		return (entry != null) ? values.typed(entry).value() : null;
	}

	/**
	 * Finds out whether a key has a value, without decoding it.
	 * @param values the view that contains the key; must belong to the same client
	 * @param key the key without the prefix
	 * @return whether there is a value
	 * @throws KvDecodeException if it cannot be decrypted
	 */
	public boolean exists(KvValues<?> values, String key) {
		KvEntry entry = current(name(values, key));
		if (entry != null) {
			values.decrypt(entry);
		}
		return entry != null;
	}

	/**
	 * Sets a value that does not expire.
	 * @param <T> the type of the value
	 * @param values the view that contains the key; must belong to the same client
	 * @param key the key without the prefix
	 * @param value the value, which is encoded immediately
	 */
	public <T> void put(KvValues<T> values, String key, T value) {
		add(BufferedWrite.put(name(values, key), values.toStored(key, value), null));
	}

	/**
	 * Sets a value that expires.
	 * @param <T> the type of the value
	 * @param values the view that contains the key; must belong to the same client
	 * @param key the key without the prefix
	 * @param value the value, which is encoded immediately
	 * @param timeToLive measured from the commit; see {@link KvValues}
	 */
	public <T> void put(KvValues<T> values, String key, T value, Duration timeToLive) {
		add(BufferedWrite.put(name(values, key), values.toStored(key, value),
				Objects.requireNonNull(timeToLive, "timeToLive")));
	}

	/**
	 * Changes a value. The value keeps its expiry time. If its bytes stay the same,
	 * nothing is written.
	 * @param <T> the type of the value
	 * @param values the view that contains the key; must belong to the same client
	 * @param key the key without the prefix
	 * @param function gets the value or {@code null}, and returns the new one, or
	 * {@code null} to delete it
	 * @return the result of the function
	 * @throws KvDecodeException if the value cannot be decoded
	 */
	public <T> @Nullable T update(KvValues<T> values, String key, UnaryOperator<@Nullable T> function) {
		ByteString name = name(values, key);
		KvEntry before = current(name);
		checkNotUpdating(name);
		BufferedWrite own = this.writes.get(name);
		this.updating.add(name);
		Change<@Nullable T> change;
		try {
			change = values.change(function, name, before, own == null, null);
		}
		finally {
			this.updating.remove(name);
		}
		BufferedWrite write = BufferedWrite.of(name, change, before != null, own);
		if (write != null) {
			add(write);
		}
		return change.result();
	}

	/**
	 * Deletes a value, if there is one.
	 * @param values the view that contains the key; must belong to the same client
	 * @param key the key without the prefix
	 */
	public void delete(KvValues<?> values, String key) {
		add(BufferedWrite.delete(name(values, key)));
	}

	/**
	 * Makes the transaction commit only if a lock or a leadership is still held.
	 * Otherwise, the transaction fails with a {@link KvConflictException}, and is not
	 * retried.
	 * @param ownership a lock or a leadership of the same client
	 */
	public void require(KvOwnership ownership) {
		checkRunning();
		this.ownerships.add(ownership);
	}

	private ByteString name(KvValues<?> values, String key) {
		checkRunning();
		return values.name(this.client, key);
	}

	private void checkRunning() {
		if (this.ended) {
			throw new IllegalStateException("The function of this transaction has returned");
		}
	}

	/**
	 * Rejects a write to a key whose update function is running, since the function's
	 * result would silently overwrite that write.
	 */
	private void checkNotUpdating(ByteString key) {
		if (this.updating.contains(key)) {
			throw NestedWrites.refusal(key);
		}
	}

	private void add(BufferedWrite write) {
		checkNotUpdating(write.key());
		this.writes.put(write.key(), write);
	}

	/**
	 * Returns the entry as this transaction sees it. If the transaction has written the
	 * value, the entry has no revisions yet.
	 */
	private @Nullable KvEntry current(ByteString key) {
		BufferedWrite own = this.writes.get(key);
		if (own == null) {
			return read(key);
		}
		ByteString value = own.value();
		return (value != null) ? KvEntry.of(key, value, 0, 0, 1, 0) : null;
	}

	private @Nullable KvEntry read(ByteString key) {
		if (!this.stored.containsKey(key)) {
			this.nestedWrites.checkRead(key);
			RangeResponse response = Objects.requireNonNullElseGet(this.returned.get(key), () -> range(key));
			KvEntry entry = (response.getKvsCount() > 0) ? KvEntry.of(response.getKvs(0)) : null;
			this.stored.put(key, entry);
			if (entry != null && !Expiry.isExpired(this.scheduler.timer(), entry)) {
				this.live.put(key, entry);
			}
			if (this.revision == 0) {
				this.revision = response.getHeader().getRevision();
			}
		}
		return this.live.get(key);
	}

	private RangeResponse range(ByteString key) {
		try {
			return this.reader.range(RangeRequest.newBuilder().setKey(key).setRevision(this.revision).build());
		}
		catch (KvException ex) {
			this.revisionLost |= PagedRead.isRevisionLost(ex);
			throw ex;
		}
	}

	/** Returns {@code false} after a conflict. */
	private boolean commit() {
		if (this.writes.isEmpty() && this.ownerships.isEmpty()) {
			return true;
		}
		this.writes.keySet().forEach(this.nestedWrites::checkWrite);
		long bytes = this.live.values().stream().mapToLong((entry) -> entry.value().size()).sum();
		if (this.returned.isEmpty() && bytes <= MAX_RETURNED_BYTES) {
			this.requested = List.copyOf(this.stored.keySet());
		}
		List<Instant> deadlines = BufferedWrite.deadlines(this.writes.values(), this.scheduler.timer().now());
		TxnResponse response = this.writer
			.execute(Write.expiring(deadlines, this::request).atMostOnce(new WriteEvidence(this.revision, false)));
		if (!response.getSucceeded() && !this.ownerships.isEmpty()
				&& !response.getResponses(0).getResponseTxn().getSucceeded()) {
			throw new KvConflictException("The transaction requires a lock or a leadership that is lost: "
					+ this.ownerships.stream().map(KvOwnership::name).toList());
		}
		this.conflict = response.getSucceeded() ? null : response;
		return response.getSucceeded();
	}

	private TxnRequest request(LongSupplier leases) {
		TxnRequest.Builder request = TxnRequest.newBuilder();
		this.stored.forEach((key, entry) -> request
			.addCompare(Requests.modifiedAt(key, (entry != null) ? entry.modRevision() : 0)));
		this.writes.values().forEach((write) -> request.addSuccess(write.toOp(leases)));
		if (!this.ownerships.isEmpty()) {
			List<Compare> held = this.ownerships.stream().map(KvOwnership::condition).toList();
			// The failure branch checks the ownerships again, to distinguish a lost
			// ownership from a conflict.
			request.addAllCompare(held).addFailure(Requests.op(TxnRequest.newBuilder().addAllCompare(held).build()));
		}
		this.requested.forEach((key) -> request.addFailure(Requests.getOp(key)));
		return request.build();
	}

}
