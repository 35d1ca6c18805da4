package dev.kvserver.client.concurrency;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvConflictException;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.update.Batches;
import dev.kvserver.client.value.KvDecodeException;

/**
 * A number that all instances change atomically, like an {@code AtomicLong}. Get it from
 * {@link KvCounters}. A counter that was never written is 0.
 * <p>
 * A counter begins as one key with a decimal number. Instances that write the same key at
 * the same time have to repeat their writes. So an instance that competes with another
 * one moves to a further key, which is called a cell. A counter has up to 64 cells, and
 * its value is the sum of its first key and its cells. With or without cells, each read
 * and each addition sees all additions that have returned before it began.
 * <p>
 * This class is thread-safe. Additions that arrive during a write are combined into the
 * next write, and each of them still receives its own result.
 */
public final class KvCounter {

	private final ClientContext client;

	private final ByteString key;

	KvCounter(ClientContext client, String key) {
		this.client = client;
		this.key = Keys.of(key);
	}

	/**
	 * Reads the value from the server.
	 * @return the value
	 * @throws KvDecodeException if one of its keys has something else than a {@code long}
	 */
	public long get() {
		return BlockingCall.run(() -> Cells.read(this.client, this.key, 0)).sum(this.client, 0);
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
	 * <p>
	 * An addition that would overflow is refused. That is checked against the value that
	 * this instance has seen last, so additions in other cells can still make the value
	 * wrap around.
	 * @param delta the number, which may be negative
	 * @return the new value
	 * @throws KvDecodeException if one of its keys has something else than a {@code long}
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
		CellWriter.Addition addition = new CellWriter.Addition(delta);
		this.client.shared(Shared.class, Shared::new).batches.submit(this.client, this.key, addition,
				() -> new CellWriter(this.key));
		return addition.future;
	}

	/**
	 * Creates a source of unique numbers. Keep it, since each one has a block of its own.
	 * @param blockSize how many numbers one write reserves, above 0
	 * @return the source
	 */
	public KvIdGenerator idGenerator(int blockSize) {
		return new KvIdGenerator(this, blockSize);
	}

	/** The waiting additions of all counters of a client. */
	private static final class Shared {

		private final Batches<CellWriter.Addition> batches = new Batches<>();

	}

}
