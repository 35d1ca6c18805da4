package dev.kvserver.v2.internal;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.common.collect.Iterables;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.internal.shared.extension.ServiceCalls;
import dev.kvserver.server.internal.shared.extension.ServiceCalls.Part;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/** A GET with {@code wait}: a watch whose revisions are converted to changes. */
final class WaitRequest {

	private final KeyLayout layout;

	private final PrivilegedCalls privileged;

	private final KeysRequest request;

	private final Clock clock;

	/** The revision of the store when the request has arrived. */
	private long present;

	/** The first revision that the client wants. */
	private long since;

	private boolean compacted;

	/** The revision whose changes are sent without their previous nodes, 0 for none. */
	private long withoutPrevious;

	/**
	 * The last deleted directory with a slash, whose content can be in later fragments.
	 */
	private String deleted = "";

	private long deletedAt;

	/** The response that has refused the watch. */
	private volatile @Nullable WatchResponse refusal;

	WaitRequest(KeyLayout layout, PrivilegedCalls privileged, KeysRequest request, Clock clock) {
		this.layout = layout;
		this.privileged = privileged;
		this.request = request;
		this.clock = clock;
	}

	HttpStream start(UserCalls caller, ServiceCalls calls) {
		String path = this.request.path;
		NodeReader lookup = new NodeReader(this.layout, caller, path, this.request.quorum);
		lookup.read(false);
		this.present = caller.header().getRevision();
		this.since = (this.request.waitIndex != 0) ? this.request.waitIndex : this.present + 1;
		// A change includes the node of the revision before it.
		long before = Math.max(1, this.since - 1);
		boolean lost = before < this.present && !lookup.isKept(before);
		// Error 401 names the present index, so clients must be able to continue with it.
		this.withoutPrevious = (lost && this.since == this.present) ? this.present : 0;
		this.compacted = lost && this.withoutPrevious == 0;
		WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
			.setKey(this.layout.stored(lookup.mayBeFile() ? path : path + '/'))
			.setRangeEnd(this.layout.stored(path + (this.request.recursive ? KeyLayout.END : KeyLayout.CHILDREN)))
			.setStartRevision(this.compacted ? before : this.since)
			.setPrevKv(true);
		HttpStream body = calls.stream(WatchGrpc.getWatchMethod(),
				WatchRequest.newBuilder().setCreateRequest(watch).build(), this::encode);
		WatchResponse refused = this.refusal;
		if (refused == null) {
			return body;
		}
		if (refused.getCompactRevision() == 0) {
			Status status = refused.getCancelReason().endsWith(EtcdError.PERMISSION_DENIED.text())
					? Status.PERMISSION_DENIED : Status.UNAVAILABLE;
			throw status.withDescription(refused.getCancelReason()).asRuntimeException();
		}
		throw lookup.error(V2Error.INDEX_CLEARED, "the requested history has been cleared [%s/%s]"
			.formatted(refused.getCompactRevision() + 1, this.since));
	}

	/** If the history is lost later, the body ends, and the client asks again. */
	private @Nullable Part encode(WatchResponse response) {
		if (response.getCanceled()) {
			this.refusal = response;
			return new Part(List.of(), true);
		}
		if (this.compacted) {
			// The refusal follows, with the revision of the compaction.
			return response.getCreated() ? null : new Part(List.of(), true);
		}
		Map<Long, List<Event>> revisions = response.getEventsList()
			.stream()
			.collect(Collectors.groupingBy((event) -> event.getKv().getModRevision(), TreeMap::new,
					Collectors.toList()));
		List<NodeChange> lines = new ArrayList<>();
		try {
			for (List<Event> events : revisions.values()) {
				for (NodeChange change : changes(events, response.getFragment())) {
					lines.add(change);
					if (!this.request.stream) {
						return part(lines, true);
					}
				}
			}
			return part(lines, false);
		}
		catch (KvException ex) {
			return part(lines, true);
		}
	}

