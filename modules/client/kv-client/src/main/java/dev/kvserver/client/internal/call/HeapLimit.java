package dev.kvserver.client.internal.call;

import dev.kvserver.api.KvException;
import dev.kvserver.client.data.KvEntry;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * How much of the store a client has in memory at once. Others decide how large a range
 * or a revision is, and the heap belongs to the application.
 */
public final class HeapLimit {

	/**
	 * The limit of one response, and of whatever a caller wants at once. An embedded
	 * server can take half of the heap, and a copy that is read again exists twice.
	 */
	public static final long BYTES = Runtime.getRuntime().maxMemory() / 4;

	/** The size from which a caller that accepts parts gets one. */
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

	/** Something does not fit. Repeating the same request does not help. */
	public static final class Exceeded extends KvException {

		private static final long serialVersionUID = 1L;

		/** The subject begins a sentence, and the remedy is a command. */
		public Exceeded(String subject, String remedy) {
			super(Status.Code.RESOURCE_EXHAUSTED, subject + " would take more than " + (BYTES >> 20)
					+ " MB, a quarter of the maximum heap. " + remedy + ", or increase the heap (-Xmx)", null);
		}

	}

}
