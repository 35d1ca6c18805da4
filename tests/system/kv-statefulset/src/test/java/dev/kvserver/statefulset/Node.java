package dev.kvserver.statefulset;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

import org.springframework.util.FileSystemUtils;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The machine of all pods. This JVM is the first process in namespaces of its own, where
 * it is root and has a bridge to the pods. See {@link Simulation}.
 */
final class Node {

	static final String ADDRESS = "10.1.0.1";

	private final Path directory;

	private final List<String> java;

	private final ClusterDns dns = new ClusterDns(ADDRESS);

	private final History history = new History();

	private final WebService service = new WebService();

	private int addresses;

	/** Takes the directory for volumes and logs, and the command that starts a JVM. */
	Node(Path directory, List<String> java) throws IOException {
		this.directory = directory;
		this.java = java;
	}

	Path directory() {
		return this.directory;
	}

	List<String> java() {
		return this.java;
	}

	ClusterDns dns() {
		return this.dns;
	}

	History history() {
		return this.history;
	}

	WebService service() {
		return this.service;
	}

	/** Returns an address that no pod has had. */
	InetAddress nextAddress() throws IOException {
		int number = this.addresses++;
		return InetAddress.getByAddress(new byte[] { 10, 1, (byte) (1 + number / 250), (byte) (1 + number % 250) });
	}

	Path volume(String pod) {
		return this.directory.resolve("volumes").resolve(pod);
	}

	/** Returns the output of all pods that have had a name. */
	Path log(String pod) {
		return this.directory.resolve(pod + ".log");
	}

	/** Returns whether a pod has logged a text since this call. */
	Callable<Boolean> logs(String pod, String text) {
		Path log = log(pod);
		long before = log.toFile().length();
		return () -> {
			if (log.toFile().length() == before) {
				return false;
			}
			try (InputStream input = Files.newInputStream(log)) {
				input.skipNBytes(before);
				return new String(input.readAllBytes(), UTF_8).contains(text);
			}
		};
	}

	static List<Path> files(Path root) {
		try (var paths = Files.walk(root)) {
			return paths.filter(Files::isRegularFile).sorted().toList();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	static void delete(Path root) {
		try {
			FileSystemUtils.deleteRecursively(root);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
