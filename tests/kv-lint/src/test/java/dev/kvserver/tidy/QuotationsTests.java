package dev.kvserver.tidy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares the messages and headers that the manual lists with the sources. */
class QuotationsTests {

	private static final Pattern FIRST_CELL = Pattern.compile("(?m)^\\| (`.*?`) \\|");

	/** Where a message ends, or is joined with a name or with another message. */
	private static final Pattern JOINT = Pattern.compile("`|\\.\\.\\.|'[^' ]*'?|: ");

	private static final Pattern HEADER = Pattern.compile("(?i)(?:Key\\s*\\.of\\(\"|\"(?=x-))((?:x-)?kv-[a-z-]+)\"");

	@Test
	void failuresOfAStartAreQuotedAsTheyAreWritten() throws IOException {
		String sources = mainSources();
		Stream<String> phrases = find(FIRST_CELL, page("operate/start-failures.md")).flatMap(JOINT::splitAsStream)
			.map(String::strip);
		assertThat(phrases.filter((phrase) -> !sources.contains(phrase))).as("phrases that Spring Boot writes")
			.containsOnly("Invalid value", "for configuration property");
	}

	@Test
	void internalHeadersAreListed() throws IOException {
		List<String> headers = find(HEADER, mainSources()).map((name) -> "`" + name.toLowerCase(Locale.ROOT) + "`")
			.toList();
		assertThat(headers).contains("`kv-replica`", "`x-kv-build`")
			.isSubsetOf(find(FIRST_CELL, page("reference/extensions.md")).toList());
	}

	/** Returns all Java code of the product, with concatenated literals joined. */
	private static String mainSources() throws IOException {
		return SourceFile.ofRepository()
			.stream()
			.filter((file) -> file.isJava() && file.path().contains("/src/main/") && !file.path().startsWith("tests/"))
			.map((file) -> file.text().replaceAll("\"\\s*\\+\\s*\"", ""))
			.collect(Collectors.joining());
	}

	private static String page(String path) throws IOException {
		return Files.readString(SourceFile.root().resolve("docs").resolve(path));
	}

	private static Stream<String> find(Pattern pattern, String text) {
		return pattern.matcher(text).results().map((match) -> match.group(1));
	}

}
