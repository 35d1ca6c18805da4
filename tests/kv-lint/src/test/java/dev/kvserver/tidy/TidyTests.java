package dev.kvserver.tidy;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The rules for the sources of all modules that Checkstyle cannot express.
 */
class TidyTests {

	/** Empty lines, comments and imports. */
	private static final Pattern NOT_CODE = Pattern.compile("\\s*((//|/\\*|\\*|import ).*)?");

	@Test
	void theSourcesOfAllModulesAreRead() throws IOException {
		assertThat(SourceFile.ofRepository()).extracting(SourceFile::path)
			.contains("pom.xml", ".ci/run", "proto/src/main/proto/etcdserverpb/rpc.proto",
					"kv-server-core/src/main/java/dev/kvserver/server/package-info.java",
					"tests/kv-lint/src/test/java/dev/kvserver/tidy/TidyTests.java",
					"sample-app/src/main/java/dev/kvserver/sample/SampleApplication.java")
			.noneMatch((path) -> path.contains("/target/"));
	}

	@Test
	void furtherModulesAreInModulesOrTests() throws IOException {
		assertThat(SourceFile.ofRepository()).extracting(SourceFile::path)
			.filteredOn((path) -> path.endsWith("/pom.xml") && !path.matches("(modules|tests)/.*"))
			.containsOnly("proto/pom.xml", "kv-server-core/pom.xml", "kv-spring-boot-starter/pom.xml",
					"sample-app/pom.xml", "docs/cluster-sample/pom.xml");
	}

	/** The usual build leaves out every test with a tag. */
	@Test
	void eachTagOfATestHasAStage() throws IOException {
		List<SourceFile> files = SourceFile.ofRepository();
		List<SourceFile> stages = files.stream().filter((file) -> file.path().startsWith(".ci/stages/")).toList();
		Pattern tag = Pattern.compile("@Tag\\(\"(.+?)\"\\)");
		assertThat(files.stream().flatMap((file) -> tag.matcher(file.text()).results()).map((found) -> found.group(1)))
			.isNotEmpty()
			.allMatch((name) -> stages.stream().anyMatch((stage) -> stage.text().contains("_tag " + name)));
	}

	@Test
	void theBomOnlyManagesOurArtifacts() throws IOException {
		Pattern group = Pattern.compile("(?s)<(?:dependency|parent)>.*?<groupId>(.+?)<");
		assertThat(SourceFile.ofRepository()
			.stream()
			.filter((file) -> file.path().equals("modules/kv-bom/pom.xml"))
			.flatMap((file) -> group.matcher(file.text()).results())
			.map((each) -> each.group(1))).containsOnly("dev.kvserver");
	}

	@Test
	void noTwoClassesOfTheProductHaveTheSameName() throws IOException {
		assertThat(SourceFile.ofRepository()).extracting(SourceFile::path)
			.filteredOn((path) -> path.contains("/src/main/java/") && !path.endsWith("/package-info.java"))
			.extracting((path) -> path.substring(path.lastIndexOf('/') + 1))
			.isNotEmpty()
			.doesNotHaveDuplicates();
	}

	/** The other files set the property for tests, or list its name. */
	@Test
	void onlyServerModeReadsTheMode() throws IOException {
		Pattern named = Pattern
			.compile("[\"{]kv\\.server\\.(mode|enabled)[\":}]|ServerMode\\.PROPERTY|(name|value) = \"mode\"");
		Pattern read = Pattern.compile("(Property|bind\\w*)\\((name = )?ServerMode\\.PROPERTY");
		assertThat(SourceFile.ofRepository())
			.filteredOn((file) -> file.path().contains("/src/main/java/") && named.matcher(file.text()).find())
			.noneMatch((file) -> read.matcher(file.text()).find())
			.extracting((file) -> file.path().substring(file.path().lastIndexOf('/') + 1))
			.containsOnly("ServerMode.java", "KnownProperties.java", "IsolationDefaults.java", "TestKvProperties.java",
					"AotPropertiesCheck.java");
	}

	/** Checkstyle's FileLength would also count comments and imports. */
	@Test
	void noFileHasMoreThan500LinesOfCode() throws IOException {
		assertThat(linesOfCode(new SourceFile("A.java", "import a.B;\n\n/**\n * What.\n */\nclass A {\n// Why.\n}")))
			.isEqualTo(2);
		assertThat(SourceFile.ofRepository()).filteredOn((file) -> file.isCode() && linesOfCode(file) > 500)
			.extracting(SourceFile::path)
			.isEmpty();
	}

	@Test
	void packagesOfTestsHaveAnInfoOrShareThatOfTheMainSources() throws IOException {
		List<String> paths = SourceFile.ofRepository()
			.stream()
			.filter(SourceFile::isJava)
			.map((file) -> file.path().replaceFirst(".*/src/(main|test|test/fixtures)/java/", ""))
			.toList();
		assertThat(paths.stream().map((path) -> path.replaceAll("[^/]+$", "package-info.java")).distinct())
			.filteredOn((info) -> !paths.contains(info))
			.isEmpty();
	}

	private static long linesOfCode(SourceFile file) {
		return file.lines().stream().filter(NOT_CODE.asMatchPredicate().negate()).count();
	}

}
