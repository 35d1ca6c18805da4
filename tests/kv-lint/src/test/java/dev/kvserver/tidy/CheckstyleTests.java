package dev.kvserver.tidy;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.puppycrawl.tools.checkstyle.AbstractAutomaticBean.OutputStreamOptions;
import com.puppycrawl.tools.checkstyle.Checker;
import com.puppycrawl.tools.checkstyle.ConfigurationLoader;
import com.puppycrawl.tools.checkstyle.DefaultLogger;
import com.puppycrawl.tools.checkstyle.PropertiesExpander;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs Checkstyle once on the whole repository, and shows that each of its rules can
 * fail. Its Maven plugin would miss the documents, the scripts, and the modules that are
 * not in the build.
 */
class CheckstyleTests {

	private static final String JAVA = "src/main/A.java";

	/** Shared, since its configuration takes longer than the check of a file. */
	private static final Checker CHECKER = new Checker();

	private final Path directory;

	CheckstyleTests(@TempDir Path directory) {
		this.directory = directory;
	}

	@BeforeAll
	static void configure() throws Exception {
		CHECKER.setModuleClassLoader(Checker.class.getClassLoader());
		CHECKER.configure(ConfigurationLoader.loadConfiguration("checkstyle.xml",
				new PropertiesExpander(System.getProperties())));
	}

	@Test
	void repositoryHasNoViolations() throws Exception {
		Path root = SourceFile.root();
		List<File> files = SourceFile.ofRepository()
			.stream()
			.map((file) -> root.resolve(file.path()).toFile())
			.toList();
		assertThat(violations(files)).isEmpty();
	}

	@ParameterizedTest
	@CsvFileSource(resources = "/statements.csv", delimiter = '|')
	void bannedCallIsFoundWhereItIsBanned(@Nullable String rule, String path, String statement) throws Exception {
		assertThat(brokenRules(path, method(statement))).isEqualTo((rule != null) ? List.of(rule) : List.of());
	}

	@Test
	void staticImportOfABannedCallIsFound() throws Exception {
		assertThat(brokenRules(JAVA, "import static java.lang.Thread" + ".sleep;")).containsExactly("sleep");
	}

	@Test
	void longMethodIsFound() throws Exception {
		assertThat(brokenRules(JAVA, method("a();\n\n".repeat(34)))).isEmpty();
		assertThat(brokenRules(JAVA, method("a();\n\n".repeat(34) + "b();"))).containsExactly("methodLength");
	}

	@ParameterizedTest
	@ValueSource(strings = { JAVA, "a.js", "a.css" })
	void longLineIsFoundWithTabsAsFourColumns(String path) throws Exception {
		String line = "\t// " + "x".repeat(113);
		assertThat(brokenRules(path, line)).isEmpty();
		assertThat(brokenRules(path, line + "x")).containsExactly("codeLineLength");
	}

	@Test
	void longLineOfADocumentIsFoundExceptInTablesAndSamples() throws Exception {
		String line = "x".repeat(121) + "\n";
		String allowed = "|" + line + "```sh\n" + line + "```\n";
		assertThat(brokenRules("a.md", allowed)).isEmpty();
		assertThat(brokenRules("a.md", allowed + line)).containsExactly("proseLineLength");
	}

	@ParameterizedTest
	@ValueSource(strings = { "TO" + "DO: later", "// FIX" + "ME" })
	void leftOverMarkIsFound(String line) throws Exception {
		assertThat(brokenRules(".ci/run", line)).containsExactly("leftOverMark");
	}

	@Test
	void machinePathIsFound() throws Exception {
		assertThat(brokenRules("a.md", "```sh\ncd /" + "tmp/data\n```")).containsExactly("machinePath");
		assertThat(brokenRules("a.md", "cd target/tmp/data")).isEmpty();
	}

	@Test
	void registryHostIsFoundExceptInTheWrapper() throws Exception {
		String line = "url=https://repo.maven.%s.org/maven2".formatted("apache");
		assertThat(brokenRules("pom.xml", line)).containsExactly("registryHost");
		assertThat(brokenRules("maven-wrapper.properties", line)).isEmpty();
	}

	@Test
	void packageWithoutInfoIsFound() throws Exception {
		File file = Files.writeString(this.directory.resolve("A.java"), method("")).toFile();
		assertThat(violations(List.of(file))).singleElement().asString().endsWith("[packageInfo]");
	}

	private List<String> brokenRules(String path, String text) throws Exception {
		Path file = this.directory.resolve(path);
		Files.createDirectories(file.resolveSibling(""));
		Files.writeString(file.resolveSibling("package-info.java"), "");
		Files.writeString(file, text);
		return violations(List.of(file.toFile())).stream()
			.map((line) -> line.substring(line.lastIndexOf('[') + 1, line.length() - 1))
			.toList();
	}

	private static List<String> violations(List<File> files) throws Exception {
		ByteArrayOutputStream report = new ByteArrayOutputStream();
		DefaultLogger listener = new DefaultLogger(report, OutputStreamOptions.CLOSE);
		CHECKER.addListener(listener);
		CHECKER.process(files);
		CHECKER.removeListener(listener);
		return report.toString(StandardCharsets.UTF_8).lines().filter((line) -> line.startsWith("[")).toList();
	}

	private static String method(String body) {
		return "class A {\n\tvoid run() {\n" + body.indent(0).replaceAll("(?m)^.", "\t\t$0") + "\t}\n\n}\n";
	}

}
