package dev.kvserver.conformance.process;

import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

import dev.kvserver.testing.Ports;

/**
 * The classes of {@link MemberProcess} with an archive of the JVM, which halves the
 * processor time of a start. Created once, and deleted when this JVM exits.
 */
final class MemberClasses {

	private static final TemporaryDirectory DIRECTORY = new TemporaryDirectory("classes-");

	/** The JVM's options for the class path and the archive. */
	static final List<String> OPTIONS = create();

	private MemberClasses() {
	}

	private static List<String> create() {
		Runtime.getRuntime().addShutdownHook(new Thread(DIRECTORY::delete));
		String classPath = jars();
		Path archive = DIRECTORY.path().resolve("archive");
		String host = Ports.reserveNetwork() + 1;
		try (MemberProcess member = new MemberProcess("m0", host, "m0=http://" + host + ":2380",
				"127.0.0.1 localhost\n")) {
			member.start(List.of("-XX:ArchiveClassesAtExit=" + archive, "-cp", classPath));
			member.terminate();
		}
		return List.of("-XX:SharedArchiveFile=" + archive, "-cp", classPath);
	}

	/** The class path of this JVM. Archives require jars instead of directories. */
	private static String jars() {
		List<String> jars = new ArrayList<>();
		for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
			if (entry.isEmpty()) {
				continue;
			}
			if (Files.isDirectory(Path.of(entry))) {
				String jar = DIRECTORY.path().resolve(jars.size() + ".jar").toString();
				StringWriter output = new StringWriter();
				PrintWriter printer = new PrintWriter(output);
				int exit = ToolProvider.findFirst("jar")
					.orElseThrow()
					.run(printer, printer, "--create", "--no-compress", "--file", jar, "-C", entry, ".");
				if (exit != 0) {
					throw new IllegalStateException("No jar could be created from " + entry + ": " + output);
				}
				jars.add(jar);
			}
			else {
				jars.add(entry);
			}
		}
		return String.join(File.pathSeparator, jars);
	}

}
