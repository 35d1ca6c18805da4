package dev.kvserver.testing;

import org.junit.jupiter.api.condition.OS;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Skips tests on systems that lack what they need. These methods do not try whether it
 * works, so a test fails if it is broken on a system that has it.
 */
public final class Platform {

	private Platform() {
	}

	/** Skips the test unless it runs on Linux, and native transports are allowed. */
	public static void assumeEpoll() {
		assumeTrue(OS.LINUX.isCurrentOs(), "Only Linux has epoll");
		assumeFalse(Boolean.getBoolean("io.netty.transport.noNative"), "Native transports are disabled");
	}

	/** Skips the test unless a server can listen on all addresses in 127.0.0.0/8. */
	static void assumeLoopbackNetwork() {
		assumeFalse(OS.MAC.isCurrentOs(), "macOS only has the address 127.0.0.1");
	}

}
