package dev.kvserver.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

/**
 * A step of the profile {@code release}: adds SOFAJRaft and its libraries to the bill of
 * materials of the command. They are inside the jar of kv-server-raft, so Maven does not
 * count them as dependencies of the command.
 */
public final class RelocatedLibraries {

	private RelocatedLibraries() {
	}

	/**
	 * Changes the second file.
	 * @param arguments the CycloneDX files of kv-server-raft and of the command
	 */
	public static void main(String[] arguments) throws IOException {
		JsonObject raft = JsonParser.parseString(Files.readString(Path.of(arguments[0]))).getAsJsonObject();
		Path file = Path.of(arguments[1]);
		JsonObject command = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
		String library = reference(raft, "com.alipay.sofa/jraft-core");
		dependencies(command, reference(command, "dev.kvserver/kv-server-raft")).getAsJsonArray("dependsOn")
			.add(library);
		copy(library, raft, command);
		Files.writeString(file, new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create().toJson(command));
	}

	/** Copies a component and all that it depends on, unless it is there already. */
	private static void copy(String reference, JsonObject from, JsonObject to) {
		if (entries(to, "components").anyMatch(hasValue("bom-ref", reference::equals))) {
			return;
		}
		to.getAsJsonArray("components").add(find(from, "components", hasValue("bom-ref", reference::equals)));
		JsonObject dependencies = dependencies(from, reference);
		to.getAsJsonArray("dependencies").add(dependencies);
		dependencies.getAsJsonArray("dependsOn").forEach((next) -> copy(next.getAsString(), from, to));
	}

	private static String reference(JsonObject bill, String name) {
		return find(bill, "components", hasValue("bom-ref", (value) -> value.startsWith("pkg:maven/" + name + "@")))
			.get("bom-ref")
			.getAsString();
	}

	private static JsonObject dependencies(JsonObject bill, String reference) {
		return find(bill, "dependencies", hasValue("ref", reference::equals));
	}

	private static JsonObject find(JsonObject bill, String list, Predicate<JsonObject> wanted) {
		return entries(bill, list).filter(wanted).findFirst().orElseThrow();
	}

	private static Stream<JsonObject> entries(JsonObject bill, String list) {
		return bill.getAsJsonArray(list).asList().stream().map(JsonElement::getAsJsonObject);
	}

	private static Predicate<JsonObject> hasValue(String field, Predicate<String> value) {
		return (entry) -> value.test(entry.get(field).getAsString());
	}

}
