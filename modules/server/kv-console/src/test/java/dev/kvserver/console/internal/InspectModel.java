package dev.kvserver.console.internal;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.inspectpb.Child;
import dev.kvserver.proto.inspectpb.ChildrenRequest;
import dev.kvserver.proto.inspectpb.DifferenceRequest;
import dev.kvserver.proto.inspectpb.HistoryRequest;
import dev.kvserver.proto.inspectpb.KeyChange;
import dev.kvserver.proto.inspectpb.KeyDifference;
import dev.kvserver.proto.inspectpb.KeyState;
import dev.kvserver.proto.inspectpb.LeaseState;
import dev.kvserver.proto.inspectpb.Queue;
import dev.kvserver.proto.inspectpb.QueuesRequest;
import dev.kvserver.proto.inspectpb.SearchRequest;
import dev.kvserver.proto.inspectpb.Transaction;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

import static dev.kvserver.console.internal.InspectedServer.bytes;
import static java.util.Objects.requireNonNull;

/**
 * The responses of Inspect for one user, without paging, from a copy of all visible keys
 * at each revision. Each character of a key is one byte.
 *
 * @param states the keys by revision
 * @param oldest the oldest revision that can be read
 */
record InspectModel(NavigableMap<Long, NavigableMap<String, KeyValue>> states, long oldest) {

	static String text(ByteString bytes) {
		return bytes.toString(StandardCharsets.ISO_8859_1);
	}

	long revision() {
		return this.states.lastKey();
	}

	private NavigableMap<String, KeyValue> at(long revision) {
		return requireNonNull(this.states.get(revision));
	}

	private List<String> keys(ByteString prefix, boolean exact) {
		return this.states.values()
			.stream()
			.flatMap((state) -> state.keySet().stream())
			.filter((key) -> exact ? key.equals(text(prefix)) : key.startsWith(text(prefix)))
			.distinct()
			.sorted()
			.toList();
	}

	private KeyState.Builder state(KeyValue kv) {
		KeyState.Builder state = KeyState.newBuilder()
			.setModRevision(kv.getModRevision())
			.setValueBytes(kv.getValue().size());
		return Objects.equals(kv, at(revision()).get(text(kv.getKey())))
				? state.setCreateRevision(kv.getCreateRevision()).setLease(kv.getLease()) : state;
	}

	List<Child> children(ChildrenRequest request) {
		String separator = text(request.getSeparator());
		Map<String, Child.Builder> children = new TreeMap<>();
		at((request.getRevision() != 0) ? request.getRevision() : revision()).forEach((key, kv) -> {
			if (kv.getKey().startsWith(request.getPrefix())) {
				int cut = separator.isEmpty() ? -1 : key.indexOf(separator, request.getPrefix().size());
				Child.Builder child = children.computeIfAbsent(
						(cut < 0) ? key : key.substring(0, cut + separator.length()),
						(name) -> Child.newBuilder().setKey(bytes(name)).setFolder(cut >= 0));
				child.setKeyCount(child.getKeyCount() + 1)
					.setDataBytes(child.getDataBytes() + key.length() + kv.getValue().size());
				if (cut < 0) {
					child.setModRevision(kv.getModRevision()).setLease(state(kv).getLease());
				}
			}
		});
		return children.values().stream().map(Child.Builder::build).toList();
	}

	List<KeyState> search(SearchRequest request) {
		List<KeyState> matches = new ArrayList<>();
		for (String key : keys(request.getPrefix(), false)) {
			long last = revision();
			while (!at(last).containsKey(key)) {
				last--;
			}
			KeyValue kv = requireNonNull(at(last).get(key));
			boolean among = switch (request.getAmong()) {
				case DELETED -> last < revision() && last >= this.oldest;
				case LEASED -> last == revision() && kv.getLease() != 0;
				default -> last == revision();
			};
			String searched = request.getInValues() ? key + "\n" + text(kv.getValue()) : key;
			if (among && searched.toLowerCase(Locale.ROOT).contains(text(request.getText()).toLowerCase(Locale.ROOT))) {
				KeyState.Builder match = state(kv).setKey(kv.getKey());
				matches.add(((last < revision()) ? match.setDeleted(true).setModRevision(last + 1) : match).build());
			}
		}
		return matches;
	}

