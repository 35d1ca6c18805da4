package dev.kvserver.client.concurrency;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvConflictException;
import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.RestoreRule;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.update.Change;
import dev.kvserver.client.internal.update.KeyUpdates;
import dev.kvserver.client.value.KvDecodeException;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A number that all instances change atomically. It is one key with decimal text, and 0
 * while that key does not exist. Get it from {@link KvCounters}.
 * <p>
 * Thread-safe. Additions that arrive during a write are combined into the next one, and
 * each receives its own result.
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
	 * @throws KvDecodeException if the key has something else than a {@code long}
	 */
	public long get() {
		return parse(this.client.liveEntry(this.client.range(Requests.range(this.key))));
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
		return KeyUpdates.of(this.client).submit(this.key, this.client.requestTimeout(), (entry) -> {
			long value = parse(entry);
			if ((delta > 0) ? value > Long.MAX_VALUE - delta : value < Long.MIN_VALUE - delta) {
				throw overflow(value, delta);
			}
			return changeTo(this.client, this.key, value + delta);
		});
	}

	/**
	 * Creates a source of unique numbers. Keep it, since each one has a block of its own.
	 * @param blockSize how many numbers one write reserves, above 0
	 * @return the source
	 */
	public KvIdGenerator idGenerator(int blockSize) {
		return new KvIdGenerator(this, blockSize);
	}

	private KvException overflow(long value, long delta) {
		return new KvException(Status.Code.OUT_OF_RANGE, "The counter '%s' is %d, and would overflow by adding %d"
			.formatted(this.key.toStringUtf8(), value, delta), null);
	}

	static Change<Long> changeTo(ClientContext client, ByteString key, long value) {
		ByteString stored = Keys.of(client.settings().namespace()).concat(key);
		return Change.replace(RestoreRule.counterValue(stored, value), value);
	}

	static long parse(@Nullable KvEntry entry) {
		if (entry == null) {
			return 0;
		}
		try {
			return Long.parseLong(entry.text());
		}
		catch (NumberFormatException ex) {
			throw new KvDecodeException(entry,
					new IllegalArgumentException("A counter must be a decimal number of 64 bits"));
		}
	}

}
