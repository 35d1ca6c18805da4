package dev.kvserver.server.internal.service.coordination;

import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.proto.v3electionpb.LeaderResponse;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.service.kv.KvRequests;
import dev.kvserver.server.internal.service.rpc.LateWatch;
import dev.kvserver.server.internal.service.rpc.OpenCalls;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * Sends each leader of an election, and each value that it proclaims, to an observer:
 *
 * <pre>
 *   read leader -- none --&gt; watch for the first candidate
 *       |                       |
 *       v                       v
 *   watch the leader's key until it is deleted, then read again
 * </pre>
 *
 * Only one step runs at a time, so the only state that threads share is that step's watch
 * and whether the observation has ended.
 */
final class ObserveCall {

	private static final int READY_BYTES = 64 << 10;

	private final KvStore store;

	private final KvRequests requests;

	private final OpenCalls calls;

	private final ByteString prefix;

	private final ServerCallStreamObserver<LeaderResponse> observer;

	/**
	 * Whether the leader's key has to be read again when the stream becomes ready. The
	 * leader's value is not kept in memory while the stream is not ready.
	 */
	private final AtomicBoolean postponed = new AtomicBoolean();

	/** Set once, while synchronized on this. Nothing is sent afterwards. */
	private volatile boolean ended;

	private volatile @Nullable Step step;

	/** Cancels the latest read if it is still waiting for memory. */
	private volatile @Nullable Runnable abandon;

	ObserveCall(KvStore store, KvRequests requests, OpenCalls calls, ByteString name,
			ServerCallStreamObserver<LeaderResponse> observer) {
		this.store = store;
		this.requests = requests;
		this.calls = calls;
		this.prefix = LockKeys.prefix(name);
		this.observer = observer;
	}

	void start() {
		// Raise the threshold above gRPC's default, so that an observation with large
		// values waits for memory.
		this.observer.setOnReadyThreshold(READY_BYTES);
		this.observer.setOnCancelHandler(this::cancel);
		this.observer.setOnReadyHandler(this::ready);
		this.calls.add(this, () -> fail(EtcdError.STOPPED.exception()));
		readLeader();
	}

	private void cancel() {
		finish();
		Runnable waiting = this.abandon;
		if (waiting != null) {
			waiting.run();
		}
	}

	/** Ends the observation; returns false if it had ended before. */
	private synchronized boolean finish() {
		boolean first = !this.ended;
		this.ended = true;
		this.calls.remove(this);
		Step watching = this.step;
		if (watching != null) {
			watching.close();
		}
		return first;
	}

	private void ready() {
		if (this.postponed.getAndSet(false)) {
			readLeader();
			return;
		}
		Step watching = this.step;
		if (watching != null) {
			watching.ready();
		}
	}

	private void readLeader() {
		if (!this.ended) {
			this.requests.range(LockKeys.oldest(this.prefix), new LeaderRead());
		}
	}

	private void onLeader(RangeResponse found) {
		if (found.getKvsCount() == 0) {
			watch(new FirstCandidate(),
					WatchCreateRequest.newBuilder()
						.setKey(this.prefix)
						.setRangeEnd(Keys.prefixEnd(this.prefix))
						.setFragment(true)
						.setStartRevision(found.getHeader().getRevision()));
		}
		else {
			this.postponed.set(true);
			if (this.observer.isReady() && this.postponed.getAndSet(false)) {
				follow(found.getHeader(), found.getKvs(0));
			}
		}
	}

	private void follow(ResponseHeader header, KeyValue leader) {
		send(header, leader);
		watch(new Leader(),
				WatchCreateRequest.newBuilder().setKey(leader.getKey()).setStartRevision(header.getRevision() + 1));
	}

	private void watch(Step next, WatchCreateRequest.Builder request) {
		this.step = next;
		next.opened(this.store.watch(request.build(), next));
		if (this.ended) {
			next.close();
		}
	}

	private synchronized void send(ResponseHeader header, KeyValue leader) {
		if (!this.ended) {
			this.observer.onNext(LeaderResponse.newBuilder().setHeader(header).setKv(leader).build());
		}
	}

	/**
	 * As in etcd, the stream ends without an error if the client may not read the keys.
	 */
	private void fail(Throwable failure) {
		if (!finish()) {
			return;
		}
		StatusRuntimeException error = CoordinationStatuses.status(failure);
		if (error.getStatus().getCode() == Status.Code.UNKNOWN) {
			this.observer.onCompleted();
		}
		else {
			this.observer.onError(error);
		}
	}

	/**
	 * Receives the result of reading the leader. The result's memory stays reserved until
	 * the result has been passed to the stream.
	 */
	private final class LeaderRead implements Completion {

		@Override
		public void done(Message found) {
			onLeader((RangeResponse) found);
		}

		@Override
		public void failed(Throwable failure) {
			fail(failure);
		}

		@Override
		public void onAbandoned(Runnable action) {
			ObserveCall.this.abandon = action;
			if (isAbandoned()) {
				action.run();
			}
		}

		@Override
		public boolean isAbandoned() {
			return ObserveCall.this.ended;
		}

	}

	/** A watch that is closed when the next step begins. */
	private abstract class Step extends LateWatch implements KvStore.WatchListener {

		@Override
		public final boolean isReady() {
			return ObserveCall.this.observer.isReady();
		}

		@Override
		public final void onResponse(WatchResponse response) {
			if (response.getCanceled()) {
				close();
				if (response.getCreated()) {
					fail(new CoordinationException(response.getCancelReason()));
				}
				else {
					readLeader();
				}
				return;
			}
			for (int i = 0; i < response.getEventsCount() && !isClosed(); i++) {
				onEvent(response.getHeader(), response.getEvents(i));
			}
		}

		@Override
		public final void onEnded(RuntimeException cause) {
			if (!isClosed()) {
				close();
				fail(cause);
			}
		}

		abstract void onEvent(ResponseHeader header, Event event);

	}

	/** Waits for the first candidate, which becomes the leader. */
	private final class FirstCandidate extends Step {

		@Override
		void onEvent(ResponseHeader header, Event event) {
			if (event.getType() == Event.EventType.PUT) {
				close();
				follow(header.toBuilder().setRevision(event.getKv().getModRevision()).build(), event.getKv());
			}
		}

	}

	/** Watches the key of the current leader until it is deleted. */
	private final class Leader extends Step {

		@Override
		void onEvent(ResponseHeader header, Event event) {
			if (event.getType() == Event.EventType.DELETE) {
				close();
				readLeader();
			}
			else {
				send(header, event.getKv());
			}
		}

	}

}