	List<Transaction> history(HistoryRequest request) {
		List<Transaction> history = new ArrayList<>();
		List<String> keys = keys(request.getPrefix(), request.getExact());
		for (long revision = revision(); revision > this.oldest; revision--) {
			List<KeyChange> changes = new ArrayList<>();
			for (String key : keys) {
				KeyValue before = at(revision - 1).get(key);
				KeyValue after = at(revision).get(key);
				if (!Objects.equals(before, after)) {
					changes.add(change(key, before == null, after));
				}
			}
			if (!changes.isEmpty()) {
				history.add(transaction(revision, changes));
			}
		}
		String key = text(request.getPrefix());
		KeyValue old = at(this.oldest).get(key);
		if (request.getExact() && old != null) {
			KeyValue now = at(revision()).getOrDefault(key, KeyValue.getDefaultInstance());
			history.add(transaction(old.getModRevision(),
					List.of(change(key, now.getCreateRevision() == old.getModRevision(), old))));
		}
		return history;
	}

	private static KeyChange change(String key, boolean created, @Nullable KeyValue after) {
		return KeyChange.newBuilder()
			.setKey(bytes(key))
			.setCreated(created)
			.setDeleted(after == null)
			.setValueBytes((after != null) ? after.getValue().size() : 0)
			.build();
	}

	private static Transaction transaction(long revision, List<KeyChange> changes) {
		return Transaction.newBuilder()
			.setRevision(revision)
			.setChangeCount(changes.size())
			.addAllChanges(changes.stream().limit(20).toList())
			.build();
	}

	List<KeyDifference> difference(DifferenceRequest request) {
		List<KeyDifference> differences = new ArrayList<>();
		for (String key : keys(request.getPrefix(), request.getExact())) {
			KeyValue from = at(request.getFromRevision()).get(key);
			KeyValue to = at((request.getToRevision() != 0) ? request.getToRevision() : revision()).get(key);
			KeyValue current = at(revision()).get(key);
			if (!Objects.equals(from, to)) {
				KeyDifference.Builder difference = KeyDifference.newBuilder().setKey(bytes(key));
				Stream.ofNullable(from).map(this::state).forEach(difference::setFrom);
				Stream.ofNullable(to).map(this::state).forEach(difference::setTo);
				Stream.ofNullable(current).map(this::state).forEach(difference::setCurrent);
				differences.add(difference.build());
			}
		}
		return differences;
	}

	LeaseState lease(long id) {
		List<ByteString> keys = at(revision()).values()
			.stream()
			.filter((kv) -> kv.getLease() == id)
			.map(KeyValue::getKey)
			.toList();
		return LeaseState.newBuilder()
			.setId(id)
			.setGrantedSeconds(600)
			.setKeyCount(keys.size())
			.addAllKeys(keys.stream().limit(20).toList())
			.build();
	}

	List<Queue> queues(QueuesRequest request) {
		Map<String, Queue.Builder> queues = new TreeMap<>();
		at(revision()).values().stream().sorted(Comparator.comparingLong(KeyValue::getCreateRevision)).forEach((kv) -> {
			String key = text(kv.getKey());
			String prefix = key.replaceFirst("/(read/|write/)?" + Long.toString(kv.getLease(), 16) + "\\z", "/");
			if (kv.getLease() != 0 && !prefix.equals(key) && prefix.startsWith(text(request.getPrefix()))) {
				Queue.Builder queue = queues.computeIfAbsent(prefix, (name) -> Queue.newBuilder());
				queue.setPrefix(bytes(prefix))
					.setKeyCount(queue.getKeyCount() + 1)
					.addContenders(state(kv).setKey(kv.getKey()));
			}
		});
		return queues.values().stream().map(Queue.Builder::build).toList();
	}

}
