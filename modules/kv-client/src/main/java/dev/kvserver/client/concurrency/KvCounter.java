package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvConflictException;
import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.PredecessorWait;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.spi.KvTimer;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import io.grpc.Status;

import static java.util.Objects.requireNonNull;

/**
 * A number that all instances change atomically. It is one key with decimal text, and 0
 * while that key does not exist. Get it from {@link KvCounters}.
 * <p>
 * Thread-safe. Additions that arrive during a write are combined into the next one, and
 * each receives its own result.
 */
public final class KvCounter {

	// etcd cannot add, so a write compares the last known value. An instance that writes
	// without a break always knows it, and a slower one would never win. So one that
	// loses often reserves the next write with a key, whose deletion the others wait for.
	// The key has a short lease that is not renewed. It only serves fairness: the
	// comparison of the value alone makes each write correct.

	private static final int CONFLICTS_BEFORE_RESERVING = 4;

	private static final Duration RESERVATION_TIME_TO_LIVE = Duration.ofSeconds(2);

	private final ClientContext client;

	private final KvTimer timer;

	private final ByteString key;

	private final ByteString reservationPrefix;

	private final ByteString reservation;

	private final long timeoutNanos;

	/** Not yet in a write, in order. Guarded by this. */
	private final List<Addition> waiting = new ArrayList<>();

	/** Whether a write, or what it waits for, is in progress. Guarded by this. */
	private boolean busy;

	/** Has version 0 if the key does not exist. Only used by the current write. */
	private KeyValue known = KeyValue.getDefaultInstance();

	/** The number of consecutive conflicts. Only used by the current write. */
	private int conflicts;

	/** The lease for a reservation, 0 for none. Only used by the current write. */
	private long lease;

	/** Whether the reservation has that lease. Only used by the current write. */
	private boolean reserved;

	KvCounter(ClientContext client, String key) {
		this.client = client;
		this.timer = client.timer();
		this.key = Keys.of(key);
		this.reservationPrefix = LockKeys.prefix(Keys.after(this.key));
		this.reservation = this.reservationPrefix.concat(Keys.of("next"));
		this.timeoutNanos = TimeUnit.NANOSECONDS.convert(client.requestTimeout());
	}

	/**
	 * Reads the value from the server.
	 * @return the value
	 * @throws KvDecodeException if the key has something else than a {@code long}
	 */
	public long get() {
		KvEntry entry = Futures.await(this.client.getAsync(this.key.toStringUtf8()));
		return (entry != null) ? parse(entry) : 0;
	}

	/**
	 * Adds 1, like {@link #addAndGet}.
	 * @return the new value
	 */
	public long incrementAndGet() {
		return addAndGet(1);
	}

	/**
	 * Adds a number, and blocks until that is durable. A write is only repeated if it
	 * certainly had no effect.
	 * @param delta the number, which may be negative
	 * @return the new value
	 * @throws KvDecodeException if the key has something else than a {@code long}
	 * @throws KvConflictException if other writers have won for the whole request timeout
	 * @throws KvException if the sum is not a {@code long}, or the request fails. If the
	 * outcome is unknown, the number is added once or not at all
	 */
	public long addAndGet(long delta) {
		return Futures.await(addAndGetAsync(delta));
	}

	/**
	 * Adds a number without blocking. A dependent stage that blocks delays the results of
	 * the additions in the same write.
	 * @param delta the number, which may be negative
	 * @return the new value; fails like {@link #addAndGet}
	 */
	public CompletableFuture<Long> addAndGetAsync(long delta) {
		Addition addition = new Addition(delta, this.timer.nanoTime(), new CompletableFuture<>());
		boolean idle;
		synchronized (this) {
			this.waiting.add(addition);
			idle = !this.busy;
			this.busy = true;
		}
		if (idle) {
			write();
		}
		return addition.result();
	}

	/**
	 * Creates a source of unique numbers. Keep it, since each one has a block of its own.
	 * @param blockSize how many numbers one write reserves, above 0
	 * @return the source
	 */
	public KvIdGenerator idGenerator(int blockSize) {
		return new KvIdGenerator(this, blockSize);
	}

	private void write() {
		List<Addition> batch;
		long unused = 0;
		synchronized (this) {
			batch = this.waiting.stream().filter((addition) -> !addition.result().isDone()).toList();
			this.waiting.clear();
			if (batch.isEmpty()) {
				unused = resetConflicts();
				this.busy = false;
			}
		}
		if (batch.isEmpty()) {
			revoke(unused);
			return;
		}
		Futures.onDone(send(batch), (response, failure) -> {
			if (response == null) {
				onFailure(batch, Futures.unwrap(requireNonNull(failure)));
			}
			else if (response.getSucceeded()) {
				onCommitted(batch);
			}
			else {
				onConflict(batch, response);
			}
		});
	}

	/** The write belongs to several callers, so none of them may cancel it. */
	private CompletableFuture<TxnResponse> send(List<Addition> batch) {
		if (this.client.isClosed()) {
			return CompletableFuture.failedFuture(new IllegalStateException("The client is closed"));
		}
		boolean exists = this.known.getVersion() > 0;
		Compare absent = Requests.createdAt(this.key, 0);
		Compare unchanged = Requests.hasValue(this.key, this.known.getValue());
		PutRequest.Builder put = PutRequest.newBuilder().setKey(this.key).setValue(sum(batch)).setIgnoreLease(exists);
		TxnRequest.Builder txn = TxnRequest.newBuilder()
			.addCompare(exists ? unchanged : absent)
			.addSuccess(RequestOp.newBuilder().setRequestPut(put));
		Compare unreserved = Requests.createdAt(this.reservation, 0);
		if (this.reserved) {
			txn.addSuccess(Requests.deleteOp(this.reservation));
		}
		else {
			txn.addCompare(unreserved);
		}
		if (this.lease != 0) {
			RequestOp reserve = Requests.putOp(this.reservation, ByteString.EMPTY, this.lease);
			txn.addFailure(Requests.op(Requests.txnIf(unreserved, reserve)));
		}
		txn.addFailure(Requests.getOp(this.reservation)).addFailure(Requests.getOp(this.key));
		return Futures.detached(() -> this.client.background().txnAsync(txn.build()));
	}

