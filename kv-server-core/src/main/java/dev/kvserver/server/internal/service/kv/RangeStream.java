package dev.kvserver.server.internal.service.kv;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RangeStreamResponse;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.mvcc.view.RangeChunk;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.internal.support.metrics.Histogram;
import io.grpc.stub.ServerCallStreamObserver;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * One RangeStream call. It reads one chunk after the other from the same view. Chunks are
 * read only while the client is ready, so that slow clients do not tie up memory. As in
 * etcd, the number of keys in a chunk depends on their size: it starts at 10, doubles
 * while chunks are small, and halves if they are large. In addition, the size of a chunk
 * is limited. As in etcd, a negative limit means no limit, and the response is then a
 * single chunk if possible.
 */
final class RangeStream implements ReadBarrier.Reader {

	private static final long MAX_CHUNK_KEYS = 1 << 30;

	private static final int FIRST_CHUNK_KEYS = 10;

	private final RangeStreams shared;

	/** The memory that is reserved for a chunk before it is read. */
	private final long turnBytes;

	/** The memory for chunks that the client has not received yet. */
	private final AtomicLong taken = new AtomicLong();

	private final ServerCallStreamObserver<RangeStreamResponse> observer;

	private final RangeRequest request;

	private final Credentials credentials;

	private AuthInfo caller = AuthInfo.ANONYMOUS;

	/**
	 * Set while a thread is sending, since onReady may be called while a chunk is being
	 * read.
	 */
	private final AtomicBoolean sending = new AtomicBoolean(true);

	private volatile boolean ended;

	/**
	 * Whether the call is closed. It closes when the client has received everything or
	 * has canceled the call.
	 */
	private volatile boolean closed;

	private volatile MemoryBudget.@Nullable Waiter waiter;

	private @Nullable StoreView pinned;

	private ByteString position;

	private long sent;

	private long chunkKeys = FIRST_CHUNK_KEYS;

	RangeStream(RangeStreams shared, RangeRequest request, ServerCallStreamObserver<RangeStreamResponse> observer) {
		this.shared = shared;
		this.turnBytes = Math.min(2L * shared.chunkBytes(), shared.memory().maxBytes());
		this.request = request;
		this.credentials = shared.authorizer().ofCall();
		this.observer = observer;
		this.position = request.getKey();
	}

	/** Pins the view to read from. All reading then happens on the reader pool. */
	@Override
	public void ready() {
		try {
			this.caller = this.shared.authorizer().checkRead(this.credentials, this.request);
			this.pinned = this.shared.store().view();
			// The permissions may have changed before the view was taken. Check that now,
			// since a chunk cannot be taken back once it has been sent.
			this.shared.authorizer().checkUnchanged(this.caller);
		}
		catch (EtcdException ex) {
			failed(ex);
			return;
		}
		readLater(this::sendFirst);
	}

	/**
	 * Runs a task that sends chunks. The task starts on the reader pool as soon as there
	 * is enough memory for a chunk.
	 */
	private void readLater(Runnable turn) {
		release();
		this.waiter = this.shared.memory().whenFree(this.turnBytes, () -> {
			count(this.turnBytes);
			try {
				this.shared.readers().execute(() -> run(turn));
			}
			catch (RejectedExecutionException ex) {
				failed(EtcdError.STOPPED.exception());
				release();
			}
		});
	}

	/** Runs a task that sends chunks, and then lets the next one start. */
	private void run(Runnable turn) {
		try {
			turn.run();
		}
		catch (Throwable ex) {
			failed(ex);
			return;
		}
		this.sending.set(false);
		onReady();
	}

	/**
	 * Records memory that was reserved for this call. If the call is already closed, the
	 * memory is released at once.
	 */
	private void count(long bytes) {
		this.taken.addAndGet(bytes);
		if (this.closed) {
			release();
		}
	}

	private void release() {
		this.shared.memory().release(this.taken.getAndSet(0));
	}

