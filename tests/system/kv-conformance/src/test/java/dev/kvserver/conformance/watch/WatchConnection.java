package dev.kvserver.conformance.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import dev.kvserver.proto.etcdserverpb.WatchCancelRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchProgressRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import org.jspecify.annotations.Nullable;

/**
 * A watch stream and its responses. One thread sends requests and waits for responses.
 */
public final class WatchConnection implements AutoCloseable {

	/** Guarded by this. */
	private final List<WatchResponse> responses = new ArrayList<>();

	private final ClientCallStreamObserver<WatchRequest> requests;

	/** Guarded by this. */
	private @Nullable Status end;

	/**
	 * Opens a stream.
	 * @param channel the channel
	 */
	public WatchConnection(Channel channel) {
		this.requests = (ClientCallStreamObserver<WatchRequest>) WatchGrpc.newStub(channel).watch(new Receiver());
	}

	/**
	 * Requests a watcher, without waiting.
	 * @param request the request
	 */
	public void create(WatchCreateRequest request) {
		this.requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
	}

	/**
	 * Requests the cancellation of a watcher, without waiting.
	 * @param watchId its id
	 */
	public void cancel(long watchId) {
		WatchCancelRequest cancel = WatchCancelRequest.newBuilder().setWatchId(watchId).build();
		this.requests.onNext(WatchRequest.newBuilder().setCancelRequest(cancel).build());
	}

	/** Requests progress, without waiting. */
	public void requestProgress() {
		WatchProgressRequest progress = WatchProgressRequest.getDefaultInstance();
		this.requests.onNext(WatchRequest.newBuilder().setProgressRequest(progress).build());
	}

	/**
	 * Sends any request, without waiting.
	 * @param request the request
	 */
	public void send(WatchRequest request) {
		this.requests.onNext(request);
	}

	/** Half-closes the stream. */
	public void halfClose() {
		this.requests.onCompleted();
	}

	/**
	 * Counts the responses that were received and not taken.
	 * @param filter the responses to count
	 * @return the number
	 */
	public synchronized int count(Predicate<WatchResponse> filter) {
		return (int) this.responses.stream().filter(filter).count();
	}

	/**
	 * Blocks until enough responses were received.
	 * @param filter the responses to count
	 * @param count the number to wait for
	 * @param timeout the timeout
	 * @return the last of these responses, or null after the timeout or at the end of the
	 * stream
	 */
	public synchronized @Nullable WatchResponse await(Predicate<WatchResponse> filter, int count, Duration timeout) {
		long deadline = System.nanoTime() + timeout.toNanos();
		try {
			while (true) {
				List<WatchResponse> matches = this.responses.stream().filter(filter).toList();
				if (matches.size() >= count) {
					return matches.get(count - 1);
				}
				long nanosLeft = deadline - System.nanoTime();
				if (nanosLeft <= 0 || this.end != null) {
					return null;
				}
				TimeUnit.NANOSECONDS.timedWait(this, nanosLeft);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Blocks until the stream has ended.
	 * @param timeout the timeout
	 * @return its status, or null after the timeout
	 */
	public @Nullable Status awaitEnd(Duration timeout) {
		await((response) -> false, 1, timeout);
		return end();
	}

	/**
	 * Returns the status of the stream if it has ended.
	 * @return the status, or null while the stream is open
	 */
	public synchronized @Nullable Status end() {
		return this.end;
	}

	/**
	 * Removes and returns responses.
	 * @param filter the responses to take
	 * @return the responses, with the oldest first
	 */
	public synchronized List<WatchResponse> take(Predicate<WatchResponse> filter) {
		List<WatchResponse> taken = this.responses.stream().filter(filter).toList();
		this.responses.removeIf(filter);
		return taken;
	}

	@Override
	public void close() {
		this.requests.cancel("The case is over", null);
	}

	private synchronized void receive(WatchResponse response) {
		this.responses.add(response);
		notifyAll();
	}

	private synchronized void onEnd(Status status) {
		this.end = status;
		notifyAll();
	}

	/** Called by the threads of the channel. */
	private final class Receiver implements ClientResponseObserver<WatchRequest, WatchResponse> {

		@Override
		public void beforeStart(ClientCallStreamObserver<WatchRequest> requestStream) {
			// The default flow control is used.
		}

		@Override
		public void onNext(WatchResponse response) {
			receive(response);
		}

		@Override
		public void onError(Throwable error) {
			onEnd(Objects.requireNonNull(Status.fromThrowable(error)));
		}

		@Override
		public void onCompleted() {
			onEnd(Status.OK);
		}

	}

}
