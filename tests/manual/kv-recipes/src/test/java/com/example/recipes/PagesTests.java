package com.example.recipes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The pages refer to the code and the settings that this module tests. */
class PagesTests {

	private static final Path MODULE = Path.of(System.getProperty("basedir", "."));

	private static final Path PAGES = MODULE.resolve("../../../docs/develop");

	@ParameterizedTest
	@CsvSource({ "listeners.md, Scoreboard.java", "rate-limits.md, ApiLimit.java",
			"coordination.md, ReactiveLocks.java" })
	void pageLinksToTheRecipe(String page, String file) {
		assertThat(PAGES.resolve(page)).content().contains("/com/example/recipes/" + file + ")");
	}

	@ParameterizedTest
	@CsvSource({ "jobs.md, Reservations.java", "listeners.md, TaskController.java" })
	void pageShowsTheRecipe(String page, String file) throws IOException {
		String source = Files.readString(MODULE.resolve("src/test/java/com/example/recipes/" + file));
		assertThat(PAGES.resolve(page)).content().contains(source.substring(source.indexOf("import ")) + "```");
	}

	@Test
	void pageShowsTheSettings() throws IOException {
		String settings = Files.readString(MODULE.resolve("src/test/resources/scoreboard.properties"));
		assertThat(PAGES.resolve("listeners.md")).content().contains(settings + "```");
	}

}
