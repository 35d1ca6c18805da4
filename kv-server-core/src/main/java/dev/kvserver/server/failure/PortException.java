package dev.kvserver.server.failure;

import com.google.common.base.Throwables;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the port cannot be opened. The message contains the address and the reason.
 */
public final class PortException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final boolean peerPort;

	private final boolean inUse;

	/**
	 * Creates an exception.
	 * @param message the address and the reason
	 * @param cause the cause, {@code null} for none
	 */
	public PortException(String message, @Nullable Throwable cause) {
		this(message, cause, false, false);
	}

	private PortException(String message, @Nullable Throwable cause, boolean peerPort, boolean inUse) {
		super(message, cause);
		this.peerPort = peerPort;
		this.inUse = inUse;
	}

	/**
	 * Creates the exception for the peer port, to which other members connect.
	 * @param name the name of the member
	 * @param failure the exception that was thrown when opening the port
	 * @return the exception
	 */
	public static PortException forPeerPort(String name, PortException failure) {
		return new PortException(
				"Member '%s' cannot listen for other members: %s".formatted(name, failure.getMessage()), failure, true,
				failure.inUse);
	}

	/**
	 * Creates an exception whose message includes the root cause's message.
	 * @param message the address
	 * @param failure the cause
	 * @return the exception
	 */
	public static PortException of(String message, Throwable failure) {
		Throwable cause = Throwables.getRootCause(failure);
		String reason = (cause.getMessage() != null) ? cause.getMessage() : cause.getClass().getSimpleName();
		// Java throws the same exception for all bind(2) errors, so check the message.
		return new PortException(message + ": " + reason, failure, false, reason.contains("in use"));
	}

	/**
	 * Creates the exception for an address on which another socket listens.
	 * @param message the address
	 * @return the exception
	 */
	public static PortException inUse(String message) {
		return new PortException(message + ": Address already in use", null, false, true);
	}

	/**
	 * Whether another socket is known to listen on the address.
	 * @return {@code false} for any other reason
	 */
	public boolean isInUse() {
		return this.inUse;
	}

	/**
	 * Whether the failed port is the peer port, to which other members connect.
	 * @return {@code false} for a client port
	 */
	public boolean isPeerPort() {
		return this.peerPort;
	}

}
