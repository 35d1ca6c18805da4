package dev.kvserver.client.internal.context;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import org.jspecify.annotations.Nullable;

/**
 * Lets the updates of one key within a client run one after the other. Otherwise, all but
 * one would conflict, and each conflict costs a write to the log. Nothing depends on that
 * order, so an update that has waited too long simply starts. Thread-safe.
 */
public final class UpdateQueues {

	/** The end of the last update of each key. */
	private final Map<ByteString, CountDownLatch> last = new ConcurrentHashMap<>();

	/** Runs an update after the earlier ones of its key, or after the timeout. */
	public <R extends @Nullable Object> R runInOrder(ByteString key, Duration timeout, Supplier<R> update) {
		CountDownLatch own = new CountDownLatch(1);
		CountDownLatch previous = this.last.put(key, own);
		try {
			if (previous != null) {
				var unused = previous.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
			}
			return update.get();
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
		}
		finally {
			this.last.remove(key, own);
			own.countDown();
		}
	}

}
