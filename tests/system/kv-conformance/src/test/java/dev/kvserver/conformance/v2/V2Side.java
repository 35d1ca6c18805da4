package dev.kvserver.conformance.v2;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URL;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * One of the servers that are compared. Its responses are returned in a form in which
 * each index is the number of changes up to it, which is the same if their order is.
 */
final class V2Side {

	/** Headers, fields, causes of errors, and names that POST has given. */
	private static final Pattern INDEX = Pattern.compile("(?<=X-Etcd-Index=|[iI]ndex\":|\\[| != )\\d+|\\d{20}");

	private static final Pattern CHANGE = Pattern.compile("#(\\d+)");

	private final int port;

	/** The index of the start, and those of the changes. */
	private final List<Long> indexes = new ArrayList<>();

	V2Side(int port) throws IOException {
		this.port = port;
		this.indexes.add(open("GET keys").getHeaderFieldLong("X-Etcd-Index", 0));
	}

	int changes() {
		return this.indexes.size() - 1;
	}

	/**
	 * Sends a method, a target below {@code /v2/}, and optionally a body. {@code #3}
	 * stands for the index of the third change.
	 */
	String send(String line) throws IOException {
		HttpURLConnection call = open(line);
		boolean success = call.getResponseCode() < 400;
		if (success && line.matches("(PUT|POST|DELETE) keys.*")) {
			long index = call.getHeaderFieldLong("X-Etcd-Index", 0);
			assertThat(index).as(line).isGreaterThan(this.indexes.get(changes()));
			this.indexes.add(index);
		}
		StringJoiner text = new StringJoiner(" ").add(Integer.toString(call.getResponseCode()));
		List.of("Content-Type", "Allow", "X-Etcd-Index")
			.forEach((name) -> text.add(name + "=" + call.getHeaderField(name)));
		Stream.of("X-Etcd-Cluster-ID", "X-Raft-Index", "X-Raft-Term")
			.filter((name) -> line.contains(" keys") && call.getHeaderField(name) != null)
			.forEach(text::add);
		try (InputStream body = success ? call.getInputStream() : call.getErrorStream()) {
			return counted(text + " " + normal((body != null) ? new String(body.readAllBytes(), UTF_8) : "",
					line.contains("sorted=true")));
		}
	}

	BufferedReader watch(String target) throws IOException {
		return new BufferedReader(
				new InputStreamReader(open("GET keys" + target + "&wait=true&stream=true").getInputStream(), UTF_8));
	}

	/** Reads up to the change with this text. */
	List<String> changesUntil(BufferedReader watch, String last) throws IOException {
		List<String> changes = new ArrayList<>();
		while (changes.isEmpty() || !changes.get(changes.size() - 1).contains(last)) {
			changes.add(counted(normal(watch.readLine(), true)));
		}
		return changes;
	}

	/** Unlike newer clients, it sends malformed queries. */
	@SuppressWarnings("deprecation")
	private HttpURLConnection open(String line) throws IOException {
		String[] parts = CHANGE.matcher(line)
			.replaceAll((change) -> this.indexes.get(Integer.parseInt(change.group(1))).toString())
			.split(" ", 3);
		HttpURLConnection call = (HttpURLConnection) new URL("http", "127.0.0.1", this.port, "/v2/" + parts[1])
			.openConnection();
		call.setRequestMethod(parts[0]);
		call.setReadTimeout(60_000);
		if (parts.length > 2) {
			call.setRequestProperty("Content-Type",
					parts[2].startsWith("{") ? "application/json" : "application/x-www-form-urlencoded");
			call.setDoOutput(true);
			call.getOutputStream().write(parts[2].getBytes(UTF_8));
		}
		return call;
	}

	private String counted(String text) {
		return INDEX.matcher(text).replaceAll((index) -> {
			int found = Collections.binarySearch(this.indexes, Long.parseUnsignedLong(index.group()));
			return (found >= 0) ? "#" + found : "between " + -found;
		});
	}

	private static String normal(String body, boolean sorted) {
		return body.startsWith("{") ? normal(JsonParser.parseString(body).getAsJsonObject(), sorted).toString() : body;
	}

	/** Times to live are compared in thousands of seconds, since time passes. */
	private static JsonObject normal(JsonObject object, boolean sorted) {
		for (Map.Entry<String, JsonElement> field : object.entrySet()) {
			JsonElement value = field.getValue();
			switch (field.getKey()) {
				case "node", "prevNode" -> normal(value.getAsJsonObject(), sorted);
				case "ttl" -> field.setValue(thousands(value.getAsLong()));
				case "expiration" -> field.setValue(
						thousands(Duration.between(Instant.now(), Instant.parse(value.getAsString())).toSeconds()));
				case "nodes" -> {
					value.getAsJsonArray().forEach((node) -> normal(node.getAsJsonObject(), sorted));
					if (!sorted) {
						value.getAsJsonArray().asList().sort(Comparator.comparing(JsonElement::toString));
					}
				}
				default -> {
				}
			}
		}
		return object;
	}

	private static JsonPrimitive thousands(long seconds) {
		return new JsonPrimitive(Math.round(seconds / 1000.0));
	}

}
