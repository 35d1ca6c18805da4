package dev.kvserver.server.internal.service.rpc;

import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.store.auth.AuthInfo;

/**
 * Runs a step of a request. Any exception or error that the step throws, including an
 * {@code OutOfMemoryError}, is sent to the client and does not terminate the thread.
 */
public final class RequestStep {

	private RequestStep() {
	}

	/** Runs the step on this thread. */
	public static void now(Completion completion, Runnable step) {
		try {
			step.run();
		}
		catch (Throwable ex) {
			completion.failed(ex);
		}
	}

	/**
	 * Runs the step on another thread. Fails with {@code TOO_MANY_REQUESTS} if the
	 * executor rejects it.
	 */
	public static void on(Executor executor, Completion completion, Runnable step) {
		try {
			executor.execute(new FutureTask<@Nullable Void>(() -> now(completion, step), null) {
				@Override
				protected void done() {
					if (isCancelled()) {
						completion.failed(EtcdError.STOPPED.exception());
					}
				}
			});
		}
		catch (RejectedExecutionException ex) {
			completion.failed(EtcdError.TOO_MANY_REQUESTS.exception());
		}
	}

	/**
	 * Like {@link #on}, but skips the step if the caller has stopped waiting by the time
	 * that it would start.
	 */
	public static void unlessAbandoned(Executor executor, Completion completion, Runnable step) {
		on(executor, completion, () -> {
			if (completion.isAbandoned()) {
				throw EtcdError.TIMEOUT.exception();
			}
			step.run();
		});
	}

	/**
	 * Proposes a write only if the caller is permitted, so that unauthorized callers add
	 * nothing to the log. This member may lag behind the latest auth change, so a failed
	 * check is repeated after the read barrier. The caller is only rejected if the second
	 * check fails, too.
	 */
	public static void ifPermitted(ReadBarrier barrier, Completion completion, Supplier<AuthInfo> check,
			Consumer<AuthInfo> step) {
		AuthInfo caller;
		try {
			caller = check.get();
		}
		catch (EtcdException ex) {
			if (ex.error() == EtcdError.INVALID_AUTH_TOKEN) {
				throw ex;
			}
			barrier.await(afterLoggedRead(completion, () -> step.accept(check.get())));
			return;
		}
		step.accept(caller);
	}

	/** Runs the step after the read barrier. */
	public static ReadBarrier.Reader afterBarrier(Completion completion, Runnable step) {
		return new ReadBarrier.Reader() {

			@Override
			public void ready() {
				now(completion, step);
			}

			@Override
			public void failed(Throwable failure) {
				completion.failed(failure);
			}

		};
	}

	/**
	 * Like {@link #afterBarrier}, but for reads that etcd sends through its log. If there
	 * is no leader, these reads fail in the same way as writes.
	 */
	public static ReadBarrier.Reader afterLoggedRead(Completion completion, Runnable step) {
		return afterBarrier(Completion.of(completion::done, (failure) -> completion
			.failed((failure == EtcdError.TIMEOUT.exception()) ? EtcdError.DEADLINE_EXCEEDED.exception() : failure)),
				step);
	}

}
