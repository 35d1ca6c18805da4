package dev.kvserver.etcd.internal;

import java.util.LinkedHashMap;
import java.util.Map;

import org.yaml.snakeyaml.composer.ComposerException;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.scanner.ScannerException;

/** Converts errors in a YAML file to the messages of the library that etcd uses. */
final class YamlProblem {

	/** Patterns for the messages of SnakeYAML, and their replacements. */
	private static final Map<String, String> WORDS = new LinkedHashMap<>();

	static {
		WORDS.put("expected (.*), but got .*", "did not find expected $1");
		WORDS.put("mapping values are not allowed here", "mapping values are not allowed in this context");
		WORDS.put("(?s)found character .* that cannot start any token.*",
				"found character that cannot start any token");
		WORDS.put("found undefined alias (.*)", "unknown anchor '$1' referenced");
	}

	private YamlProblem() {
	}

	static String text(MarkedYAMLException failure) {
		String problem = String.valueOf(failure.getProblem());
		for (Map.Entry<String, String> words : WORDS.entrySet()) {
			if (problem.matches(words.getKey())) {
				problem = problem.replaceFirst(words.getKey(), words.getValue());
			}
		}
		return line(failure) + problem;
	}

	/**
	 * Go's YAML library omits the line number for the first line, and only its scanner
	 * counts lines from 1.
	 */
	private static String line(MarkedYAMLException failure) {
		int line = (failure.getProblemMark() != null) ? failure.getProblemMark().getLine() : 0;
		if (failure instanceof ComposerException || (failure instanceof ScannerException && line == 0)) {
			return "";
		}
		return "line " + ((failure instanceof ScannerException) ? line + 1 : Math.max(1, line)) + ": ";
	}

}
