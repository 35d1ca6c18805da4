package dev.kvserver.etcd.internal;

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
 * A step of the profile {@code release}: adds SOFAJRaft and its libraries, and the
 * JavaScript libraries of the console, to the bill of materials of the command. They are
 * inside the jars of kv-server-raft and kv-console, so Maven does not count them as
 * dependencies of the command.
 */
public final class RelocatedLibraries {

	private RelocatedLibraries() {
	}

	/**
	 * Changes the last file.
	 * @param arguments the CycloneDX files of kv-server-raft, of kv-console and of the
	 * command
	 */
	public static void main(String[] arguments) throws IOException {
		JsonObject command = read(arguments[2]);
		add(read(arguments[0]), "com\\.alipay\\.sofa/jraft-core@.*", command, "kv-server-raft");
		add(read(arguments[1]), "org\\.(mvnpm|webjars).*", command, "kv-console");
		Files.writeString(Path.of(arguments[2]),
				new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create().toJson(command));
	}

	private static JsonObject read(String file) throws IOException {
		return JsonParser.parseString(Files.readString(Path.of(file))).getAsJsonObject();
	}

	/** Adds the libraries that match a pattern, as dependencies of a module. */
	private static void add(JsonObject from, String pattern, JsonObject to, String module) {
		entries(from, "components").map((component) -> component.get("bom-ref").getAsString())
			.filter((library) -> library.matches("pkg:maven/" + pattern))
			.forEach((library) -> {
				dependencies(to, reference(to, "dev.kvserver/" + module)).getAsJsonArray("dependsOn").add(library);
				copy(library, from, to);
			});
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
