package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Marker;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvConflictException;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.update.Conflicts;
import dev.kvserver.client.internal.update.KeyQueues;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * A number that all instances change atomically, like an {@code AtomicLong}. Get it from
 * {@link KvCounters}. A counter that was never written, was deleted or has expired is 0.
 * <p>
 * A counter begins as one key with a decimal number. Instances that write the same key at
 * the same time have to retry their writes. So an instance that runs into contention
 * moves to an additional key, which is called a cell. A counter has up to 64 cells, and
 * its value is the sum of its first key and its cells. Whether or not the counter has
 * cells, each operation sees all additions that completed before the operation began.
 * <p>
 * This class is thread-safe. Additions that arrive during a write are combined into the
 * next write, and each of them still receives its own result.
 */
public final class KvCounter {

	private final StoreReader reader;

	private final StoreWriter writer;

	private final KeyQueues keyQueues;

	private final ClientScheduler scheduler;

	private final ByteString key;

	KvCounter(StoreReader reader, StoreWriter writer, KeyQueues keyQueues, ClientScheduler scheduler, String key) {
		this.reader = reader;
		this.writer = writer;
		this.keyQueues = keyQueues;
		this.scheduler = scheduler;
		this.key = Keys.of(key);
	}

	/**
	 * Reads the value from the server.
	 * @return the value
	 * @throws KvDecodeException if one of the counter's keys contains something other
	 * than a {@code long}
	 */
	public long get() {
		return read().live(this.scheduler.timer()).sum();
	}

	/**
	 * Adds 1, like {@link #addAndGet}.
	 * @return the new value
	 */
	public long incrementAndGet() {
		return addAndGet(1);
	}

	/**
	 * Adds a number, and blocks until the write is durable. A write is only retried if it
	 * certainly had no effect.
	 * <p>
	 * An addition that would overflow is rejected. The check uses the last value that
	 * this instance has seen, so additions in other cells can still make the value wrap
	 * around.
	 * @param delta the number, which may be negative
	 * @return the new value
	 * @throws KvDecodeException if one of the counter's keys contains something other
	 * than a {@code long}
	 * @throws KvConflictException if the write kept conflicting with other writers for
	 * the whole request timeout
	 * @throws KvException if the sum overflows a {@code long}, or the request fails. If
	 * the outcome is unknown, the number is added once or not at all
	 */
	public long addAndGet(long delta) {
		return BlockingCall.run(() -> addAndGetAsync(delta));
	}

	/**
	 * Adds a number without blocking. If a dependent stage blocks, it delays the results
	 * of the other additions that were combined into the same write.
	 * @param delta the number, which may be negative
	 * @return the new value; fails like {@link #addAndGet}
	 */
	public CompletableFuture<Long> addAndGetAsync(long delta) {
		CellWriter.Addition addition = new CellWriter.Addition(delta,
				() -> new CellWriter(this.reader, this.writer, this.scheduler, this.key));
		return this.keyQueues.combine(this.key, addition);
	}

	/**
	 * Atomically sets the value and removes any expiry. Blocks until the write is
	 * durable. A concurrent addition is either overwritten, or added to the new value.
	 * @param value the new value
	 * @throws KvException if the request fails. If the outcome is unknown, the value is
	 * set once or not at all
	 */
	public void set(long value) {
		replace(Write.of(setting(value, 0)));
	}

	/**
	 * Sets the value and the expiry in one step. Blocks and fails like
	 * {@link #set(long)}.
	 * @param value the new value
	 * @param timeToLive as for {@link #expire}
	 */
	public void set(long value, Duration timeToLive) {
		Instant deadline = this.scheduler.timer().now().plus(Expiry.check(timeToLive));
		replace(Write.expiring(deadline, (lease) -> setting(value, lease)));
	}

	/**
	 * Atomically deletes the counter, including its cells and its expiry. Blocks until
	 * the deletion is durable. The next addition begins at 0.
	 * @return whether the counter existed
	 * @throws KvException if the request fails. If the outcome is unknown, the counter is
	 * deleted once or not at all
	 */
	public boolean delete() {
		return change((cells, live) -> cells.entries().isEmpty() || deleteIfSame(cells));
	}

	private boolean deleteIfSame(Cells cells) {
		TxnRequest txn = ifSameCounter(cells).addSuccess(Requests.deleteOp(this.key))
			.addSuccess(Requests.deleteOp(Marker.key(this.key)))
			.addSuccess(Cells.deleteFurther(this.key))
			.build();
		return this.writer.execute(Write.of(txn).atMostOnce(new WriteEvidence(cells.revision(), false))).getSucceeded();
	}

