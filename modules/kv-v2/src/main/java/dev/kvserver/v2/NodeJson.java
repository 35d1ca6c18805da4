package dev.kvserver.v2;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;

/**
 * Writes the body of a response as one line. As in Go, fields that are 0 are left out.
 */
final class NodeJson {

	private NodeJson() {
	}

	static ByteString of(Node node, Tree tree, boolean recursive, Instant now) {
		return line(Action.GET, (json) -> list(json.name("node"), node, tree, recursive ? Integer.MAX_VALUE : 1, now));
	}

	static ByteString of(NodeChange change, boolean withNodes) {
		return line(change.action(), (json) -> {
			if (withNodes) {
				begin(json.name("node"), change.node(), !change.action().deletes(), change.time());
				end(json, change.node(), change.index());
			}
			if (withNodes && change.previous() != null) {
				begin(json.name("prevNode"), change.previous(), true, change.time());
				end(json, change.previous(), change.previous().modifiedIndex());
			}
		});
	}

	private static ByteString line(Action action, Fields fields) {
		BodyBuffer bytes = new BodyBuffer();
		try (bytes; Writer text = new BufferedWriter(new OutputStreamWriter(bytes, StandardCharsets.UTF_8), 512)) {
			JsonWriter json = new JsonWriter(text);
			fields.write(json.beginObject().name("action").value(action.text()));
			json.endObject();
			text.write('\n');
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return bytes.bytes();
	}

	private static void list(JsonWriter json, Node node, Tree tree, int levels, Instant now) throws IOException {
		begin(json, node, true, now);
		List<Node> children = (node.dir() && levels > 0) ? tree.children(node.path()) : List.of();
		if (!children.isEmpty()) {
			json.name("nodes").beginArray();
			for (Node child : children) {
				list(json, child, tree, levels - 1, now);
			}
			json.endArray();
		}
		end(json, node, node.modifiedIndex());
	}

	private static void begin(JsonWriter json, Node node, boolean withContent, Instant now) throws IOException {
		json.beginObject();
		if (!node.path().isEmpty()) {
			json.name("key").value(Layout.bytes(node.path()).toStringUtf8());
		}
		if (node.dir()) {
			json.name("dir").value(true);
		}
		else if (withContent) {
			json.name("value").value(node.stored().getValue().toStringUtf8());
		}
		Instant expiration = node.expiration();
		if (withContent && expiration != null) {
			json.name("expiration").value(expiration.toString());
			number(json, "ttl", Duration.between(now, expiration).minusNanos(1).toSeconds() + 1);
		}
	}

	private static void end(JsonWriter json, Node node, long modifiedIndex) throws IOException {
		number(json, "modifiedIndex", modifiedIndex);
		number(json, "createdIndex", node.createdIndex());
		json.endObject();
	}

	private static void number(JsonWriter json, String name, long value) throws IOException {
		if (value > 0) {
			json.name(name).value(value);
		}
	}

	private interface Fields {

		void write(JsonWriter json) throws IOException;

	}

}
