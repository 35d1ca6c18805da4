package dev.kvserver.spring.cache;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import io.grpc.MethodDescriptor;

/** The way of one instance to the store, on which a test causes failures. */
final class FaultyConnection extends ForwardingKvStore {

	private final KvStore store;

	private final List<Relay> watches = new CopyOnWriteArrayList<>();

	private final AtomicInteger requests = new AtomicInteger();

	private final List<Event> events = new CopyOnWriteArrayList<>();

	private volatile State state = State.UP;

	private volatile CompletableFuture<?> nextGate = CompletableFuture.completedFuture(null);

	private final AtomicBoolean losesResponse = new AtomicBoolean();

	private volatile CompletableFuture<Boolean> nextResponse = new CompletableFuture<>();

	FaultyConnection(KvStore store) {
		this.store = store;
	}

	/** What happens to requests. Watches only deliver while the connection is up. */
	enum State {

		UP, DOWN, SILENT, WATCH_BEHIND

	}

	void set(State next) {
		this.state = next;
		this.watches.forEach(Relay::flush);
	}

	/** The next put or transaction is only sent when the returned future is completed. */
	CompletableFuture<?> delayNextPutOrTransaction() {
		CompletableFuture<?> gate = new CompletableFuture<>();
		this.nextGate = gate;
		return gate;
	}

	/** The next transaction that writes is applied, but fails for its caller. */
	void loseNextResponse() {
		this.losesResponse.set(true);
	}

	/** Runs an action when the store has answered the next request. */
	void afterNextResponse(Runnable action) {
		this.nextResponse = new CompletableFuture<>();
		var unused = this.nextResponse.thenRunAsync(action);
	}

	/** Watches never deliver what they have missed, but the given response. */
	void replaceMissedResponses(WatchResponse response) {
		this.watches.forEach((watch) -> watch.replace(response));
	}

	/** Without the measurements of the budget, which follow a write in the background. */
	int requestCount() {
		return this.requests.get();
	}

	/** The events that the store has sent. */
	List<Event> events() {
		return this.events;
	}

	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		if (!(request instanceof RangeRequest range && range.getReportSpace())) {
			this.requests.incrementAndGet();
		}
		CompletableFuture<Boolean> answered = this.nextResponse;
		return switch (this.state) {
			case DOWN -> CompletableFuture.failedFuture(EtcdError.NO_LEADER.exception());
			case SILENT -> new CompletableFuture<>();
			case UP, WATCH_BEHIND ->
				send.apply(this.store).whenComplete((response, failure) -> answered.complete(true));
		};
	}

	private CompletableFuture<?> takeGate() {
		CompletableFuture<?> gate = this.nextGate;
		this.nextGate = CompletableFuture.completedFuture(null);
		return gate;
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		return takeGate().thenCompose((open) -> super.put(request));
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return takeGate().thenCompose((open) -> super.txn(request)).thenApply((response) -> {
			if (!Requests.isRead(request) && this.losesResponse.getAndSet(false)) {
				throw new KvUnavailableException("The connection is lost", null);
			}
			return response;
		});
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		Relay relay = new Relay(listener);
		this.watches.add(relay);
		return this.store.watch(request, relay);
	}

	private final class Relay implements WatchListener {

		private final WatchListener listener;

		private final Queue<Runnable> waiting = new ArrayDeque<>();

		Relay(WatchListener listener) {
			this.listener = listener;
		}

		@Override
		public synchronized void onResponse(WatchResponse response) {
			FaultyConnection.this.events.addAll(response.getEventsList());
			this.waiting.add(() -> this.listener.onResponse(response));
			flush();
		}

		@Override
		public synchronized void onEnded(RuntimeException cause) {
			this.waiting.add(() -> this.listener.onEnded(cause));
			flush();
		}

		synchronized void replace(WatchResponse response) {
			this.waiting.clear();
			onResponse(response);
		}

		synchronized void flush() {
			while (FaultyConnection.this.state == State.UP && !this.waiting.isEmpty()) {
				this.waiting.remove().run();
			}
		}

	}

}
