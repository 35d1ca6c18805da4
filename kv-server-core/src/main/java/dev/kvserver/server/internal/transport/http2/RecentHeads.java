package dev.kvserver.server.internal.transport.http2;

import org.jspecify.annotations.Nullable;

/**
 * Recognizes repeated request heads on a connection. Confined to the connection's event
 * loop.
 */
final class RecentHeads {

	/** The cache is small, since most clients call only a few methods. */
	private static final int KEPT = 8;

	/**
	 * Larger heads are not cached, which limits memory usage when there are many
	 * connections.
	 */
	private static final int MAX_KEPT_BYTES = 4096;

	private final @Nullable Http2Head[] heads = new Http2Head[KEPT];

	private int next;

	private int heapBytes;

	/**
	 * Finds or creates a head.
	 * @param fields its fields
	 * @return the head, or {@code null} if it is malformed
	 */
	@Nullable Http2Head of(HeaderList fields) {
		for (Http2Head head : this.heads) {
			if (head != null && head.matches(fields)) {
				return head;
			}
		}
		Http2Head made = Http2Head.of(fields);
		if (made != null && fields.sizeBytes() <= MAX_KEPT_BYTES) {
			keep(made);
		}
		return made;
	}

	private void keep(Http2Head head) {
		Http2Head replaced = this.heads[this.next];
		this.heapBytes += head.heapBytes() - ((replaced != null) ? replaced.heapBytes() : 0);
		this.heads[this.next] = head;
		this.next = (this.next + 1) % KEPT;
	}

	int heapBytes() {
		return this.heapBytes;
	}

}
