package dev.kvserver.server.internal.transport.http2;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The fields of a header block. Reused for later blocks. Not thread-safe.
 */
final class HeaderList {

	private final List<HeaderField> fields = new ArrayList<>();

	private long sizeBytes;

	private int maxSizeBytes;

	private boolean valid;

	private @Nullable String perRequest;

	/**
	 * Clears the list.
	 * @param maxBytes the maximum size of the list; further fields are counted but not
	 * stored
	 */
	void begin(int maxBytes) {
		this.fields.clear();
		this.sizeBytes = 0;
		this.maxSizeBytes = maxBytes;
		this.valid = true;
		this.perRequest = null;
	}

	void add(HeaderField field) {
		this.sizeBytes += field.sizeBytes();
		if (this.sizeBytes > this.maxSizeBytes) {
			return;
		}
		this.valid &= field.isValid();
		if (field.isPerRequest()) {
			this.perRequest = field.value();
			return;
		}
		this.fields.add(field);
	}

	/** All fields except {@link #perRequest()}. */
	HeaderField[] toArray() {
		return this.fields.toArray(new HeaderField[count()]);
	}

	int count() {
		return this.fields.size();
	}

	HeaderField get(int index) {
		return this.fields.get(index);
	}

	long sizeBytes() {
		return this.sizeBytes;
	}

	boolean isTooLarge() {
		return this.sizeBytes > this.maxSizeBytes;
	}

	/** Whether all names and values are valid. */
	boolean isValid() {
		return this.valid;
	}

	/** The value of {@code grpc-timeout}, which changes from request to request. */
	@Nullable String perRequest() {
		return this.perRequest;
	}

	/** Whether the fields are valid as trailers. */
	boolean isTrailers() {
		boolean trailers = this.valid;
		for (HeaderField field : this.fields) {
			trailers &= !field.isPseudo();
		}
		return trailers;
	}

}
