package dev.kvserver.raft.internal.peer;

import java.util.regex.Pattern;

import javax.net.ssl.SSLException;

import com.google.common.base.Throwables;
import dev.kvserver.api.internal.Reasons;
import io.grpc.Status;

/** Another member cannot be reached, or has not responded in time. */
final class PeerException extends Exception {

	private static final long serialVersionUID = 1L;

	private static final Pattern REJECTED = Pattern
		.compile("Received fatal alert: (bad_certificate|certificate_unknown)");

	private final boolean timeout;

	private PeerException(String message, boolean timeout) {
		super(message, null, false, false);
		this.timeout = timeout;
	}

	static PeerException unreachable(String reason) {
		return new PeerException(reason, false);
	}

	static PeerException timeout() {
		return new PeerException("no response in time", true);
	}

	/**
	 * Describes why a call has ended. Uses etcd's text if the other member has rejected
	 * the certificate of this one.
	 */
	static String describe(Status status) {
		Throwable cause = status.getCause();
		if (cause instanceof PeerRefusal refusal) {
			return refusal.reason();
		}
		if (cause == null) {
			return (status.getDescription() != null) ? status.getDescription() : status.getCode().toString();
		}
		Throwable root = Throwables.getRootCause(cause);
		boolean rejected = root instanceof SSLException && REJECTED.matcher(String.valueOf(root.getMessage())).find();
		return rejected ? "remote error: tls: bad certificate; the log of that member has the reason"
				: Reasons.of(root);
	}

	boolean isTimeout() {
		return this.timeout;
	}

}