	private void sendFirst() {
		if (this.request.getCountOnly()) {
			RangeResponse counted = timed(
					() -> this.shared.store().read((txn) -> txn.range(this.request, ResponseMemory.uncounted(0))))
				.build();
			send(RangeResponse.newBuilder()
				.setHeader(this.shared.headers().complete(counted.getHeader().toBuilder()))
				.setCount(counted.getCount()));
			end();
			return;
		}
		sendChunk(requireNonNull(this.pinned));
	}

	void onCancel() {
		this.ended = true;
		MemoryBudget.Waiter last = this.waiter;
		if (last != null) {
			last.cancel();
		}
		onClose();
	}

	void onClose() {
		this.closed = true;
		release();
	}

	void onReady() {
		if (!this.ended && this.observer.isReady() && this.sending.compareAndSet(false, true)) {
			readLater(this::sendWhileReady);
		}
	}

	private void sendWhileReady() {
		while (!this.ended && this.observer.isReady()) {
			sendChunk(requireNonNull(this.pinned));
		}
	}

	private void sendChunk(StoreView view) {
		long limit = this.request.getLimit();
		long left = (limit > 0) ? limit - this.sent : Long.MAX_VALUE;
		RangeRequest next = this.request.toBuilder()
			.setKey(this.position)
			.setLimit((limit < 0) ? limit : Math.min(this.chunkKeys, left))
			.build();
		RangeChunk chunk = timed(() -> this.shared.store().chunk(view, next, 2L * this.shared.chunkBytes()));
		RangeResponse.Builder response = chunk.response();
		this.sent += response.getKvsCount();
		boolean last = !response.getMore() || this.sent == limit;
		if (last) {
			response
				.setHeader(this.shared.headers().complete(ResponseHeader.newBuilder().setRevision(view.revision())));
			response.setCount(this.sent + countRemaining(chunk));
		}
		else {
			response.clearMore();
			this.position = Keys.after(response.getKvs(response.getKvsCount() - 1).getKey());
		}
		int size = send(response);
		if (last) {
			end();
		}
		else if (size < this.shared.chunkBytes() / 2) {
			// Cap the number of keys, which could otherwise double forever. Responses can
			// stay small because the chunk size limit also counts values that are not
			// sent.
			this.chunkKeys = Math.min(2 * this.chunkKeys, MAX_CHUNK_KEYS);
		}
		else if (size > 2 * this.shared.chunkBytes()) {
			this.chunkKeys = Math.max(1, this.chunkKeys / 2);
		}
	}

	/**
	 * Counts the remaining keys. As in etcd, the metrics record this as another range.
	 */
	private long countRemaining(RangeChunk chunk) {
		if (!chunk.response().getMore()) {
			return 0;
		}
		this.shared.store().metrics().operations().ranges().increment();
		return timed(chunk::countRemaining);
	}

	private <T> T timed(Supplier<T> read) {
		long begin = Histogram.begin();
		try {
			T made = read.get();
			this.shared.store().metrics().ranges().of(0, true).end(begin);
			return made;
		}
		catch (RuntimeException ex) {
			this.shared.store().metrics().ranges().of(0, false).end(begin);
			throw ex;
		}
	}

	private int send(RangeResponse.Builder response) {
		long objectBytes = (long) response.getKvsCount() * RangeChunk.KEY_BYTES;
		this.shared.memory().take(objectBytes);
		count(objectBytes);
		RangeStreamResponse message = RangeStreamResponse.newBuilder().setRangeResponse(response).build();
		this.observer.onNext(message);
		return message.getSerializedSize();
	}

	/**
	 * As in etcd, the call fails at its end if permissions have changed since it started.
	 */
	private void end() {
		this.shared.authorizer().checkUnchanged(this.caller);
		this.ended = true;
		this.observer.onCompleted();
	}

	@Override
	public void failed(Throwable failure) {
		if (!this.ended) {
			this.ended = true;
			this.observer.onError(Statuses.of(failure));
		}
	}

}
