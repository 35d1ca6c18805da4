package dev.kvserver.testing;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A program that a test has started. Begin with {@link #of} or {@link #java}, and end
 * with {@link Builder#run()} for its result, or with {@link Builder#start()} to let it
 * run beside the test. It is killed when it is closed, when a wait for it times out, and
 * at the latest when this JVM exits. Only {@link #signal} needs a POSIX system.
 */
public final class ChildProcess implements AutoCloseable {

	/** The command that starts a JVM like this one. */
	public static final String JAVA = jdkTool("java");

	private static final int MAX_NEWEST_LINES = 300;

	private static final int MAX_UNREAD_LINES = 100_000;

	/** Marks the end of the output, since no line contains a line break. */
	private static final String END = "\n";

	private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

	static {
		Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly)));
	}

	private final Process process;

	private final Duration timeout;

	private final @Nullable File log;

	private final Deque<String> newestLines = new ArrayDeque<>();

	private final BlockingQueue<String> unreadLines = new LinkedBlockingQueue<>();

	private ChildProcess(ProcessBuilder builder, Duration timeout) throws IOException {
		this.process = builder.start();
		this.timeout = timeout;
		this.log = builder.redirectOutput().file();
		RUNNING.removeIf((other) -> !other.isAlive());
		RUNNING.add(this.process);
		if (this.log == null) {
			Thread reader = new Thread(this::readOutput, "output of " + pid());
			reader.setDaemon(true);
			reader.start();
		}
	}

	/** Prepares a program with its arguments. */
	public static Builder of(String... command) {
		return of(List.of(command));
	}

	/** Prepares a program with its arguments. */
	public static Builder of(List<String> command) {
		return new Builder().arguments(command);
	}

	/** Prepares a JVM with the class path of this one. */
	public static Builder java(Class<?> main, String... jvmOptions) {
		return java(System.getProperty("java.class.path"), main, jvmOptions);
	}

	/** Prepares a JVM with another class path. */
	public static Builder java(String classPath, Class<?> main, String... jvmOptions) {
		return of(JAVA).arguments(jvmOptions).arguments("-cp", classPath, main.getName());
	}

	/** Returns the path of a program of this JDK, such as {@code jcmd}. */
	public static String jdkTool(String name) {
		return Path.of(System.getProperty("java.home"), "bin", name).toString();
	}

	public long pid() {
		return this.process.pid();
	}

	public ProcessHandle handle() {
		return this.process.toHandle();
	}

	public boolean isAlive() {
		return this.process.isAlive();
	}

	/** Returns the whole log file, or the newest 300 lines if there is no such file. */
	public String output() {
		if (this.log != null) {
			return read(this.log);
		}
		synchronized (this.newestLines) {
			return String.join("\n", this.newestLines);
		}
	}

	/** Blocks until the output has a text, or the program has ended, and returns it. */
	public String awaitOutput(String text) {
		Waiting.await(text).atMost(this.timeout).until(() -> !isAlive() || output().contains(text));
		return output();
	}

	/** Like {@link #readUntil(Predicate)}, for a line that is known exactly. */
	public List<String> readUntil(String last) {
		return readUntil(last::equals);
	}

	/**
	 * Blocks until a program without a log file has written a matching line.
	 * @return the lines since the previous call, including that line
	 */
	public List<String> readUntil(Predicate<String> last) {
		long deadlineNanos = System.nanoTime() + this.timeout.toNanos();
		List<String> lines = new ArrayList<>();
		String line;
		do {
			line = unchecked(() -> this.unreadLines.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
			if (line == null || line.equals(END)) {
				throw failure((line != null) ? "has ended" : "does not write the expected line");
			}
			lines.add(line);
		}
		while (!last.test(line));
		return lines;
	}

	/** Writes a line to the standard input. */
	public void writeLine(String line) throws IOException {
		this.process.getOutputStream().write((line + "\n").getBytes(UTF_8));
		this.process.getOutputStream().flush();
	}

	/**
	 * Sends a signal such as {@code STOP}. Uses the shell, which always has the command.
	 */
	public void signal(String name) {
		of("sh", "-c", "kill -" + name + " " + pid()).run().expect(0);
	}

	/** Sends SIGTERM, leaves the input and the output open, and awaits the exit code. */
	public int terminate() {
		handle().destroy();
		return awaitExit();
	}

	/** Blocks until the program has ended, and returns its exit code. */
	public int awaitExit() {
		if (!unchecked(() -> this.process.waitFor(this.timeout.toNanos(), TimeUnit.NANOSECONDS))) {
			throw failure("does not end");
		}
		return this.process.exitValue();
	}

	/** Kills the program, and blocks until it has ended. */
	@Override
	public void close() {
		this.process.destroyForcibly().onExit().join();
	}

	private AssertionError failure(String what) {
		close();
		return new AssertionError("Process " + pid() + " " + what + ":\n" + output());
	}

	/** Reads all the time, since a program blocks when its pipe is full. */
	private void readOutput() {
		try (BufferedReader lines = this.process.inputReader(UTF_8)) {
			for (String line = lines.readLine(); line != null; line = lines.readLine()) {
				keep(line);
			}
		}
		catch (IOException ex) {
			// Killing the program closes the stream.
		}
		this.unreadLines.add(END);
	}

	private void keep(String line) {
		synchronized (this.newestLines) {
			if (this.newestLines.size() == MAX_NEWEST_LINES) {
				this.newestLines.removeFirst();
			}
			this.newestLines.addLast(line);
		}
		if (this.unreadLines.size() == MAX_UNREAD_LINES) {
			this.unreadLines.poll();
		}
		this.unreadLines.add(line);
	}

	private static String read(File file) {
		return new String(unchecked(() -> Files.readAllBytes(file.toPath())), UTF_8);
	}

	private static <T extends @Nullable Object> T unchecked(Blocking<T> action) {
		try {
			return action.call();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
	}

	private interface Blocking<T extends @Nullable Object> {

		T call() throws IOException, InterruptedException;

	}

	/** How a program is started. By default, its errors are a part of its output. */
	public static final class Builder {

		private final ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);

		private Duration timeout = Duration.ofMinutes(5);

		private @Nullable String input;

		private Builder() {
		}

		public Builder arguments(String... arguments) {
			return arguments(List.of(arguments));
		}

		public Builder arguments(List<String> arguments) {
			this.builder.command().addAll(arguments);
			return this;
		}

		public Builder directory(Path directory) {
			this.builder.directory(directory.toFile());
			return this;
		}

		/** Adds variables to the environment that the program inherits. */
		public Builder variables(Map<String, String> variables) {
			this.builder.environment().putAll(variables);
			return this;
		}

		/** Removes the variables whose names begin with a prefix. */
		public Builder withoutVariables(String prefix) {
			this.builder.environment().keySet().removeIf((name) -> name.startsWith(prefix));
			return this;
		}

		/** Limits each wait for the program. The default is five minutes. */
		public Builder timeout(Duration timeout) {
			this.timeout = timeout;
			return this;
		}

		/** Lets {@link #start()} write the output to a file, which it replaces. */
		public Builder logTo(Path file) {
			this.builder.redirectOutput(file.toFile());
			return this;
		}

		/** Lets {@link #start()} append the output to a file. */
		public Builder appendTo(Path file) {
			this.builder.redirectOutput(Redirect.appendTo(file.toFile()));
			return this;
		}

		/** Lets {@link #start()} append the errors to a file of their own. */
		public Builder errorsTo(Path file) {
			separateErrors().builder.redirectError(Redirect.appendTo(file.toFile()));
			return this;
		}

		/** Lets {@link #run()} return the errors apart from the output. */
		public Builder separateErrors() {
			this.builder.redirectErrorStream(false);
			return this;
		}

		/** Lets {@link #run()} write a text to the standard input, and close it. */
		public Builder input(String input) {
			this.input = input;
			return this;
		}

		/** Starts the program, and does not wait for it. */
		public ChildProcess start() {
			return unchecked(() -> new ChildProcess(this.builder, this.timeout));
		}

		/** Starts the program, and blocks until it has ended. */
		public Result run() {
			File output = unchecked(() -> Files.createTempFile("output", ".txt")).toFile();
			File errors = unchecked(() -> Files.createTempFile("errors", ".txt")).toFile();
			this.builder.redirectOutput(output).redirectError(errors);
			try (ChildProcess child = start()) {
				if (this.input != null) {
					try (OutputStream stream = child.process.getOutputStream()) {
						stream.write(this.input.getBytes(UTF_8));
					}
				}
				return new Result(child.awaitExit(), read(output), read(errors));
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
			catch (AssertionError ex) {
				throw new AssertionError(this.builder.command() + "\n" + ex.getMessage() + read(errors), ex);
			}
			finally {
				output.delete();
				errors.delete();
			}
		}

	}

	/**
	 * The result of a program.
	 *
	 * @param exit the exit code
	 * @param output the standard output
	 * @param errors the standard error if it was kept apart, and otherwise empty
	 */
	public record Result(int exit, String output, String errors) {

		/** Fails unless the program had this exit code, and returns the output. */
		public String expect(int code) {
			if (this.exit != code) {
				throw new AssertionError(
						"Exit code " + this.exit + ", not " + code + ":\n" + this.output + this.errors);
			}
			return this.output;
		}

	}

}
