package dev.kvserver.testing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Checks metrics with Prometheus' tool. A test is skipped if that is not installed. */
public final class Promtool {

	/** The exit code for metrics that can be read, but break a convention. */
	private static final int COMPLAINED = 3;

	private Promtool() {
	}

	/** Returns the complaints about a scrape. Each begins with the name of a metric. */
	public static List<String> complaints(String scrape) {
		assumeTrue(
				Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
					.anyMatch((directory) -> Files.isExecutable(Path.of(directory, "promtool"))),
				"promtool is not installed");
		ChildProcess.Result result = ChildProcess.of("promtool", "check", "metrics").input(scrape).run();
		assertTrue(result.exit() == 0 || result.exit() == COMPLAINED, result.output());
		return result.output().lines().toList();
	}

}