	private ByteString sum(List<Addition> batch) {
		long value = parse(this.known);
		for (Addition addition : batch) {
			value += addition.fits(value) ? addition.delta() : 0;
		}
		return ByteString.copyFromUtf8(Long.toString(value));
	}

	/** The next write starts first, since dependent stages may wait for it. */
	private void onCommitted(List<Addition> batch) {
		long value = parse(this.known);
		this.known = KeyValue.newBuilder().setValue(sum(batch)).setVersion(1).build();
		revoke(resetConflicts());
		write();
		for (Addition addition : batch) {
			if (addition.fits(value)) {
				value += addition.delta();
				addition.result().complete(value);
			}
			else {
				addition.result().completeExceptionally(overflow(value, addition.delta()));
			}
		}
	}

	private KvException overflow(long value, long delta) {
		return new KvException(Status.Code.OUT_OF_RANGE, "The counter '%s' is %d, and would overflow by adding %d"
			.formatted(this.key.toStringUtf8(), value, delta), null);
	}

	private void onConflict(List<Addition> batch, TxnResponse response) {
		KeyValue holder = found(response, response.getResponsesCount() - 2);
		KeyValue current = found(response, response.getResponsesCount() - 1);
		try {
			parse(current);
		}
		catch (KvDecodeException ex) {
			onFailure(batch, ex);
			return;
		}
		this.known = current;
		this.reserved = this.lease != 0 && holder.getLease() == this.lease;
		if (holder.getVersion() > 0 && !this.reserved) {
			repeat(batch, awaitReservation(holder));
		}
		else if (++this.conflicts >= CONFLICTS_BEFORE_RESERVING && this.lease == 0) {
			repeat(batch, grantLease());
		}
		else {
			repeat(batch, CompletableFuture.completedFuture(null));
		}
	}

	private static KeyValue found(TxnResponse response, int index) {
		RangeResponse read = response.getResponses(index).getResponseRange();
		return (read.getKvsCount() > 0) ? read.getKvs(0) : KeyValue.getDefaultInstance();
	}

	private CompletableFuture<?> awaitReservation(KeyValue holder) {
		PredecessorWait predecessors = new PredecessorWait(this.client.background().store(), this.reservationPrefix,
				holder.getCreateRevision() + 1);
		return new RequestTimeout(RESERVATION_TIME_TO_LIVE, false).withTimeout(Futures.detached(predecessors::await))
			.whenComplete((nothing, failure) -> predecessors.abort(new CancellationException()));
	}

	private CompletableFuture<?> grantLease() {
		return this.client
			.withTimeout(Futures.detached(
					() -> this.client.background().store().leaseGrant(Requests.leaseGrant(RESERVATION_TIME_TO_LIVE))))
			.thenAccept((granted) -> this.lease = granted.getID());
	}

	/** Writes again after a step, which may fail. The last write had no effect. */
	private void repeat(List<Addition> batch, CompletableFuture<?> step) {
		long now = this.timer.nanoTime();
		int expired = (int) batch.stream()
			.takeWhile((addition) -> now - addition.sinceNanos() > this.timeoutNanos)
			.count();
		synchronized (this) {
			this.waiting.addAll(0, batch.subList(expired, batch.size()));
		}
		Futures.onDone(step, (result, failure) -> write());
		for (Addition addition : batch.subList(0, expired)) {
			addition.result()
				.completeExceptionally(new KvConflictException("Nothing was added to the counter '"
						+ this.key.toStringUtf8() + "', since others have changed it for the whole request timeout"));
		}
	}

	private void onFailure(List<Addition> batch, RuntimeException failure) {
		revoke(resetConflicts());
		if (Futures.failedWith(failure, EtcdError.LEASE_NOT_FOUND)) {
			repeat(batch, CompletableFuture.completedFuture(null));
			return;
		}
		write();
		batch.forEach((addition) -> addition.result().completeExceptionally(failure));
	}

	/** Returns the lease that is no longer needed, or 0. */
	private long resetConflicts() {
		long unused = this.lease;
		this.lease = 0;
		this.reserved = false;
		this.conflicts = 0;
		return unused;
	}

	@SuppressWarnings("FutureReturnValueIgnored") // it also expires by itself
	private void revoke(long unused) {
		if (unused != 0) {
			Futures.detached(() -> this.client.background().store().leaseRevoke(Requests.leaseRevoke(unused)));
		}
	}

	private static long parse(KeyValue pair) {
		return (pair.getVersion() > 0) ? parse(KvEntry.of(pair)) : 0;
	}

	private static long parse(KvEntry entry) {
		try {
			return Long.parseLong(entry.text());
		}
		catch (NumberFormatException ex) {
			throw new KvDecodeException(entry,
					new IllegalArgumentException("A counter must be a decimal number of 64 bits"));
		}
	}

	/** A call that waits for its result. */
	private record Addition(long delta, long sinceNanos, CompletableFuture<Long> result) {

		boolean fits(long value) {
			return (this.delta > 0) ? value <= Long.MAX_VALUE - this.delta : value >= Long.MIN_VALUE - this.delta;
		}

	}

}
