package dev.kvserver.etcd.internal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Map;

import dev.kvserver.etcd.internal.log.ProcessLog;

/**
 * Starts the command.
 */
public final class Main {

	/** Set by {@code bin/etcd}, which passes its own path as the first argument. */
	private static final String LAUNCHED = "kv.etcd.launched";

	private Main() {
	}

	/**
	 * Runs until the server ends.
	 * @param arguments etcd's flags
	 * @throws IOException if printing fails
	 */
	public static void main(String[] arguments) throws IOException {
		List<String> flags = List.of(arguments);
		if (Boolean.getBoolean(LAUNCHED)) {
			nameProcess(flags.get(0));
			flags = flags.subList(1, flags.size());
		}
		disableAddressCache();
		ignoreServerNames();
		ProcessLog.install();
		Map<String, String> environment = System.getenv();
		EtcdCommand command = new EtcdCommand(flags, environment, new FileOutputStream(FileDescriptor.out),
				new FileOutputStream(FileDescriptor.err));
		int code = command.run();
		if (code != EtcdCommand.RUNNING) {
			System.exit(code);
		}
	}

	/** Renames the process, which {@code pgrep} would otherwise list as {@code java}. */
	private static void nameProcess(String command) {
		System.setProperty(EtcdCommand.COMMAND_NAME, command);
		try {
			Files.writeString(Path.of("/proc/self/comm"), command.substring(command.lastIndexOf('/') + 1));
		}
		catch (IOException ex) {
			// Only Linux has this file.
		}
	}

	/**
	 * Disables SNI, since the JDK rejects the handshake of a client that asks for a host
	 * name with an underscore. The server has one certificate per port, so it does not
	 * need the name.
	 */
	private static void ignoreServerNames() {
		System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
	}

	/**
	 * As in Go, hosts are looked up for each connection. By default, the JVM would cache
	 * a member's old address for 30 seconds.
	 */
	static void disableAddressCache() {
		Security.setProperty("networkaddress.cache.ttl", "0");
		Security.setProperty("networkaddress.cache.negative.ttl", "0");
	}

}
