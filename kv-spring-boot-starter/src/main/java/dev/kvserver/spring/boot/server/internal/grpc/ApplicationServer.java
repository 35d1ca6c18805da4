package dev.kvserver.spring.boot.server.internal.grpc;

import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.spring.boot.server.internal.ports.PortProtection;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;

import org.springframework.util.unit.DataSize;

/**
 * A kind of gRPC server that an application can have. An implementation also tells
 * {@link ExposedServices} when its server starts and stops.
 */
public interface ApplicationServer {

	/** Returns the name of the server in a sentence. */
	String name();

	/**
	 * Whether the application has it, and other processes will be able to connect to it.
	 */
	boolean listens();

	/** Returns how its port is protected. Only called if it listens. */
	PortProtection protection();

	/** Compares its protection with the client port's. Only called if it listens. */
	default void checkProtection(ProtectionCheck check) {
		check.check(name(), this::protection);
	}

	/**
	 * Permits the pings that a policy permits, unless the application has settings for
	 * them. Called before the server is built, and only if it listens.
	 */
	void permitPings(KeepaliveOptions policy);

	/** Returns the size of the largest message that its properties accept. */
	DataSize maxMessageSize();

}
