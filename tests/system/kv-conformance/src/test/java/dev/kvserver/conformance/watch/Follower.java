package dev.kvserver.conformance.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import org.jspecify.annotations.Nullable;

/**
 * A watcher of all keys that, like a client, continues after the last revision that it
 * has received when its stream has ended. One thread.
 */
public final class Follower implements AutoCloseable {

	private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final List<Event> events = new ArrayList<>();

	private long lastRevision;

	private @Nullable WatchConnection watch;

	/**
	 * Creates a watcher without a stream.
	 * @param lastRevision the revision after which it starts
	 */
	public Follower(long lastRevision) {
		this.lastRevision = lastRevision;
	}

	/**
	 * Continues on a new stream after the last revision that was received. Blocks until
	 * the watcher is created.
	 * @param connection the connection to a server
	 */
	public void resume(Connection connection) {
		takeArrived();
		close();
		WatchConnection opened = new WatchConnection(connection.channel());
		opened.create(WatchCreateRequest.newBuilder()
			.setKey(ALL)
			.setRangeEnd(ALL)
			.setStartRevision(this.lastRevision + 1)
			.build());
		if (opened.await(WatchResponse::getCreated, 1, TIMEOUT) == null) {
			throw new AssertionError("No watcher was created: " + opened.end());
		}
		this.watch = opened;
	}

	/**
	 * Blocks until the events of a revision have been received.
	 * @param revision a revision that changes a key
	 */
	public void awaitRevision(long revision) {
		takeArrived();
		if (this.lastRevision < revision && this.watch != null) {
			WatchResponse last = this.watch.await((response) -> lastRevision(response) >= revision, 1, TIMEOUT);
			takeArrived();
			if (last == null) {
				throw new AssertionError("Revision " + revision + " does not come after " + this.lastRevision);
			}
		}
	}

	/**
	 * Removes and returns the events that were received since the last call.
	 * @return the events in the order in which they were received
	 */
	public List<Event> takeEvents() {
		takeArrived();
		List<Event> taken = List.copyOf(this.events);
		this.events.clear();
		return taken;
	}

	@Override
	public void close() {
		if (this.watch != null) {
			this.watch.close();
		}
	}

	private void takeArrived() {
		if (this.watch == null) {
			return;
		}
		for (WatchResponse response : this.watch.take((any) -> true)) {
			if (response.getCanceled()) {
				throw new AssertionError("Watcher was canceled: " + response);
			}
			for (Event event : response.getEventsList()) {
				this.events.add(event);
			}
			this.lastRevision = Math.max(this.lastRevision, lastRevision(response));
		}
	}

	private static long lastRevision(WatchResponse response) {
		int events = response.getEventsCount();
		return (events == 0) ? 0 : response.getEvents(events - 1).getKv().getModRevision();
	}

}