	/**
	 * Sets a time to live for the whole counter, replacing any earlier expiry, and blocks
	 * until the change is durable. Additions do not change the expiry. Once the counter
	 * has expired, the next addition starts a new counter that does not expire.
	 * @param timeToLive the time from now, above 0 and up to 100 years; the deadline is
	 * rounded up to a whole second
	 * @return whether the counter exists; if it does not, nothing has changed
	 * @throws IllegalArgumentException if the time is out of range
	 * @throws KvException if the request fails. If the outcome is unknown, the expiry is
	 * set once or not at all
	 */
	public boolean expire(Duration timeToLive) {
		Expiry.check(timeToLive);
		return change((cells, live) -> live.entries().isEmpty() || moveDeadline(cells, live, timeToLive));
	}

	/**
	 * Creates a generator of unique numbers. Reuse the generator, since each generator
	 * reserves its own block of numbers.
	 * @param blockSize how many numbers one write reserves, above 0
	 * @return the generator
	 */
	public KvIdGenerator idGenerator(int blockSize) {
		return new KvIdGenerator(this, blockSize);
	}

	private Cells read() {
		return BlockingCall.run(() -> Cells.read(this.reader, this.key, 0));
	}

	private void replace(Write.Transaction txn) {
		this.scheduler.checkOpen();
		this.writer.execute(txn.atMostOnce(WriteEvidence.NONE));
	}

	private TxnRequest setting(long value, long lease) {
		return TxnRequest.newBuilder()
			.addSuccess(Requests.putOp(this.key, Cells.format(value), lease))
			.addSuccess(Cells.mark(this.key, lease))
			.addSuccess(Cells.deleteFurther(this.key))
			.build();
	}

	/**
	 * Retries an attempt until it succeeds, and returns whether the counter existed at
	 * that time.
	 * @param attempt receives all cells and the live cells, and returns whether it
	 * succeeded
	 */
	private boolean change(BiPredicate<Cells, Cells> attempt) {
		this.scheduler.checkOpen();
		Conflicts conflicts = new Conflicts(this.scheduler.requestTimeout(), this.scheduler.timer()::nanoTime);
		while (true) {
			Cells cells = read();
			Cells live = cells.live(this.scheduler.timer());
			if (attempt.test(cells, live)) {
				return !live.entries().isEmpty();
			}
			conflicts.addOrThrow(this.key);
		}
	}

	/**
	 * Starts a transaction that only succeeds if the counter has not expired, and was not
	 * created or deleted, since the cells were read. The value is not compared, so
	 * concurrent additions cause no conflict.
	 */
	private TxnRequest.Builder ifSameCounter(Cells cells) {
		KvEntry first = cells.find(this.key);
		return TxnRequest.newBuilder()
			.addCompare(Requests.createdAt(this.key, (first != null) ? first.createRevision() : 0))
			.addCompare((first != null) ? Cells.sameLifetime(this.scheduler.timer(), first)
					: Requests.hasLease(this.key, 0));
	}

	private boolean moveDeadline(Cells cells, Cells live, Duration timeToLive) {
		Instant deadline = Expiry.roundUp(this.scheduler.timer().now().plus(timeToLive));
		if (live.entries()
			.stream()
			.allMatch((cell) -> Objects.equals(deadline, DeadlineLeases.deadline(cell.lease())))) {
			return true;
		}
		// If the response is lost, finding this change in the key's history counts as
		// success. It does not matter which client attached the counter to this lease
		// during the call.
		Write write = Write.expiring(deadline, (lease) -> attaching(cells, live, lease))
			.atMostOnce(new WriteEvidence(cells.revision(), true));
		return this.writer.execute(write).getSucceeded();
	}

	/**
	 * Returns a transaction that attaches the live cells to a lease without changing
	 * their values.
	 */
	private TxnRequest attaching(Cells cells, Cells live, long lease) {
		TxnRequest.Builder txn = ifSameCounter(cells).addCompare(cells.noneCreated());
		for (KvEntry cell : cells.entries()) {
			if (live.find(cell.key()) != null) {
				txn.addCompare(Requests.createdAt(cell.key(), cell.createRevision()))
					.addSuccess(Requests
						.op(PutRequest.newBuilder().setKey(cell.key()).setIgnoreValue(true).setLease(lease).build()));
			}
			else {
				txn.addCompare(Requests.modifiedAt(cell.key(), cell.modRevision()));
			}
		}
		return txn.build();
	}

}
