package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/** Handles the completion of futures. */
final class Futures {

	private Futures() {
	}

	/** Sends the outcome of a unary call to its caller. */
	static <T> void respond(CompletableFuture<T> outcome, StreamObserver<T> observer) {
		onDone(outcome, (response, failure) -> {
			if (response == null) {
				observer.onError(CoordinationStatuses.status(requireNonNull(failure)));
			}
			else {
				observer.onNext(response);
				observer.onCompleted();
			}
		});
	}

	/** Passes the outcome of a future to a receiver, which must not throw. */
	@SuppressWarnings("FutureReturnValueIgnored") // the receiver gets the outcome
	static <T> void onDone(CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> receiver) {
		future.whenComplete(receiver);
	}

}
