package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The state of a server process according to its debug endpoints.
 *
 * @param heapBytes the size of the reachable objects
 * @param threads the names of the threads that must keep running
 */
record Vitals(long heapBytes, Set<String> threads) {

	private static final int TIMEOUT_MILLIS = 60_000;

	private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

	private static final Pattern THREAD = Pattern
		.compile("(?m)^\"(kv-(?:accept|serve|apply|watch|lease|supervisor|retention)[^\"]*)\"");

	static Vitals of(int port) {
		Matcher total = TOTAL.matcher(page(port, "heap?gc=1"));
		if (!total.find()) {
			throw new IllegalStateException("no total in the histogram");
		}
		Set<String> threads = new TreeSet<>();
		THREAD.matcher(page(port, "goroutine")).results().forEach((match) -> threads.add(match.group(1)));
		return new Vitals(Long.parseLong(total.group(1)), threads);
	}

	/**
	 * Whether a line of the log reports a failure of the server, or is part of a stack
	 * trace.
	 */
	static boolean isFailure(String line) {
		return line.contains(" ERROR ") || line.contains("OutOfMemoryError") || line.startsWith("\tat ");
	}

	private static String page(int port, String name) {
		try {
			URLConnection connection = URI.create("http://127.0.0.1:" + port + "/debug/pprof/" + name)
				.toURL()
				.openConnection();
			connection.setReadTimeout(TIMEOUT_MILLIS);
			try (var page = connection.getInputStream()) {
				return new String(page.readAllBytes(), UTF_8);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
