package dev.kvserver.etcd;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.security.Security;
import java.util.List;
import java.util.Map;

import dev.kvserver.etcd.log.ProcessLog;

/**
 * Starts the command.
 */
public final class Main {

	private Main() {
	}

	/**
	 * Runs until the server ends.
	 * @param arguments etcd's flags
	 * @throws IOException if printing fails
	 */
	public static void main(String[] arguments) throws IOException {
		disableAddressCache();
		ProcessLog.install();
		Map<String, String> environment = System.getenv();
		EtcdCommand command = new EtcdCommand(List.of(arguments), environment, new FileOutputStream(FileDescriptor.out),
				new FileOutputStream(FileDescriptor.err));
		int code = command.run();
		if (code != EtcdCommand.RUNNING) {
			System.exit(code);
		}
	}

	/**
	 * As in Go, hosts are looked up for each connection. The JVM would use the old
	 * address of a member for 30 seconds.
	 */
	static void disableAddressCache() {
		Security.setProperty("networkaddress.cache.ttl", "0");
		Security.setProperty("networkaddress.cache.negative.ttl", "0");
	}

}
