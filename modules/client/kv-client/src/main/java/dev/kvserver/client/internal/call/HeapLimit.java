package dev.kvserver.client.internal.call;

import dev.kvserver.api.KvException;
import dev.kvserver.client.data.KvEntry;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Limits how much of the store a client holds in memory at once. Other clients determine
 * how large a range or a revision is, and the application needs the heap for itself.
 */
public final class HeapLimit {

	/**
	 * The size limit for one response, and for any data that a caller needs at once. It
	 * is a quarter of the heap, since an embedded server can take half of the heap, and a
	 * local copy exists twice while it is reloaded.
	 */
	public static final long BYTES = Runtime.getRuntime().maxMemory() / 4;

	/**
	 * The amount of buffered data at which a part is delivered to a caller that accepts
	 * parts.
	 */
	public static final long PART_BYTES = Math.min(BYTES / 8, 16 << 20);

	/** The size of the objects around a key and its value. */
	public static final int ENTRY_BYTES = 160;

	private HeapLimit() {
	}

	/** Estimates the memory use of an entry; 0 for none. */
	public static long bytes(@Nullable KvEntry entry) {
		return (entry != null) ? (long) ENTRY_BYTES + entry.key().size() + entry.value().size() : 0;
	}

	/** Throws {@link Exceeded} for a size above {@link #BYTES}. */
	public static void check(long bytes, String subject, String remedy) {
		if (bytes > BYTES) {
			throw new Exceeded(subject, remedy);
		}
	}

	/** Thrown if data exceeds the limit. Retrying the same request does not help. */
	public static final class Exceeded extends KvException {

		private static final long serialVersionUID = 1L;

		/**
		 * Creates the exception. The subject begins a sentence, and the remedy is a
		 * sentence in the imperative.
		 */
		public Exceeded(String subject, String remedy) {
			super(Status.Code.RESOURCE_EXHAUSTED, subject + " would take more than " + (BYTES >> 20)
					+ " MB, a quarter of the maximum heap. " + remedy + ", or increase the heap (-Xmx)", null);
		}

	}

}
