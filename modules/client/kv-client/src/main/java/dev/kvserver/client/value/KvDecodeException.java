package dev.kvserver.client.value;

import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Causes;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;
import io.grpc.Status;

/**
 * Thrown when a stored value cannot be decrypted or decoded. The call has changed
 * nothing.
 */
public final class KvDecodeException extends KvException {

	private static final long serialVersionUID = 1L;

	private final String key;

	private final long revision;

	/**
	 * Creates the exception.
	 * @param entry the entry whose value cannot be read
	 * @param cause the failure of the codec; only its message is kept if it has text that
	 * must be escaped in a log, such as a stored line break
	 */
	public KvDecodeException(KvEntry entry, RuntimeException cause) {
		super(Status.Code.FAILED_PRECONDITION, "The value of %s at revision %d cannot be decoded: %s"
			.formatted(Text.quote(entry.key()), entry.modRevision(), escape(messageOf(cause))),
				isPrintable(cause) ? cause : null);
		this.key = entry.keyText();
		this.revision = entry.modRevision();
	}

	/** Jackson puts the location on a line of its own. */
	private static String messageOf(Throwable failure) {
		return Objects.toString(failure.getMessage(), failure.toString()).replace("\n at [", " at [");
	}

	/** Escapes each word alone, so that a long message stays whole. */
	private static String escape(String message) {
		return Stream.of(message.split(" ", -1)).map(Text::escape).collect(Collectors.joining(" "));
	}

	/** A log shows the messages of all causes as they are. */
	private static boolean isPrintable(Throwable cause) {
		return Causes.of(cause)
			.stream()
			.map(KvDecodeException::messageOf)
			.allMatch((message) -> escape(message).equals(message));
	}

	/**
	 * The key of the value.
	 * @return the key with its prefix, without the client's namespace
	 */
	public String key() {
		return this.key;
	}

	/**
	 * The revision at which the value was written.
	 * @return the revision; 0 if a {@link KvStm} has not committed the value yet
	 */
	public long revision() {
		return this.revision;
	}

}
