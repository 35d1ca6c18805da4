package dev.kvserver.api;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.grpc.Status;

/** Waits for the result of an asynchronous call. */
public final class BlockingCall {

	private BlockingCall() {
	}

	/**
	 * Blocks until the future is done.
	 * @param <T> the type of the response
	 * @param future the future
	 * @param timeout how long to wait at most, not negative
	 * @return the response
	 * @throws KvTimeoutException if there is no response in time
	 * @throws KvException if the thread is interrupted; its interrupt flag stays set
	 */
	public static <T> T await(CompletableFuture<T> future, Duration timeout) {
		try {
			return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
		}
		catch (TimeoutException ex) {
			throw new KvTimeoutException("No response within " + timeout.toMillis() + " ms");
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
		}
		catch (ExecutionException ex) {
			if (ex.getCause() instanceof RuntimeException failure) {
				throw failure;
			}
			throw new KvException(Status.Code.UNKNOWN, ex.getMessage(), ex.getCause());
		}
	}

}
