package dev.kvserver.comparison;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

import static java.util.Objects.requireNonNull;

/** The arguments of the driver, which docs/reference/comparison.md explains. */
final class Options {

	private final Map<String, String> values = new HashMap<>(
			Map.of("set-ups", ".*", "rows", "create|change|click|read|count|limits|limit|combined|update", "skip", "",
					"base", "", "jvm", "", "run-seconds", "3", "warm-up-seconds", "600", "csv", "target/results.csv"));

	Options(String[] arguments) {
		for (String argument : arguments) {
			String[] parts = argument.split("=", 2);
			if (parts.length != 2 || this.values.replace(parts[0], parts[1]) == null) {
				throw new IllegalArgumentException(
						argument + " is not NAME=VALUE with one of " + new TreeSet<>(this.values.keySet()));
			}
		}
	}

	static String nameOf(Enum<?> constant) {
		return constant.name().toLowerCase(Locale.ROOT);
	}

	String get(String name) {
		return requireNonNull(this.values.get(name));
	}

	Duration time(String name) {
		return Duration.ofMillis(Math.round(Double.parseDouble(get(name)) * 1_000));
	}

	boolean selects(String setUp, String row) {
		return row.matches(get("rows")) && !(setUp + "/" + row).matches(get("skip"));
	}

	/** The driver's class path, for the base with other jars of KV Server. */
	String classPath(boolean base) {
		String own = System.getProperty("java.class.path");
		return !base ? own
				: Arrays.stream(own.split(File.pathSeparator))
					.filter((entry) -> !entry.matches(".*/kv-[^/]*\\.jar"))
					.collect(Collectors.joining(File.pathSeparator)) + File.pathSeparator + Path.of(get("base"), "*");
	}

}
