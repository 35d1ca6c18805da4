package dev.kvserver.raft.internal.forwarding;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.service.auth.StreamAccess;
import dev.kvserver.server.internal.service.watch.WatchRequests;
import dev.kvserver.server.internal.store.key.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Follows the watchers of a forwarded Watch stream, so that this replica's guards can be
 * asked about them again. Only the member knows which watchers are open, and it assigns
 * their ids. It responds to the create requests in their order, which pairs each id with
 * its range.
 * <p>
 * The events of the call use this class one at a time. Any thread may read the ranges.
 */
final class ForwardedWatchers {

	/** The estimated memory of a watcher's entry, without its keys. */
	private static final long ENTRY_BYTES = 160;

	private final Queue<KeyRange> requested = new ArrayDeque<>(1);

	private final Map<Long, KeyRange> open = new ConcurrentHashMap<>();

	private long heapBytes;

	private ForwardedWatchers() {
	}

	/**
	 * Starts following the current call, or returns {@code null} if no guard needs it.
	 */
	static @Nullable ForwardedWatchers ofCurrentCall() {
		StreamAccess access = StreamAccess.current();
		if (access == null || !access.needsWatchers()) {
			return null;
		}
		ForwardedWatchers watchers = new ForwardedWatchers();
		access.setWatchers(watchers::ranges);
		return watchers;
	}

	private Stream<KeyRange> ranges() {
		return this.open.values().stream();
	}

	void noteRequest(WatchRequest request) {
		if (request.hasCreateRequest()) {
			WatchCreateRequest create = request.getCreateRequest();
			KeyRange range = KeyRange.of(WatchRequests.key(create), create.getRangeEnd());
			this.requested.add(range);
			this.heapBytes += heapBytes(range);
		}
	}

	/** Reads a complete response, unless it has events. */
	void noteResponse(byte[] encoded) {
		try {
			if (!hasEvents(encoded)) {
				note(WatchResponse.parseFrom(encoded));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException("A member has sent an invalid response of a watch", ex);
		}
	}

	private static boolean hasEvents(byte[] encoded) throws IOException {
		CodedInputStream fields = CodedInputStream.newInstance(encoded);
		for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
			if (WireFormat.getTagFieldNumber(tag) == WatchResponse.EVENTS_FIELD_NUMBER) {
				return true;
			}
			fields.skipField(tag);
		}
		return false;
	}

	private void note(WatchResponse response) {
		if (response.getCreated() && response.getCanceled()) {
			release(this.requested.poll());
		}
		else if (response.getCreated()) {
			release(this.open.put(response.getWatchId(), this.requested.remove()));
		}
		else if (response.getCanceled()) {
			release(this.open.remove(response.getWatchId()));
		}
	}

	private void release(@Nullable KeyRange range) {
		if (range != null) {
			this.heapBytes -= heapBytes(range);
		}
	}

	/** The estimated memory of all entries. */
	long heapBytes() {
		return this.heapBytes;
	}

	private static long heapBytes(KeyRange range) {
		byte[] end = range.isSingle() ? null : range.end();
		return ENTRY_BYTES + range.start().length + ((end != null) ? end.length : 0);
	}

}
