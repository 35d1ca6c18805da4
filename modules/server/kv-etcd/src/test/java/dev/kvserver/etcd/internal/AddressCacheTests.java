package dev.kvserver.etcd.internal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** A host that gets another address, in a JVM that resolves names with a file. */
@Tag("integration")
class AddressCacheTests {

	private static final String HOSTS_FILE = "jdk.net.hosts.file";

	@Test
	void newAddressOfAHostIsUsedAtOnce(@TempDir Path directory) throws IOException {
		ChildProcess.Result result = ChildProcess
			.java(AddressCacheTests.class, "-D" + HOSTS_FILE + "=" + directory.resolve("hosts"))
			.separateErrors()
			.run();
		assertThat(result.output()).as(result.errors()).isEqualTo("10.0.0.1 10.0.0.2 ");
	}

	/** Prints the address of a host before and after it changes. */
	public static void main(String[] arguments) throws IOException {
		Main.disableAddressCache();
		try (FileOutputStream out = new FileOutputStream(FileDescriptor.out)) {
			for (String address : List.of("10.0.0.1", "10.0.0.2")) {
				Files.writeString(Path.of(System.getProperty(HOSTS_FILE)), address + " member\n");
				String found = InetAddress.getAllByName("member")[0].getHostAddress();
				out.write((found + " ").getBytes(StandardCharsets.US_ASCII));
			}
		}
	}

}
