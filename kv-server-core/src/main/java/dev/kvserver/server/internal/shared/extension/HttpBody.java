package dev.kvserver.server.internal.shared.extension;

import com.google.protobuf.ByteString;

/**
 * The body of a request, read in parts while it arrives. Any thread may call it, but only
 * one at a time.
 */
@FunctionalInterface
public interface HttpBody {

	/**
	 * Requests the next part. If the client disconnects, the reader may never be called.
	 * @param reader called once, on the calling thread or on an event loop, which it must
	 * not block
	 */
	void read(Reader reader);

	/** States that no further part will be requested, so that none has to be kept. */
	default void ignoreRest() {
	}

	/**
	 * A body that has already arrived.
	 * @param body the bytes, may be empty
	 * @return a body with a single part
	 */
	static HttpBody of(ByteString body) {
		return (reader) -> reader.onPiece(body, true);
	}

	/** Receives a part of a body. */
	@FunctionalInterface
	interface Reader {

		/**
		 * Called with the next part.
		 * @param piece the bytes, may be empty
		 * @param last whether it is the last part
		 */
		void onPiece(ByteString piece, boolean last);

	}

}
