package dev.kvserver.spring.boot.internal.support;

import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.concurrency.KvClaim;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.call.Throttle;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;

/**
 * Reports that a lock was not acquired in time. Its holder is only logged, since it names
 * a host and a process, and an application may send the exception's message to its
 * clients.
 */
public final class LockTimeouts {

	private static final Log logger = LogFactory.getLog(LockTimeouts.class);

	private static final Throttle throttle = new Throttle(Duration.ofSeconds(10));

	private LockTimeouts() {
	}

	/**
	 * Asks the server for the holder, which blocks, and returns the exception to throw.
	 * @param exception creates it from its message and its cause
	 */
	public static RuntimeException report(KvLocks locks, String name, Duration maxWait,
			BiFunction<String, @Nullable Throwable, RuntimeException> exception) {
		String message = "The lock " + Text.quote(name) + " was not acquired within "
				+ DurationStyle.SIMPLE.print(maxWait);
		List<KvClaim> queue;
		try {
			queue = locks.queue(name);
		}
		catch (KvException ex) {
			return exception.apply(message + ", and its holder cannot be read", ex);
		}
		if (queue.isEmpty()) {
			return exception.apply(message + ", but is free now", null);
		}
		if (throttle.tryAcquire(name)) {
			KvClaim holder = queue.getFirst();
			logger.info(message + ". It is held by "
					+ (holder.identity().isEmpty() ? "a client without an identity" : Text.quote(holder.identity()))
					+ " with the token " + holder.token());
		}
		return exception.apply(message, null);
	}

}
