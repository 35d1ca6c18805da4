package com.example.junit6;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The page shows code that these projects run. */
class PagesTests {

	private static final Path PROJECT = Path.of(System.getProperty("basedir", "."));

	private static final List<String> SOURCES = List.of("src/test/java/com/example/junit6/LeaseTests.java",
			"src/test/java/com/example/junit6/ExamplesTests.java",
			"../boot-3.5/src/test/java/com/example/boot/ShopTests.java");

	@Test
	void eachExampleIsPartOfATest() throws IOException {
		StringBuilder tests = new StringBuilder();
		for (String source : SOURCES) {
			tests.append(Files.readString(PROJECT.resolve(source)));
		}
		Stream<String> examples = Pattern.compile("(?s)```java(.*?)```")
			.matcher(Files.readString(PROJECT.resolve("../../../../docs/develop/kv-test.md")))
			.results()
			.map((block) -> block.group(1))
			.filter((code) -> code.contains("import dev.kvserver.test."))
			.map((code) -> code.replaceAll("(?m)^import .*", ""));
		assertThat(examples).isNotEmpty().allSatisfy((code) -> assertThat(tests).containsIgnoringWhitespaces(code));
	}

}
