package dev.kvserver.spring.boot.server.internal.automode;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Another JVM, which tries to acquire a {@link PortLock} on request. */
final class PortLockProcess implements AutoCloseable {

	private final Process process;

	private final BufferedReader results;

	PortLockProcess(String url) throws IOException {
		this.process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx32m",
				"-cp", System.getProperty("java.class.path"), PortLockProcess.class.getName(), url)
			.redirectError(ProcessBuilder.Redirect.INHERIT)
			.start();
		this.results = new BufferedReader(
				new InputStreamReader(this.process.getInputStream(), StandardCharsets.US_ASCII));
		request();
	}

	private void request() throws IOException {
		this.process.getOutputStream().write('\n');
		this.process.getOutputStream().flush();
	}

	/** Returns the result of the last request, initially of one at the start. */
	boolean wasLocked() throws IOException {
		return Boolean.parseBoolean(this.results.readLine());
	}

	boolean tryAcquire() throws IOException {
		request();
		return wasLocked();
	}

	@Override
	public void close() {
		this.process.destroyForcibly().onExit().join();
	}

	public static void main(String[] arguments) throws IOException {
		OutputStream out = new FileOutputStream(FileDescriptor.out);
		while (System.in.read() >= 0) {
			out.write((PortLock.tryAcquire(arguments[0]) + "\n").getBytes(StandardCharsets.US_ASCII));
		}
	}

}
