package com.example.recipes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The pages show the code and the settings that this module tests. */
class PagesTests {

	private static final Path MODULE = Path.of(System.getProperty("basedir", "."));

	@ParameterizedTest
	@CsvSource(textBlock = """
			listeners.md, java/com/example/recipes/Scoreboard.java
			listeners.md, resources/scoreboard.properties
			rate-limits.md, java/com/example/recipes/ApiLimit.java
			""")
	void pageShowsTheFile(String page, String file) throws IOException {
		String code = Files.readString(MODULE.resolve("src/test/" + file)).replaceFirst("^package .*\\s+", "");
		assertThat(MODULE.resolve("../../../docs/develop/" + page)).content().contains(code + "```");
	}

}
