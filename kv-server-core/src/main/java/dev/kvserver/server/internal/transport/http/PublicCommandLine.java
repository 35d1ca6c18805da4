package dev.kvserver.server.internal.transport.http;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The part of this process's command line that may be published. Any option of an
 * application can contain a password, also within a URL or JSON. So only the options that
 * are listed here are included, and nothing else, not even the number of options.
 */
final class PublicCommandLine {

	/**
	 * JVM options for memory and garbage collection, and the name and the addresses of
	 * the server.
	 */
	private static final Pattern PUBLIC = Pattern
		.compile("-X(ms|mx|mn|ss)\\d+[kKmMgGtT]?|-XX:[+-]\\w+|-XX:\\w+=\\d+(\\.\\d+)?[kKmMgGtT]?"
				+ "|--kv\\.server\\.(name|version|listen\\.addresses)=[\\w.:*,/\\[\\]-]*");

	private PublicCommandLine() {
	}

	/**
	 * The command line of this process; only the program if the system does not provide
	 * more.
	 */
	static List<String> ofThisProcess() {
		ProcessHandle.Info info = ProcessHandle.current().info();
		List<String> words = new ArrayList<>(List.of(info.command().orElse("java")));
		words.addAll(List.of(info.arguments().orElse(new String[0])));
		return publicPart(words);
	}

	/** The program without its directory, and the listed options. */
	static List<String> publicPart(List<String> words) {
		String program = String.valueOf(Path.of(words.get(0)).getFileName());
		return Stream
			.concat(Stream.of(program), words.stream().skip(1).filter((word) -> PUBLIC.matcher(word).matches()))
			.toList();
	}

}
