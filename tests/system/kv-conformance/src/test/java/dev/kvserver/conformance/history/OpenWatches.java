package dev.kvserver.conformance.history;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

/** The watchers of a stream on the reference. */
public final class OpenWatches {

	/**
	 * The key that the first watcher of a ping stream watches. It is written to find out
	 * whether the stream has received all earlier events.
	 */
	public static final ByteString PING_KEY = ByteString.copyFromUtf8("ping");

	private final boolean pinged;

	private final Map<Long, Long> startRevisions = new TreeMap<>();

	private boolean halfClosed;

	OpenWatches(boolean pinged) {
		this.pinged = pinged;
	}

	/**
	 * Whether all watchers of this stream are synced from the start, and the first one
	 * watches {@link #PING_KEY}. Its events then show that all earlier events were sent.
	 * The watchers of other streams may start in the past, but not in the future, so that
	 * progress requests are possible.
	 * @return whether this is a ping stream
	 */
	public boolean isPinged() {
		return this.pinged;
	}

	/**
	 * Whether servers respond to a progress request when all watchers are synced.
	 * @param revision the current revision
	 * @return whether there are watchers and none starts in the future
	 */
	public boolean answersProgressAt(long revision) {
		return !this.startRevisions.isEmpty()
				&& this.startRevisions.values().stream().allMatch((start) -> start <= revision);
	}

	/**
	 * Whether there are no watchers.
	 * @return {@code true} if there are none
	 */
	public boolean isEmpty() {
		return this.startRevisions.isEmpty();
	}

	/**
	 * Whether a watcher exists.
	 * @param watchId its id
	 * @return {@code true} if it exists
	 */
	public boolean has(long watchId) {
		return this.startRevisions.containsKey(watchId);
	}

	/**
	 * Records a created watcher.
	 * @param watchId its id
	 * @param request the request
	 */
	public void created(long watchId, WatchCreateRequest request) {
		this.startRevisions.put(watchId, request.getStartRevision());
	}

	/**
	 * Records a canceled watcher.
	 * @param watchId its id
	 */
	public void canceled(long watchId) {
		this.startRevisions.remove(watchId);
	}

	/** Records a half-close by the client. */
	public void halfClosed() {
		this.halfClosed = true;
	}

	boolean isHalfClosed() {
		return this.halfClosed;
	}

	List<Long> ids() {
		return List.copyOf(this.startRevisions.keySet());
	}

}
