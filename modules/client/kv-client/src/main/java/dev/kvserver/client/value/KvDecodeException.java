package dev.kvserver.client.value;

import dev.kvserver.api.KvException;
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
	 * @param cause the failure of the codec
	 */
	public KvDecodeException(KvEntry entry, RuntimeException cause) {
		super(Status.Code.FAILED_PRECONDITION,
				"The value of %s at revision %d cannot be decoded: %s".formatted(Text.quote(entry.key()),
						entry.modRevision(), (cause.getMessage() != null) ? cause.getMessage() : cause),
				cause);
		this.key = entry.keyText();
		this.revision = entry.modRevision();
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
