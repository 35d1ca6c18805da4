package dev.kvserver.server.internal.service.coordination;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.api.internal.Futures;
import io.grpc.stub.StreamObserver;

/**
 * The {@code Lock} and {@code Campaign} calls in progress, on all ports of a server.
 * Thread-safe.
 */
public final class Acquisitions {

	private final Map<CoordinationCall<?>, CompletableFuture<Void>> running = new ConcurrentHashMap<>();

	<T> void start(CoordinationCall<T> call, StreamObserver<T> observer) {
		CompletableFuture<Void> ended = new CompletableFuture<>();
		this.running.put(call, ended);
		Runnable end = () -> {
			this.running.remove(call);
			ended.complete(null);
		};
		try {
			Futures.onDone(call.start(observer), (response, failure) -> end.run());
		}
		catch (RuntimeException ex) {
			end.run();
			throw ex;
		}
	}

	/**
	 * Cancels the calls as if their clients had done so. Does not block.
	 * @return completes when the calls have left their lock or election queues
	 */
	public CompletableFuture<Void> cancelAll() {
		Map<CoordinationCall<?>, CompletableFuture<Void>> calls = Map.copyOf(this.running);
		calls.keySet().forEach(CoordinationCall::cancel);
		return CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new));
	}

}
