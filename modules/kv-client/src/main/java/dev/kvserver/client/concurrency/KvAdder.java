package dev.kvserver.client.concurrency;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;

import dev.kvserver.api.KvConflictException;
import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.update.KeyUpdates;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.proto.etcdserverpb.RangeRequest;

/**
 * A sum that all instances add to without competing, for callers that do not need the
 * result of each addition. It consists of up to 64 keys with decimal text, its cells. An
 * instance keeps adding to one of them, and moves on when it meets another instance
 * there. Like a {@code long}, the sum wraps around on overflow. Get it from
 * {@link KvCounters}.
 * <p>
 * Thread-safe. Additions that arrive during a write are combined into the next one.
 */
public final class KvAdder {

	private static final int CELLS = 64;

	private static final String CELL_INFIX = "/cell-";

	private final ClientContext client;

	private final String prefix;

	/** The cell for further additions. */
	private final AtomicInteger cell = new AtomicInteger(ThreadLocalRandom.current().nextInt(CELLS));

	KvAdder(ClientContext client, String key) {
		this.client = client;
		this.prefix = key + CELL_INFIX;
	}

	/** Whether a name ends like the key of a cell. */
	static boolean isCell(String name) {
		int number = name.length() - 2;
		return name.startsWith(CELL_INFIX, number - CELL_INFIX.length()) && Character.isDigit(name.charAt(number))
				&& Character.isDigit(name.charAt(number + 1));
	}

	/** Adds 1, like {@link #add}. */
	public void increment() {
		add(1);
	}

	/**
	 * Adds a number, and blocks until that is durable. A write is only repeated if it
	 * certainly had no effect.
	 * @param delta the number, which may be negative
	 * @throws KvDecodeException if the cell has something else than a {@code long}
	 * @throws KvConflictException if other writers have won for the whole request timeout
	 * @throws KvException if the request fails. If the outcome is unknown, the number is
	 * added once or not at all
	 */
	public void add(long delta) {
		int used = this.cell.get();
		AtomicBoolean called = new AtomicBoolean();
		Futures.await(KeyUpdates.of(this.client).submit(key(used), this.client.requestTimeout(), (entry) -> {
			if (called.getAndSet(true)) {
				// Somebody else has changed this cell.
				this.cell.compareAndSet(used, (used + ThreadLocalRandom.current().nextInt(1, CELLS)) % CELLS);
			}
			return KvCounter.changeTo(this.client, key(used), KvCounter.parse(entry) + delta);
		}));
	}

	/**
	 * Reads all cells as of one revision. Blocks for one request.
	 * @return the sum, with all additions that have returned; 0 if there are none
	 * @throws KvDecodeException if a cell has something else than a {@code long}
	 */
	public long sum() {
		ByteString first = key(0);
		RangeRequest cells = RangeRequest.newBuilder().setKey(first).setRangeEnd(key(CELLS)).build();
		return this.client.range(cells)
			.getKvsList()
			.stream()
			.filter((pair) -> pair.getKey().size() == first.size() && isCell(pair.getKey().toStringUtf8()))
			.mapToLong((pair) -> KvCounter.parse(KvEntry.of(pair)))
			.sum();
	}

	private ByteString key(int index) {
		return Keys.of(this.prefix + ((index < 10) ? "0" : "") + index);
	}

}
