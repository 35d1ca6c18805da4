package dev.kvserver.v2.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.AbstractList;
import java.util.List;

import com.google.common.collect.Iterables;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;

import static java.util.Objects.requireNonNull;

/**
 * The body of a response as one line, in parts that are created on demand: JSON can be
 * six times as large as a value. As in Go, fields that are 0 are left out.
 */
final class NodeJson {

	private static final int SLICE_BYTES = 4 << 10;

	private NodeJson() {
	}

	static Iterable<String> of(Node node, Tree tree, boolean recursive, Instant now) {
		return line(Action.GET, list(",\"node\":", node, tree, recursive ? Integer.MAX_VALUE : 1, now));
	}

	static Iterable<String> of(NodeChange change, boolean withNodes) {
		Iterable<String> nodes = fields(",\"node\":", change.node(), !change.action().deletes(), change.time(),
				end(change.node(), change.index()));
		Node previous = change.previous();
		if (previous != null) {
			nodes = Iterables.concat(nodes,
					fields(",\"prevNode\":", previous, true, change.time(), end(previous, previous.modifiedIndex())));
		}
		return line(change.action(), withNodes ? nodes : List.of());
	}

	private static Iterable<String> line(Action action, Iterable<String> fields) {
		return Iterables.concat(List.of("{\"action\":\"" + action.text() + '"'), fields, List.of("}\n"));
	}

	private static Iterable<String> list(String before, Node node, Tree tree, int levels, Instant now) {
		List<String> children = (node.dir() && levels > 0) ? tree.children(node.path()) : List.of();
		String end = end(node, node.modifiedIndex());
		if (children.isEmpty()) {
			return fields(before, node, true, now, end);
		}
		Iterable<String> nodes = Iterables
			.concat(Iterables.transform(children, (child) -> list(child.equals(children.get(0)) ? "" : ",",
					requireNonNull(tree.node(child)), tree, levels - 1, now)));
		return Iterables.concat(fields(before, node, true, now, ",\"nodes\":["), nodes, List.of(']' + end));
	}

	/** The start of a node, up to its children and indexes. */
	private static Iterable<String> fields(String before, Node node, boolean withContent, Instant now, String after) {
		Instant expiration = withContent ? node.expiration() : null;
		String rest = (expiration == null) ? after : ",\"expiration\":\"" + expiration + '"'
				+ number("ttl", Duration.between(now, expiration).minusNanos(1).toSeconds() + 1) + after;
		if (node.path().isEmpty()) {
			return List.of(before + "{\"dir\":true" + rest);
		}
		String start = before + "{\"key\":\"";
		ByteString key = KeyLayout.bytes(node.path());
		if (node.dir() || !withContent) {
			return escaped(start, key, (node.dir() ? "\",\"dir\":true" : "\"") + rest);
		}
		return Iterables.concat(escaped(start, key, "\",\"value\":\""),
				escaped("", node.stored().getValue(), '"' + rest));
	}

	private static String end(Node node, long modifiedIndex) {
		return number("modifiedIndex", modifiedIndex) + number("createdIndex", node.createdIndex()) + '}';
	}

	private static String number(String name, long value) {
		return (value > 0) ? ",\"" + name + "\":" + value : "";
	}

	private static Iterable<String> escaped(String before, ByteString text, String after) {
		return new AbstractList<>() {

			@Override
			public String get(int slice) {
				String content = text.substring(start(text, slice), start(text, slice + 1)).toStringUtf8();
				String quoted = new JsonPrimitive(content).toString();
				return String.join("", (slice == 0) ? before : "", quoted.substring(1, quoted.length() - 1),
						(slice == size() - 1) ? after : "");
			}

			@Override
			public int size() {
				return text.size() / SLICE_BYTES + 1;
			}

		};
	}

	/**
	 * A slice does not start with one of the up to three bytes that continue a character.
	 */
	private static int start(ByteString text, int slice) {
		int start = Math.min(slice * SLICE_BYTES, text.size());
		int last = Math.min(start + 3, text.size());
		while (slice > 0 && start < last && (text.byteAt(start) & 0xC0) == 0x80) {
			start++;
		}
		return start;
	}

}
