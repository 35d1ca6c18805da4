package dev.kvserver.snippets;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Each Java snippet compiles with the imports that it shows. It is either a whole file
 * with a package, or imports and members of a class. It can use what earlier snippets of
 * its page declare.
 */
class SnippetsTests {

	private static final Path ROOT = Path.of(System.getProperty("basedir", "."), "../../..");

	private static final Pattern BLOCK = Pattern.compile("(?s)```java\\R((?:\\s*import [^;]+;)*)(.*?)```");

	/** The name of an artifact of this project, and its version if that is given. */
	private static final Pattern DEPENDENCY = Pattern.compile("dev\\.kvserver(?::|</groupId>\\s*<artifactId>)([\\w-]+)"
			+ "(?:(?::|</artifactId>\\s*<version>)([\\w.-]+))?");

	@Test
	void allSnippetsCompile(@TempDir Path classes) throws IOException {
		List<Snippet> snippets = new ArrayList<>();
		for (Path page : pages()) {
			snippets.addAll(snippets(ROOT.relativize(page).toString().replace('\\', '/'), Files.readString(page)));
		}
		assertThat(snippets).isNotEmpty();
		assertThat(errors(snippets, classes)).isEmpty();
	}

	@Test
	void dependenciesForMavenAndGradleArePublishedInThatVersion() throws IOException {
		String bom = Files.readString(ROOT.resolve("modules/kv-bom/pom.xml"));
		int found = 0;
		for (Path page : pages()) {
			for (MatchResult dependency : DEPENDENCY.matcher(Files.readString(page)).results().toList()) {
				String where = ROOT.relativize(page) + ": " + dependency.group();
				assertThat(bom.contains("<artifactId>" + dependency.group(1) + "</artifactId>")).as(where).isTrue();
				String version = dependency.group(2);
				assertThat(version == null || bom.contains("<version>" + version + "</version>")).as(where).isTrue();
				found++;
			}
		}
		assertThat(found).isPositive();
	}

	@Test
	void anImportOfAnotherSnippetIsNotEnough(@TempDir Path classes) {
		assertThat(errors(snippets("page.md", """
				```java
				import java.time.Duration;
				Duration first;
				```
				```java
				Duration second;
				```
				"""), classes)).contains("page.md:6:").doesNotContain("first");
	}

	/** Does not go deeper than the pages, since the cluster sample is built meanwhile. */
	private static List<Path> pages() throws IOException {
		try (Stream<Path> files = Files.walk(ROOT.resolve("docs"), 2)) {
			return Stream.concat(Stream.of(ROOT.resolve("README.md")), files)
				.filter((file) -> file.toString().endsWith(".md"))
				.toList();
		}
	}

	private static List<Snippet> snippets(String page, String text) {
		List<Snippet> snippets = new ArrayList<>();
		String previous = "Object";
		Matcher block = BLOCK.matcher(text);
		while (block.find()) {
			String code = block.group(2);
			if (!code.startsWith("package ")) {
				String name = page.replaceAll("\\W", "_") + snippets.size();
				code = "%s class %s extends %s { %s }".formatted(block.group(1), name, previous, code);
				previous = name;
			}
			// Errors then have the line numbers of the page.
			String emptyLines = text.substring(0, block.start(1)).replaceAll(".+", "");
			snippets.add(new Snippet(page, emptyLines + code));
		}
		return snippets;
	}

	private static String errors(List<Snippet> snippets, Path classes) {
		StringWriter output = new StringWriter();
		List<String> options = List.of("-proc:none", "-d", classes.toString());
		boolean compiled = ToolProvider.getSystemJavaCompiler()
			.getTask(output, null, null, options, null, snippets)
			.call();
		return compiled ? "" : output.toString();
	}

	private static final class Snippet extends SimpleJavaFileObject {

		private final String code;

		Snippet(String page, String code) {
			super(URI.create(page), Kind.SOURCE);
			this.code = code;
		}

		@Override
		public CharSequence getCharContent(boolean ignoreEncodingErrors) {
			return this.code;
		}

		@Override
		public boolean isNameCompatible(String simpleName, Kind kind) {
			// A public class is not in a file of its name.
			return !simpleName.endsWith("-info");
		}

	}

}
