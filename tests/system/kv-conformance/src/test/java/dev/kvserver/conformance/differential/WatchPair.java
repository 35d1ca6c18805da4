package dev.kvserver.conformance.differential;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

import dev.kvserver.conformance.grpc.Texts;
import dev.kvserver.conformance.history.OpenWatches;
import dev.kvserver.conformance.watch.WatchConnection;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import io.grpc.Channel;
import org.jspecify.annotations.Nullable;

/**
 * The same watch stream on two servers.
 *
 * <p>
 * Before the streams are compared, both must have received all events up to a revision.
 * If no watcher starts in the future, this is known from the response to a progress
 * request. On other streams, a watcher receives an event of the key that was just
 * written. Events of the same revision may follow, so they are compared the next time.
 */
final class WatchPair {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private static final Duration PROGRESS_RETRY = Duration.ofMillis(50);

	private static final int PROGRESS_ATTEMPTS = 200;

	private final OpenWatches open;

	private final WatchConnection left;

	private final WatchConnection right;

	private final Transcript transcript;

	private final ReceivedEvents leftEvents = new ReceivedEvents();

	private final ReceivedEvents rightEvents = new ReceivedEvents();

	/** The number of cancellations of each id since the last comparison. */
	private final Map<Long, Integer> cancellations = new HashMap<>();

	WatchPair(OpenWatches open, Channel left, Channel right, Transcript transcript) {
		this.open = open;
		this.left = new WatchConnection(left);
		this.right = new WatchConnection(right);
		this.transcript = transcript;
	}

	/** Creates a watcher on both servers and blocks until both have responded. */
	void create(WatchCreateRequest request, long compactRevision) {
		WatchResponse created = both("created", WatchResponse::getCreated, () -> {
			this.left.create(request);
			this.right.create(request);
		});
		if (created.getCanceled()) {
			return;
		}
		long start = request.getStartRevision();
		if (start > 0 && start < compactRevision) {
			bothCanceled("canceled, since compacted", created.getWatchId(), () -> {
			});
			// etcd keeps such a watcher until it is canceled again, and ignores
			// progress requests until then.
			this.open.created(created.getWatchId(), request);
			cancel(created.getWatchId());
			return;
		}
		this.open.created(created.getWatchId(), request);
	}

	/**
	 * Cancels a watcher on both servers. Blocks until both have responded, if the watcher
	 * exists.
	 */
	void cancel(long watchId) {
		Runnable send = () -> {
			this.left.cancel(watchId);
			this.right.cancel(watchId);
		};
		if (this.open.has(watchId)) {
			bothCanceled("canceled", watchId, send);
			this.open.canceled(watchId);
		}
		else {
			send.run();
		}
	}

	/** Requests progress on a ping stream. Other streams do so before each comparison. */
	void requestProgress(long revision) {
		if (!this.open.isPinged() || this.open.isEmpty()) {
			return;
		}
		if (this.open.answersProgressAt(revision)) {
			both("progress", WatchPair::isProgress, this::sendProgress);
			return;
		}
		sendProgress();
		// The response to an invalid watcher shows that the servers have ignored the
		// progress request. Otherwise, they could respond to it after a later write.
		create(WatchCreateRequest.newBuilder().setKey(OpenWatches.PING_KEY).setStartRevision(-1).build(), 0);
	}

	void halfClose() {
		this.left.halfClose();
		this.right.halfClose();
		this.open.halfClosed();
	}

	void close() {
		this.left.close();
		this.right.close();
	}

	/**
	 * Blocks until both streams have received everything up to a revision, and compares
	 * them.
	 * @param revision the current revision, at which {@link OpenWatches#PING_KEY} was
	 * written
	 */
	void settle(long revision) {
		if (!this.open.isEmpty()) {
			awaitAll("reference", this.left, revision);
			awaitAll("candidate", this.right, revision);
		}
		this.cancellations.clear();
		receiveBoth(revision);
		Set<Long> ids = new TreeSet<>(this.leftEvents.watchers());
		ids.addAll(this.rightEvents.watchers());
		ids.forEach((id) -> compareEvents(id, revision));
	}

	private void awaitAll(String side, WatchConnection connection, long revision) {
		WatchResponse sign = this.open.isPinged()
				? connection.await((response) -> isPing(response, revision), 1, TIMEOUT)
				: awaitProgress(connection, revision);
		if (sign == null) {
			throw failure("the " + side + " has not reached revision " + revision, List.of());
		}
	}

