package dev.kvserver.etcd.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One call of the command in this JVM, with its log in a file.
 *
 * @param code the exit code
 * @param out the standard output
 * @param err the standard error
 * @param log the lines of the log
 */
record Call(int code, String out, String err, List<String> log) {

	/** Matches the spaces between flags, but not those in a path. */
	static final String BETWEEN_FLAGS = " (?=--)";

	private static final String LOG = "call.log";

	static Call of(Path directory, String... arguments) throws IOException {
		return of(directory, Map.of(), arguments);
	}

	/**
	 * The log file is set by a variable, so that the arguments are only those of the
	 * test.
	 */
	static Call of(Path directory, Map<String, String> variables, String... arguments) throws IOException {
		Map<String, String> environment = new HashMap<>(variables);
		environment.putIfAbsent("ETCD_LOG_OUTPUTS", directory.resolve(LOG).toString());
		ByteArrayOutputStream out = new ByteArrayOutputStream();
		ByteArrayOutputStream err = new ByteArrayOutputStream();
		int code = new EtcdCommand(List.of(arguments), environment, out, err).run();
		Path log = directory.resolve(LOG);
		List<String> lines = Files.exists(log) ? new ArrayList<>(Files.readAllLines(log)) : List.of();
		return new Call(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8), lines);
	}

	/** The last line of the log, from its message on. */
	String end() {
		return this.log.isEmpty() ? "" : this.log.get(this.log.size() - 1).replaceFirst(".*\"msg\":", "");
	}

}
