package dev.kvserver.tidy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Fails a build whose {@code -Dtest} names a test that none of its modules has. Surefire
 * can only tell that for each module on its own, and most modules of a build lack the
 * test. The root POM runs this file from its source, before anything is compiled.
 */
final class NamedTestsCheck {

	private static final Pattern MODULE = Pattern.compile(" @ (.+?)pom\\.xml");

	/** Such a class can have tests from a library, so any method is accepted. */
	private static final Pattern INHERITS = Pattern
		.compile("(?m)(^|@Nested[^{]*)(final )?class \\w+\\s+(extends|impl)");

	private final List<Path> sources = new ArrayList<>();

	NamedTestsCheck(List<Path> modules) throws IOException {
		for (Path module : modules) {
			Path tests = module.resolve("src/test");
			if (Files.isDirectory(tests)) {
				try (Stream<Path> files = Files.walk(tests)) {
					files.filter((file) -> file.toString().endsWith(".java")).forEach(this.sources::add);
				}
			}
		}
	}

	/** Takes the value of {@code -Dtest}, and Maven's list of the build's projects. */
	static void main(String[] arguments) throws IOException {
		List<Path> modules = MODULE.matcher(arguments[1]).results().map((found) -> Path.of(found.group(1))).toList();
		List<String> missing = new NamedTestsCheck(modules).missing(arguments[0]);
		if (!missing.isEmpty()) {
			throw new IllegalArgumentException("No module of this build has the tests " + missing
					+ ". Correct -Dtest, or add their module with -pl or -Pall-modules");
		}
	}

	/**
	 * Returns the names without a test. Exclusions and regular expressions are left out.
	 */
	List<String> missing(String names) throws IOException {
		List<String> missing = new ArrayList<>();
		for (String name : names.strip().split("\\s*,\\s*", -1)) {
			if (!name.isEmpty() && !name.startsWith("!") && !name.contains("%regex[") && !exists(name)) {
				missing.add(name);
			}
		}
		return missing;
	}

	private boolean exists(String name) throws IOException {
		String[] parts = name.split("#", 2);
		// Neither the package nor a nested class is part of the file's name.
		String type = parts[0].replaceAll("\\.(java|class)$|\\$.*", "").replaceAll(".*[./]", "");
		Pattern file = Pattern.compile(regex(type.isEmpty() ? "*" : type) + "\\.java");
		List<Path> named = this.sources.stream()
			.filter((source) -> file.matcher(source.getFileName().toString()).matches())
			.toList();
		if (parts.length == 1 || named.isEmpty()) {
			return !named.isEmpty();
		}
		// One of many classes always has a supertype, so a pattern searches all files.
		boolean oneClass = type.matches("\\w+");
		StringBuilder text = new StringBuilder();
		for (Path source : oneClass ? named : this.sources) {
			text.append(Files.readString(source));
		}
		if (oneClass && INHERITS.matcher(text).find()) {
			return true;
		}
		return Stream.of(parts[1].split("\\+", -1))
			.map((method) -> Pattern.compile("(void|boolean|>) " + regex(method.replaceAll("[\\[(].*", "")) + "\\("))
			.allMatch((method) -> method.matcher(text).find());
	}

	private static String regex(String glob) {
		return Pattern.quote(glob).replace("*", "\\E\\w*\\Q").replace("?", "\\E\\w\\Q");
	}

}
