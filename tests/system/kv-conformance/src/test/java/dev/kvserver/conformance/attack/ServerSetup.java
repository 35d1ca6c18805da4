package dev.kvserver.conformance.attack;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;

import dev.kvserver.conformance.process.OursProcess;

/** The configurations of a server with a small heap, among which an attack chooses. */
enum ServerSetup {

	DISK, FORWARDER_WITH_INTERCEPTORS, MEMORY_WITH_INTERCEPTORS, FORWARDER, DISK_WITH_INTERCEPTORS, MEMORY,

	/** Needs PostgreSQL, and is therefore never chosen by a number. */
	DATABASE;

	/** Chooses by any number, unless {@code -Dkv.setup} has a name. */
	static ServerSetup choose(long number) {
		List<ServerSetup> choices = List.copyOf(EnumSet.complementOf(EnumSet.of(DATABASE)));
		return valueOf(System.getProperty("kv.setup", choices.get(Math.floorMod(number, choices.size())).name()));
	}

	/** Whether the data survives a kill. */
	boolean isDurable() {
		return this != MEMORY && this != MEMORY_WITH_INTERCEPTORS;
	}

	boolean hasDirectory() {
		return isDurable() && this != DATABASE;
	}

	boolean forwards() {
		return this == FORWARDER || this == FORWARDER_WITH_INTERCEPTORS;
	}

	/** Creates the server without starting it. */
	OursProcess create() {
		OursProcess server = new OursProcess(hasDirectory(), Duration.ofMinutes(10), "simple").withHeap("128m");
		return switch (this) {
			case DISK, MEMORY -> server;
			case DISK_WITH_INTERCEPTORS, MEMORY_WITH_INTERCEPTORS -> server.withInterceptors();
			case DATABASE -> server.onPostgres();
			case FORWARDER -> server.forwarding();
			case FORWARDER_WITH_INTERCEPTORS -> server.forwarding().withInterceptors();
		};
	}

}
