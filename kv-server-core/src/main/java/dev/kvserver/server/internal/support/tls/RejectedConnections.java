package dev.kvserver.server.internal.support.tls;

import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.function.LongSupplier;

import javax.net.ssl.SSLException;

import dev.kvserver.api.internal.Causes;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs rejected connections in one line each, as etcd does. The number of lines per
 * minute is limited, so that clients cannot fill the disk. Data that the client sent is
 * not logged, since it can contain a password. Thread-safe.
 */
public final class RejectedConnections {

	private static final int MAX_REASON_CHARS = 200;

	private final String endpoint;

	private final Logger logger;

	/**
	 * Creates an instance for a port.
	 * @param endpoint the kind of the port, {@code client} or {@code peer}
	 * @param nanos the time in nanoseconds since an arbitrary moment
	 */
	public RejectedConnections(String endpoint, LongSupplier nanos) {
		this.endpoint = endpoint;
		this.logger = new LimitedLogger(LoggerFactory.getLogger(RejectedConnections.class), nanos);
	}

	/**
	 * Logs a rejected connection.
	 * @param remote the address of the client
	 * @param failure the reason
	 */
	public void report(@Nullable SocketAddress remote, Throwable failure) {
		this.logger.warn("rejected connection on {} endpoint: remote-addr {}, error: {}", this.endpoint, remote,
				reason(failure));
	}

	/**
	 * Describes a failure in one short line, with the first and the last TLS exception.
	 */
	static String reason(Throwable failure) {
		String first = "";
		String last = "";
		for (Throwable cause : Causes.of(failure)) {
			String known = known(cause);
			if (known != null) {
				return known;
			}
			if (isDescriptive(cause)) {
				last = String.valueOf(cause.getMessage());
				first = first.isEmpty() ? last : first;
			}
		}
		if (first.isEmpty()) {
			return failure.getClass().getSimpleName();
		}
		return line(first.contains(last) ? first : first + ": " + last);
	}

	private static @Nullable String known(Throwable cause) {
		if (cause instanceof NotSslRecordException) {
			return "first record does not look like a TLS handshake";
		}
		if (cause instanceof SslHandshakeTimeoutException) {
			return "TLS handshake timeout";
		}
		return (cause instanceof ClosedChannelException) ? "connection closed during the TLS handshake" : null;
	}

	private static boolean isDescriptive(Throwable cause) {
		return cause.getMessage() != null && (cause instanceof SSLException || cause instanceof CertificateException);
	}

	private static String line(String text) {
		String line = text.replaceAll("\\p{Cntrl}+", " ");
		return (line.length() > MAX_REASON_CHARS) ? line.substring(0, MAX_REASON_CHARS) + "..." : line;
	}

}
