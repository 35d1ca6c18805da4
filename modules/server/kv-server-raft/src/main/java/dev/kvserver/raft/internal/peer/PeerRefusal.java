package dev.kvserver.raft.internal.peer;

import java.util.stream.Stream;

import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * Why a member rejects the calls of another one. Members act on its kind, which is sent
 * in a trailer. The message is for people.
 */
public final class PeerRefusal extends Exception {

	private static final long serialVersionUID = 1L;

	private final Kind kind;

	PeerRefusal(Kind kind, String message) {
		super(message, null, false, false);
		this.kind = kind;
	}

	static PeerRefusal read(Metadata trailers, @Nullable String message) {
		String name = trailers.get(PeerMethods.REFUSAL);
		Kind kind = Stream.of(Kind.values()).filter((known) -> known.name().equals(name)).findAny().orElse(Kind.OTHER);
		return new PeerRefusal(kind, (message != null) ? message : kind.name());
	}

	Metadata trailers() {
		Metadata trailers = new Metadata();
		trailers.put(PeerMethods.REFUSAL, this.kind.name());
		return trailers;
	}

	public Kind kind() {
		return this.kind;
	}

	/** Returns the message, which is never {@code null}. */
	public String reason() {
		return String.valueOf(getMessage());
	}

	/** The kinds of rejection. The constant names are part of the wire protocol. */
	public enum Kind {

		/** The caller was removed from the cluster. */
		REMOVED,

		/** The rejecting member has the data of another cluster. */
		OTHER_CLUSTER,

		/** The rejecting member has the options of another cluster, and no data yet. */
		OTHER_NEW_CLUSTER,

		/** The caller does not support the active format level. */
		OTHER_LEVEL,

		/**
		 * Any other reason, including one that a later release has added. It is only
		 * logged.
		 */
		OTHER;

		/** Whether the two members have different cluster IDs. */
		public boolean isClusterMismatch() {
			return this == OTHER_CLUSTER || this == OTHER_NEW_CLUSTER;
		}

	}

}