	/** Repeats the request, since servers ignore it while a watcher is behind. */
	private static @Nullable WatchResponse awaitProgress(WatchConnection connection, long revision) {
		for (int attempt = 0; attempt < PROGRESS_ATTEMPTS; attempt++) {
			connection.requestProgress();
			WatchResponse progress = connection.await(
					(response) -> isProgress(response) && response.getHeader().getRevision() >= revision, 1,
					PROGRESS_RETRY);
			if (progress != null) {
				return progress;
			}
		}
		return null;
	}

	/**
	 * Waits for the next cancellation of an id. All cancellations are counted, since the
	 * server can send one without a request.
	 */
	private void bothCanceled(String what, long watchId, Runnable send) {
		int number = this.cancellations.merge(watchId, 1, Integer::sum);
		send.run();
		both(what, canceled(watchId), number, number);
	}

	/** Sends a request and waits for one more response of a type on both sides. */
	private WatchResponse both(String what, Predicate<WatchResponse> kind, Runnable send) {
		int leftCount = this.left.count(kind);
		int rightCount = this.right.count(kind);
		send.run();
		return both(what, kind, leftCount + 1, rightCount + 1);
	}

	private WatchResponse both(String what, Predicate<WatchResponse> kind, int leftNumber, int rightNumber) {
		WatchResponse leftResponse = this.left.await(kind, leftNumber, TIMEOUT);
		WatchResponse rightResponse = this.right.await(kind, rightNumber, TIMEOUT);
		if (leftResponse == null || rightResponse == null) {
			throw failure("no \"" + what + "\" from the " + ((leftResponse == null) ? "reference" : "candidate"),
					List.of());
		}
		this.transcript.add("  " + Texts.oneLine(leftResponse));
		compare(what, List.of(leftResponse), List.of(rightResponse));
		return leftResponse;
	}

	private void compareEvents(long id, long revision) {
		long end = this.open.isPinged() ? revision : revision + 1;
		List<WatchResponse> reference = this.leftEvents.takeBefore(id, end);
		List<WatchResponse> candidate = this.rightEvents.takeBefore(id, end);
		// Unlike a progress response, the ping can overtake a watcher that is behind.
		while (this.open.isPinged() && reference.size() != candidate.size()) {
			WatchConnection behind = (reference.size() < candidate.size()) ? this.left : this.right;
			if (behind.await((response) -> true, 1, TIMEOUT) == null) {
				break;
			}
			receiveBoth(revision);
			reference.addAll(this.leftEvents.takeBefore(id, end));
			candidate.addAll(this.rightEvents.takeBefore(id, end));
		}
		compare("events of watcher " + id, reference, candidate);
	}

	/** Collects the events that have arrived, and compares the other responses. */
	private void receiveBoth(long revision) {
		compare("control responses", controls(receive(this.left, this.leftEvents, revision)),
				controls(receive(this.right, this.rightEvents, revision)));
	}

	private List<WatchResponse> receive(WatchConnection connection, ReceivedEvents events, long revision) {
		List<WatchResponse> responses = connection.take((response) -> true);
		for (WatchResponse response : responses) {
			String fault = events.add(response, revision);
			if (fault != null) {
				throw failure(fault, List.of(Texts.oneLine(response)));
			}
		}
		return responses;
	}

	private void compare(String what, List<WatchResponse> left, List<WatchResponse> right) {
		List<String> differences = Differences.between(left, right);
		if (!differences.isEmpty()) {
			throw failure(what, differences);
		}
	}

	private AssertionError failure(String what, List<String> differences) {
		return this.transcript.difference("watch: " + what, differences, end(this.left), end(this.right));
	}

	private static String end(WatchConnection connection) {
		return (connection.end() == null) ? "stream is open" : "stream has ended: " + connection.end();
	}

	private void sendProgress() {
		this.left.requestProgress();
		this.right.requestProgress();
	}

	/**
	 * Returns the responses without events. Except on ping streams, the number of
	 * responses to progress requests depends on time.
	 */
	private List<WatchResponse> controls(List<WatchResponse> responses) {
		return responses.stream()
			.filter((response) -> response.getEventsCount() == 0)
			.filter((response) -> this.open.isPinged() || !isProgress(response))
			.toList();
	}

	private static Predicate<WatchResponse> canceled(long id) {
		return (response) -> response.getCanceled() && !response.getCreated() && response.getWatchId() == id;
	}

	private static boolean isProgress(WatchResponse response) {
		return response.getEventsCount() == 0 && !response.getCreated() && !response.getCanceled();
	}

	private static boolean isPing(WatchResponse response, long revision) {
		return response.getEventsList()
			.stream()
			.map(Event::getKv)
			.anyMatch((kv) -> kv.getModRevision() == revision && kv.getKey().equals(OpenWatches.PING_KEY));
	}

}