	private static Part part(List<NodeChange> changes, boolean last) {
		return new Part(Iterables.concat(Iterables.transform(changes, (change) -> NodeJson.of(change, true))), last);
	}

	/** The changes of one revision. Only a v3 client can make several. */
	private List<NodeChange> changes(List<Event> events, boolean fragment) {
		long index = events.get(0).getKv().getModRevision();
		boolean partial = index == this.withoutPrevious;
		if (!partial && events.stream().anyMatch((event) -> event.getKv().getVersion() != 1 && !event.hasPrevKv())) {
			throw EtcdError.COMPACTED.exception();
		}
		// A fragment can end between a node and the keys that describe it.
		List<KeyValue> rest = (fragment && !partial)
				? this.privileged.description(this.layout.key(events.get(events.size() - 1).getKv()), index - 1)
				: List.of();
		Stream<KeyValue> replaced = partial
				? events.stream().filter((event) -> event.getType() == Event.EventType.DELETE).map(Event::getKv)
				: events.stream().filter(Event::hasPrevKv).map(Event::getPrevKv);
		Tree before = new Tree(this.layout, Stream.concat(replaced, rest.stream()));
		Tree after = new Tree(this.layout,
				events.stream().filter((event) -> event.getType() == Event.EventType.PUT).map(Event::getKv));
		List<NodeChange> changes = new ArrayList<>();
		for (String path : events.stream()
			.map(this::path)
			.filter((each) -> isWatched(each, index))
			.distinct()
			.toList()) {
			Node node = after.stored(path);
			Node previous = before.stored(path);
			if (node == null && previous != null && !isInDeletedDirectory(path, index)) {
				changes.add(deletion(previous, after, index));
				this.deleted = changes.get(changes.size() - 1).node().path() + '/';
				this.deletedAt = index;
			}
			else if (node != null && node.meta() != null && !node.meta().refresh()) {
				changes.add(new NodeChange(node.meta().action(), index, node, previous, node.meta().time()));
			}
			else if (node != null && node.meta() == null && !node.dir()) {
				changes.add(new NodeChange(Action.SET, index, node, previous, this.clock.now()));
			}
		}
		return changes;
	}

	private String path(Event event) {
		String key = this.layout.key(event.getKv());
		return key.endsWith("/") ? KeyLayout.parent(key) : key;
	}

	/** As in etcd, hidden nodes are not left out of a single change from the past. */
	private boolean isWatched(String path, long index) {
		String watched = this.request.path;
		boolean hidden = path.indexOf("/_", watched.length()) >= 0 && (index > this.present || this.request.stream);
		return path.equals(watched) || (path.startsWith(watched + '/') && KeyLayout.isPath(path) && !hidden);
	}

	/** A directory is deleted just before its content. */
	private boolean isInDeletedDirectory(String path, long index) {
		return index == this.deletedAt && path.startsWith(this.deleted);
	}

	private NodeChange deletion(Node node, Tree after, long index) {
		String parent = KeyLayout.parent(node.path());
		Tree above = this.privileged.directory(parent, index);
		Node previous = (index != this.withoutPrevious) ? node : null;
		if (previous != null && node.path().length() <= this.request.path.length() && !parent.isEmpty()
				&& above.stored(parent) == null) {
			// The node may have been deleted with a parent outside the watched range.
			Node gone = this.privileged.directory(parent, index - 1).stored(parent);
			if (gone != null) {
				return deletion(gone, after, index);
			}
		}
		KeyValue own = after.get(node.path() + KeyLayout.META);
		NodeMetadata meta = node.dir() ? null
				: NodeMetadata.read((own != null) ? own : above.get(parent + KeyLayout.DELETED), index);
		if (meta != null) {
			return new NodeChange(meta.action(), index, node, previous, meta.time());
		}
		Instant expiration = node.expiration();
		boolean expired = expiration != null && (!node.dir() || node.lease() == 0);
		return new NodeChange(expired ? Action.EXPIRE : Action.DELETE, index, node, previous,
				expired ? requireNonNull(expiration) : this.clock.now());
	}

}
