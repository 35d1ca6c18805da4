package dev.kvserver.server.options;

import java.lang.management.ManagementFactory;

import com.sun.management.UnixOperatingSystemMXBean;

/**
 * The default connection limit. Each connection uses a file descriptor, so the limit
 * depends on how many files the process can open. Half of the file descriptors are
 * reserved for the log, the database and the application.
 */
final class OpenFiles {

	private static final int MAX_CONNECTIONS = 16_384;

	/** The limit for this process. */
	static final int CONNECTIONS = (ManagementFactory
		.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system)
				? connections(system.getMaxFileDescriptorCount()) : MAX_CONNECTIONS;

	private OpenFiles() {
	}

	/**
	 * Returns the limit for connections. A {@code maxFiles} of 0 or less means that the
	 * number of open files is unlimited.
	 */
	static int connections(long maxFiles) {
		return (maxFiles > 0) ? (int) Math.min(MAX_CONNECTIONS, Math.max(1, maxFiles / 2)) : MAX_CONNECTIONS;
	}

}
