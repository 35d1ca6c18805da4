package dev.kvserver.conformance.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import dev.kvserver.testing.Ports;

/** A server that uses etcd, and that {@code .ci/run programs} installs. */
public final class ProgramProcess extends RestartableProcess {

	private final List<String> command;

	private final Pattern readyLine;

	/**
	 * Creates a server without starting it.
	 * @param command the name of the program and its arguments
	 * @param readyLine a pattern for the line that it logs when it serves
	 */
	public ProgramProcess(List<String> command, String readyLine) {
		super("program-");
		this.command = command;
		this.readyLine = Pattern.compile(readyLine);
		servesOn(Ports.reserve());
	}

	/** Creates a file in its working directory. */
	public void write(String file, String content) {
		try {
			Files.writeString(directory().resolve(file), content);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public String name() {
		return this.command.get(0);
	}

	@Override
	public void start() {
		List<String> line = new ArrayList<>(this.command);
		line.set(0, Path.of("target/programs/bin", name()).toAbsolutePath().toString());
		run(line, this.readyLine, Duration.ofMinutes(2));
	}

}
