package dev.kvserver.tidy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class NamedTestsCheckTests {

	private static final Path MODULE = Path.of(System.getProperty("basedir", ".")).toAbsolutePath();

	@ParameterizedTest
	@ValueSource(strings = { "TidyTests", "Tidy*, Links?ests", "dev.kvserver.tidy.TidyTests", "**/TidyTests.java",
			"dev.kvserver.tidy.*", "TidyTests#theBom*+eachTagOfATestHasAStage", "#theBom*", "*Tests,!Gone*",
			"TidyTests$Nested", "%regex[.*Gone.*]" })
	void existingTestsAreFound(String names) throws IOException {
		assertThat(new NamedTestsCheck(List.of(MODULE)).missing(names)).isEmpty();
	}

	@Test
	void eachNameMustMatchInAModuleOfTheBuild() throws IOException {
		assertThat(new NamedTestsCheck(List.of(MODULE)).missing("TidyTest,LinksTests,TidyTests#theBoom*,KvServerTests"))
			.containsExactly("TidyTest", "TidyTests#theBoom*", "KvServerTests");
	}

	@Test
	void aMethodMustBeATestOfTheNamedClass() throws IOException {
		String[] names = { "LinksTests#theBom*", "NamedTestsCheckTests#assertThat" };
		assertThat(new NamedTestsCheck(List.of(MODULE)).missing(String.join(",", names))).containsExactly(names);
	}

	@Test
	void aClassCanInheritItsTestsFromALibrary(@TempDir Path module) throws IOException {
		Files.writeString(Files.createDirectories(module.resolve("src/test")).resolve("ProviderTests.java"),
				"class ProviderTests extends TestsOfALibrary {\n}\n");
		assertThat(new NamedTestsCheck(List.of(module)).missing("ProviderTests#inherited,*Tests#typo,#typo"))
			.containsExactly("*Tests#typo", "#typo");
	}

	@Test
	void modulesAreTakenFromTheListOfMaven() throws IOException {
		String projects = "[MavenProject: dev.kvserver:kv-lint:1 @ " + MODULE.resolve("pom.xml") + "]";
		assertThatIllegalArgumentException()
			.isThrownBy(() -> NamedTestsCheck.main(new String[] { "TidyTests,TidyTest", projects }))
			.withMessageContaining("[TidyTest]");
	}

}
