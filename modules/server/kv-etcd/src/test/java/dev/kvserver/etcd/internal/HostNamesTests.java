package dev.kvserver.etcd.internal;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.HostNames;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Peer URLs of the same host, in a JVM that resolves names with a file. */
@Tag("integration")
class HostNamesTests {

	private static final String RESULT = "result: ";

	@Test
	void flagsMayHaveANameAndItsAddress(@TempDir Path directory) throws IOException {
		String known = "10.0.0.1 member\n2001:db8::1 other\n";
		Path hosts = Files.writeString(directory.resolve("hosts"), known);
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-Djdk.net.hosts.file=" + hosts, "-cp", System.getProperty("java.class.path"),
				HostNamesTests.class.getName(), "http://member:2380", "http://other:2380", "http://late:2380")
			.redirectErrorStream(true)
			.start();
		List<String> results = new ArrayList<>();
		try (BufferedReader output = process.inputReader()) {
			for (String line = output.readLine(); line != null; line = output.readLine()) {
				if (line.startsWith(RESULT)) {
					results.add(line.substring(RESULT.length()));
				}
				else if (line.contains("failed to resolve URL Host: http://late:2380")) {
					Files.writeString(hosts, known + "10.0.0.1 late\n");
				}
				assertThat(line).doesNotContain("http://gone:2380");
			}
		}
		assertThat(results).containsExactly("its ID is that of http://member:2380",
				"--initial-cluster has default=http://other:2380 but missing from "
						+ "--initial-advertise-peer-urls=http://10.0.0.1:2380 "
						+ "(resolved urls: \"http://10.0.0.1:2380\" != \"http://[2001:db8::1]:2380\")",
				"its ID is that of http://late:2380", "it joins as http://member:2380");
	}

	/**
	 * Prints whether the cluster accepts the member at 10.0.0.1 with each of these URLs,
	 * and which member of an existing cluster it is.
	 */
	public static void main(String[] urls) throws FlagException {
		Main.disableAddressCache();
		PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
		for (String url : urls) {
			FlagValues flags = new FlagValues();
			flags.set(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, "http://10.0.0.1:2380");
			flags.set(EtcdFlag.INITIAL_CLUSTER, "default=" + url);
			String result;
			try {
				ClusterFlags.check(flags);
				result = "its ID is that of " + flags.urls(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS).get(0);
			}
			catch (FlagException ex) {
				result = String.valueOf(ex.getMessage());
			}
			out.println(RESULT + result);
		}
		List<String> listed = List.of("http://gone:2380", "http://other:2380", "http://member:2381",
				"http://member:2380");
		out.println(RESULT + "it joins as "
				+ HostNames.find(List.of("http://10.0.0.1:2380"), listed, List::of).orElse("none"));
	}

}
