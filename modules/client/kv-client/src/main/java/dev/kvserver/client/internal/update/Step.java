package dev.kvserver.client.internal.update;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.grpc.Context;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;

import static java.util.Objects.requireNonNull;

/**
 * A future, and what follows its success. Work that is written as steps can run on a
 * thread that blocks, or on the threads that complete the futures.
 *
 * @param awaited the future
 * @param next continues the work
 */
public record Step(CompletableFuture<?> awaited, Supplier<Step> next) {

	/** The end of the work. */
	public static final Step END = new Step(CompletableFuture.completedFuture(true), () -> Step.END);

	/** Its threads end when they are idle, so it needs no closing. */
	static final Executor EXECUTOR = DaemonThreads.cachedPool("kv-client-update");

	public static <T> Step after(CompletableFuture<T> future, Function<T, Step> next) {
		return new Step(future, () -> next.apply(future.join()));
	}

	/** Waits in real time, since the clock of a test may stand still. */
	static Step afterDelay(long nanos, Supplier<Step> next) {
		Executor delayed = CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, EXECUTOR);
		return new Step(CompletableFuture.supplyAsync(() -> true, delayed), next);
	}

	/** Runs all steps on the calling thread. */
	static void run(Supplier<Step> first) {
		AtomicReference<Step> last = new AtomicReference<>(new Step(END.awaited(), first));
		while (!END.equals(last.get())) {
			BlockingCall.run(() -> {
				Step step = requireNonNull(last.get()).next().get();
				last.set(step);
				return step.awaited();
			});
		}
	}

	/**
	 * Runs all steps without blocking and outside of the caller's gRPC context, and then
	 * reports their failure or {@code null}.
	 */
	static void runAsync(Supplier<Step> first, Consumer<@Nullable Throwable> onEnd) {
		Step step;
		try {
			step = Context.ROOT.call(first::get);
		}
		catch (Throwable ex) {
			onEnd.accept(ex);
			return;
		}
		if (step.equals(END)) {
			onEnd.accept(null);
			return;
		}
		Futures.onDone(step.awaited(), (result, failure) -> {
			if (failure != null) {
				onEnd.accept(failure);
			}
			else {
				runAsync(step.next(), onEnd);
			}
		});
	}

}
