package dev.kvserver.spring.boot.server.internal.grpc;

import java.time.Duration;

import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.spring.boot.server.internal.ports.PortProtection;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

/**
 * A kind of gRPC server that an application can have. An implementation also tells
 * {@link ExposedServices} when its server starts and stops.
 */
public interface ApplicationServer {

	/** Returns the name of the server for use in messages. */
	String name();

	/**
	 * Whether the application has this server, and other processes will be able to
	 * connect to it.
	 */
	boolean listens();

	/**
	 * Returns the property for the server's address if the application has not chosen an
	 * address, so that the server listens on all interfaces; otherwise {@code null}.
	 */
	@Nullable String unsetAddress();

	/** Returns how the server's port is protected. Only called if the server listens. */
	PortProtection protection();

	/**
	 * Compares the server's protection with the client port's. Only called if the server
	 * listens.
	 */
	default void checkProtection(ProtectionCheck check) {
		check.check(name(), this::protection);
	}

	/**
	 * Configures the server to send and to accept pings as the policy says, unless the
	 * application has its own ping settings. Called before the server is built, and only
	 * if the server {@linkplain #listens() listens}.
	 */
	void permitPings(KeepaliveOptions policy);

	/**
	 * Returns the server's property for the maximum age of a connection, if it has one.
	 */
	default @Nullable String maxAgeProperty() {
		return null;
	}

	/** Returns the server's property for the maximum idle time, if it has one. */
	default @Nullable String maxIdleTimeProperty() {
		return null;
	}

	/**
	 * Returns the time between the server's pings for grpc-java, which rejects 0, and
	 * sends no pings from 1,000 days on.
	 */
	static Duration pingTime(KeepaliveOptions policy) {
		return policy.time().isZero() ? Duration.ofDays(1_000) : policy.time();
	}

	/** Returns the maximum inbound message size according to the server's properties. */
	DataSize maxMessageSize();

}
