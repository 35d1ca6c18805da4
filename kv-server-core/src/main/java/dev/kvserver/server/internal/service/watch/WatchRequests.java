package dev.kvserver.server.internal.service.watch;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.store.key.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Handles the create, cancel and progress requests of each stream in order (etcd-contract
 * section 2.9). Loop thread.
 * <p>
 * Requests wait while their stream is not ready, so that a client that does not read
 * cannot cause unlimited responses. They also wait until the loop has delivered all
 * revisions that were published before them. The revision in a response is therefore
 * never lower than a revision that the client has already seen. A progress response also
 * covers all revisions that were published before its request.
 */
public final class WatchRequests {

	/**
	 * The placeholder for a create request that a guard has rejected. As with role-based
	 * permissions, only that watcher is rejected, and its response keeps its place in the
	 * request order. This also works if a replica forwards the stream.
	 */
	public static final WatchRequest DENIED = WatchRequest.newBuilder()
		.setCreateRequest(WatchCreateRequest.newBuilder().setStartRevision(Long.MIN_VALUE).setWatchId(Long.MIN_VALUE))
		.build();

	/** The reason for rejecting or cancelling a watcher that has no permission. */
	static final String PERMISSION_DENIED = "rpc error: code = PermissionDenied desc = "
			+ EtcdError.PERMISSION_DENIED.text();

	/** The watch ID in responses that are not about a single watcher. */
	static final long NO_ID = -1;

	private static final String EMPTY_RANGE = "mvcc: watcher range is empty";

	private static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

	private static final String NO_MEMORY = "kvserver: the watches of this stream would take too much memory";

	private static final ByteString SMALLEST_KEY = ByteString.copyFrom(new byte[1]);

	private final WatchLoop loop;

	private final Outbox outbox;

	private final ResponseWriter writer;

	private final SequencedSet<WatchStream> waiting = new LinkedHashSet<>();

	WatchRequests(WatchLoop loop, Outbox outbox, ResponseWriter writer) {
		this.loop = loop;
		this.outbox = outbox;
		this.writer = writer;
	}

	/** Adds a stream to the queue if it has requests. */
	void enqueue(WatchStream stream) {
		if (!stream.requests().isEmpty()) {
			this.waiting.add(stream);
		}
	}

	/** Handles requests; returns their number. */
	int handle() {
		int handled = 0;
		for (int i = this.waiting.size(); i > 0; i--) {
			WatchStream stream = this.waiting.removeFirst();
			if (!stream.isEnded()) {
				handled += handle(stream);
			}
		}
		return handled;
	}

	private int handle(WatchStream stream) {
		int handled = 0;
		while (!stream.requests().isEmpty() && this.outbox.isOpen(stream)) {
			if (mustWait(stream, stream.requests().element())) {
				enqueue(stream);
				break;
			}
			handle(stream, stream.takeRequest());
			handled++;
		}
		if (handled > 0) {
			stream.sink().handled(handled);
		}
		return handled;
	}

	/**
	 * Whether a request must wait for the loop. A progress request also waits until all
	 * new watchers without a start revision have caught up, since clients do not regard
	 * these watchers as behind.
	 */
	private boolean mustWait(WatchStream stream, WatchStream.Received received) {
		if (this.loop.position() < received.revision()) {
			return true;
		}
		return received.request().hasProgressRequest()
				&& stream.watchers().stream().anyMatch(Watcher::isInitialCatchUp);
	}

	private void handle(WatchStream stream, WatchStream.Received received) {
		WatchRequest request = received.request();
		switch (request.getRequestUnionCase()) {
			case CREATE_REQUEST -> create(stream, request.getCreateRequest(), received.revision());
			case CANCEL_REQUEST -> cancel(stream, request.getCancelRequest().getWatchId());
			case PROGRESS_REQUEST -> progress(stream);
			case REQUESTUNION_NOT_SET -> {
				// An unknown kind of request, which etcd ignores, too.
			}
		}
	}

	/**
	 * Creates a watcher. A watch without a start revision begins after the given
	 * revision. The response header contains that revision, since clients resume from it
	 * after a reconnect.
	 */
	private void create(WatchStream stream, WatchCreateRequest request, long revision) {
		KeyRange range = KeyRange.of(key(request), request.getRangeEnd());
		String refusal = refusal(stream, request, range);
		WatchResponse.Builder created = WatchResponse.newBuilder()
			.setHeader(this.writer.header(revision))
			.setCreated(true);
		if (refusal != null) {
			created.setWatchId(NO_ID).setCanceled(true).setCancelReason(refusal);
			this.writer.control(stream, created.build());
			return;
		}
		long id = (request.getWatchId() != 0) ? request.getWatchId() : stream.newId();
		if (request.getStartRevision() != 0 && stream.sink().resumesAtCreation()) {
			created.setHeader(this.writer.header(Math.min(revision, request.getStartRevision())));
		}
		this.writer.control(stream, created.setWatchId(id).build());
		this.loop.add(new Watcher(stream, id, range, request, revision));
	}

	/** Returns the first key that a request watches. */
	public static ByteString key(WatchCreateRequest request) {
		return request.getKey().isEmpty() ? SMALLEST_KEY : request.getKey();
	}

	private @Nullable String refusal(WatchStream stream, WatchCreateRequest request, KeyRange range) {
		if (request.getStartRevision() < 0) {
			return request.equals(DENIED.getCreateRequest()) ? PERMISSION_DENIED : EtcdError.COMPACTED.text();
		}
		String notAllowed = stream.authorizer().refusal(range);
		if (notAllowed != null) {
			return notAllowed;
		}
		if (range.isEmpty()) {
			return EMPTY_RANGE;
		}
		if (request.getWatchId() != 0 && stream.watcher(request.getWatchId()) != null) {
			return DUPLICATE_ID;
		}
		return this.loop.hasRoomFor(stream, range) ? null : NO_MEMORY;
	}

	/**
	 * Cancels a watcher. An unknown ID gets no response. A watcher that the server has
	 * already cancelled still gets a response.
	 */
	private void cancel(WatchStream stream, long id) {
		Watcher watcher = stream.remove(id);
		if (watcher == null) {
			return;
		}
		this.loop.remove(watcher);
		this.writer.control(stream,
				WatchResponse.newBuilder()
					.setHeader(this.writer.header(this.loop.position()))
					.setWatchId(id)
					.setCanceled(true)
					.build());
	}

	/** As in etcd, the request is dropped if a watcher is behind. */
	private void progress(WatchStream stream) {
		long position = this.loop.position();
		if (stream.watchers().isEmpty()) {
			return;
		}
		for (Watcher watcher : stream.watchers()) {
			if (!watcher.isSynced() || watcher.startRevision() > position) {
				return;
			}
		}
		this.writer.control(stream,
				WatchResponse.newBuilder().setHeader(this.writer.header(position)).setWatchId(NO_ID).build());
	}

}
