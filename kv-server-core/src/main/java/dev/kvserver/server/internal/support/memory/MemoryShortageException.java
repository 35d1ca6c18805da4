package dev.kvserver.server.internal.support.memory;

/**
 * Thrown when a response needs more memory than was taken for it, and the rest of the
 * budget is in use. The request can be retried when {@link #wanted()} bytes are
 * available.
 */
public final class MemoryShortageException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final long wanted;

	MemoryShortageException(long wanted) {
		super("no memory for a response of %d bytes or more".formatted(wanted), null, false, false);
		this.wanted = wanted;
	}

	/**
	 * Returns how much memory to take before the next attempt.
	 * @return bytes
	 */
	public long wanted() {
		return this.wanted;
	}

}
