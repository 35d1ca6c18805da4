package dev.kvserver.server.internal.engine.embedded;

import java.util.Arrays;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.service.watch.ResponseBatch;
import dev.kvserver.server.internal.service.watch.WatchAuthorizer;
import dev.kvserver.server.internal.service.watch.WatchLoop;
import dev.kvserver.server.internal.service.watch.WatchSink;
import dev.kvserver.server.internal.service.watch.WatchStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watches of the embedded store. Each watch has a stream of its own.
 */
public final class EmbeddedWatches {

	private static final Logger logger = LoggerFactory.getLogger(EmbeddedWatches.class);

	/** Delivers the events. */
	private final WatchLoop loop;

	private final WatchAuthorizer authorizer;

	/**
	 * The call that the watches' memory is counted for, or {@code null} for the
	 * application's own watches.
	 */
	private final @Nullable CallMemoryTracker call;

	public EmbeddedWatches(WatchLoop loop, WatchAuthorizer authorizer, @Nullable CallMemoryTracker call) {
		this.loop = loop;
		this.authorizer = authorizer;
		this.call = call;
	}

	KvStore.Watch open(WatchCreateRequest request, KvStore.WatchListener listener) {
		ListenerSink sink = new ListenerSink(listener, this.call);
		WatchStream stream = this.loop.open(sink, this.authorizer);
		sink.stream = stream;
		stream.request(WatchRequest.newBuilder().setCreateRequest(request).build());
		return sink;
	}

	/**
	 * Passes responses to a listener. A listener that throws an exception loses its
	 * watch.
	 */
	private static final class ListenerSink implements WatchSink, KvStore.Watch {

		private final KvStore.WatchListener listener;

		private final @Nullable CallMemoryTracker call;

		private volatile boolean closed;

		private volatile @Nullable WatchStream stream;

		/** Only used by the thread of the watch loop. */
		private EtcdError endError = EtcdError.STOPPED;

		ListenerSink(KvStore.WatchListener listener, @Nullable CallMemoryTracker call) {
			this.listener = listener;
			this.call = call;
		}

		@Override
		public void keep(long bytes) {
			if (this.call != null) {
				this.call.account().keep(bytes);
			}
		}

		@Override
		public boolean isReady() {
			try {
				return this.listener.isReady();
			}
			catch (Throwable ex) {
				fail(ex);
				return false;
			}
		}

		@Override
		public void ready() {
			WatchStream open = this.stream;
			if (open != null) {
				open.ready();
			}
		}

		@Override
		public void send(ResponseBatch batch) {
			for (int i = 0; i < batch.count() && !this.closed; i++) {
				deliver(decode(batch, i));
			}
		}

		/** Copies the bytes, since the batch is reused. */
		private static WatchResponse decode(ResponseBatch batch, int index) {
			byte[] message = Arrays.copyOfRange(batch.array(), batch.start(index), batch.end(index));
			try {
				return WatchResponse.parseFrom(UnsafeByteOperations.unsafeWrap(message));
			}
			catch (InvalidProtocolBufferException ex) {
				throw new IllegalStateException("watch response: " + message.length + " bytes", ex);
			}
		}

		private void deliver(WatchResponse response) {
			try {
				this.listener.onResponse(response);
			}
			catch (Throwable ex) {
				fail(ex);
				return;
			}
			if (response.getCanceled()) {
				close();
			}
		}

		private void fail(Throwable ex) {
			logger.error("A watch listener has thrown an exception. Its watch is closed", ex);
			close();
		}

		@Override
		public void handled(int requests) {
			// No flow control is needed, since the stream has only one request.
		}

		@Override
		public void loginRequired() {
			this.endError = EtcdError.PERMISSION_DENIED;
		}

		@Override
		public void ended() {
			if (!this.closed) {
				notifyEnd();
				this.closed = true;
			}
			// The application may hold on to the watch, which must not keep the engine in
			// memory.
			this.stream = null;
		}

		private void notifyEnd() {
			try {
				this.listener.onEnded(this.endError.exception());
			}
			catch (Throwable ex) {
				logger.error("A watch listener has thrown an exception when its watch ended", ex);
			}
		}

		@Override
		public void close() {
			this.closed = true;
			WatchStream open = this.stream;
			if (open != null) {
				open.close();
			}
		}

	}

}
