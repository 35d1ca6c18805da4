package dev.kvserver.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.coordination.QueueKeys;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import io.grpc.Status;

/**
 * A number that all instances change atomically. It is one key with decimal text, and 0
 * while that key does not exist. Get it from {@link KvCounters}.
 * <p>
 * Thread-safe. Additions that arrive during a write are combined into the next one, and
 * each receives its own result.
 */
public final class KvCounter {

	// etcd cannot add, so a write compares the last known value. An instance that writes
	// without a break always knows it, and another one would never win. So one that keeps
	// losing writes the unchanged value. The winner sees that in the key's version, and
	// pauses, each time twice as long, until somebody else has won.

	/** The first conflict only shows that the known value was old. */
	private static final int CONFLICTS_BEFORE_SIGNAL = 2;

	private static final int PAUSES_PER_TIMEOUT = 10;

	private final KvClient client;

	private final KvTimer timer;

	private final ByteString key;

	private final long timeoutNanos;

	/** Not yet in a write, in order. Guarded by this. */
	private final List<Addition> waiting = new ArrayList<>();

	/** Whether a write or a pause is in progress. Guarded by this. */
	private boolean busy;

	/** Has version 0 if the key does not exist. Only used by the current write. */
	private KeyValue known = KeyValue.getDefaultInstance();

	/** The writes that have lost in a row. Only used by the current write. */
	private int conflicts;

	/** The last pause since a conflict. Only used by the current write. */
	private long pauseNanos;

	KvCounter(KvClient client, String key) {
		this.client = client;
		this.timer = client.timer();
		this.key = Keys.of(key);
		this.timeoutNanos = TimeUnit.NANOSECONDS.convert(client.requestTimeout());
	}

	/**
	 * Reads the value from the server.
	 * @return the value
	 * @throws KvDecodeException if the key has something else than a {@code long}
	 */
	public long get() {
		KvEntry entry = this.client.get(this.key.toStringUtf8());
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
		return Responses.await(addAndGetAsync(delta));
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
	public KvIds ids(int blockSize) {
		return new KvIds(this, blockSize);
	}

	private void write() {
		List<Addition> batch;
		synchronized (this) {
			batch = this.waiting.stream().filter((addition) -> !addition.result().isDone()).toList();
			this.waiting.clear();
			this.busy = !batch.isEmpty();
		}
		if (batch.isEmpty()) {
			return;
		}
		long sent = this.timer.nanoTime();
		Responses.onDone(send(batch), (response, failure) -> {
			if (failure != null) {
				fail(batch, CallFailures.unwrap(failure));
			}
			else if (response != null && response.getSucceeded()) {
				won(batch, response.getResponses(0).getResponsePut().getPrevKv(), this.timer.nanoTime() - sent);
			}
			else if (response != null) {
				lost(batch, response.getResponses(response.getResponsesCount() - 1).getResponseRange());
			}
		});
	}

	/** The write belongs to several callers, so none of them may cancel it. */
	private CompletableFuture<TxnResponse> send(List<Addition> batch) {
		if (this.client.isClosed()) {
			return CompletableFuture.failedFuture(new IllegalStateException("The client is closed"));
		}
		boolean exists = this.known.getVersion() > 0;
		Compare absent = QueueKeys.createdAt(this.key, 0);
		Compare unchanged = absent.toBuilder()
			.setTarget(Compare.CompareTarget.VALUE)
			.setValue(this.known.getValue())
			.build();
		PutRequest.Builder put = PutRequest.newBuilder().setKey(this.key);
		TxnRequest.Builder txn = TxnRequest.newBuilder()
			.addCompare(exists ? unchanged : absent)
			.addSuccess(RequestOp.newBuilder()
				.setRequestPut(put.clone().setValue(sum(batch)).setIgnoreLease(exists).setPrevKv(true)));
		if (this.conflicts >= CONFLICTS_BEFORE_SIGNAL) {
			RequestOp.Builder signal = RequestOp.newBuilder()
				.setRequestPut(put.setIgnoreValue(true).setIgnoreLease(true));
			txn.addFailure(RequestOp.newBuilder()
				.setRequestTxn(TxnRequest.newBuilder().addCompare(absent).addFailure(signal)));
		}
		txn.addFailure(QueueKeys.get(QueueKeys.one(this.key)));
		return Responses.cleanUp(() -> this.client.background().txnAsync(txn.build()));
	}

	private ByteString sum(List<Addition> batch) {
		long value = parse(this.known);
		for (Addition addition : batch) {
			value += addition.fits(value) ? addition.delta() : 0;
		}
		return ByteString.copyFromUtf8(Long.toString(value));
	}

	/** The next write starts first, since dependent stages may wait for it. */
	private void won(List<Addition> batch, KeyValue previous, long tookNanos) {
		long value = parse(this.known);
		boolean signalled = previous.getVersion() > this.known.getVersion();
		this.known = KeyValue.newBuilder().setValue(sum(batch)).setVersion(previous.getVersion() + 1).build();
		this.conflicts = 0;
		if (signalled && tookNanos > 0) {
			this.pauseNanos = Math.min(2 * Math.max(this.pauseNanos, tookNanos),
					this.timeoutNanos / PAUSES_PER_TIMEOUT);
			pause();
		}
		else {
			write();
		}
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

	/** The timer of a closed client runs nothing, so closing also ends the pause. */
	private void pause() {
		CompletableFuture<Void> over = new CompletableFuture<>();
		Supplier<CompletableFuture<?>> end = () -> CompletableFuture.completedFuture(over.complete(null));
		this.client.closeActions().add(end);
		Responses.onDone(over, (nothing, failure) -> {
			this.client.closeActions().remove(end);
			write();
		});
		this.timer.schedule(() -> over.complete(null), Duration.ofNanos(this.pauseNanos));
		if (this.client.isClosed()) {
			over.complete(null);
		}
	}

	private void lost(List<Addition> batch, RangeResponse current) {
		KeyValue found = (current.getKvsCount() > 0) ? current.getKvs(0) : KeyValue.getDefaultInstance();
		try {
			parse(found);
		}
		catch (KvDecodeException ex) {
			fail(batch, ex);
			return;
		}
		this.known = found;
		this.conflicts++;
		this.pauseNanos = 0;
		long now = this.timer.nanoTime();
		int late = (int) batch.stream()
			.takeWhile((addition) -> now - addition.sinceNanos() > this.timeoutNanos)
			.count();
		synchronized (this) {
			this.waiting.addAll(0, batch.subList(late, batch.size()));
		}
		write();
		for (Addition addition : batch.subList(0, late)) {
			addition.result()
				.completeExceptionally(new KvConflictException("Nothing was added to the counter '"
						+ this.key.toStringUtf8() + "', since others have changed it for the whole request timeout"));
		}
	}

	private void fail(List<Addition> batch, RuntimeException failure) {
		write();
		batch.forEach((addition) -> addition.result().completeExceptionally(failure));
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
