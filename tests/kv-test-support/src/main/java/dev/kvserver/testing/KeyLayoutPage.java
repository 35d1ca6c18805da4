package dev.kvserver.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.util.Objects.requireNonNull;

/** Compares real keys with the tables of {@code docs/reference/key-layout.md}. */
public final class KeyLayoutPage {

	private static final String PAGE = "docs/reference/key-layout.md";

	private KeyLayoutPage() {
	}

	/** Fails unless each key has a row in a section, and each row has a key. */
	public static void assertDescribes(String section, Collection<String> keys) throws IOException {
		Path root = Path.of("").toAbsolutePath();
		while (!Files.exists(root.resolve(PAGE))) {
			root = requireNonNull(root.getParent(), PAGE);
		}
		List<String> rows = Files.readAllLines(root.resolve(PAGE))
			.stream()
			.dropWhile((line) -> !line.equals("## " + section))
			.skip(1)
			.takeWhile((line) -> !line.startsWith("#"))
			.filter((line) -> line.startsWith("| `"))
			.map((line) -> line.split("`", -1)[1])
			.toList();
		if (rows.isEmpty() || !keys.stream().allMatch((key) -> rows.stream().anyMatch((row) -> matches(row, key)))
				|| !rows.stream().allMatch((row) -> keys.stream().anyMatch((key) -> matches(row, key)))) {
			throw new AssertionError(PAGE + " has " + rows + ", but the keys are " + keys);
		}
	}

	private static boolean matches(String row, String key) {
		return key.matches(Pattern.quote(row.replace("\\0", "\0"))
			.replace("<lease>", "\\E[0-9a-f]+\\Q")
			.replace("<path>", "\\E[^\0]*[^/\0]\\Q")
			.replaceAll("<[a-z ]+>", Matcher.quoteReplacement("\\E[^/]+\\Q")));
	}

}
