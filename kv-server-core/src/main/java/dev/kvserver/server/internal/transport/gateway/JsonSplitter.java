package dev.kvserver.server.internal.transport.gateway;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream of bytes into JSON objects, up to the first byte that does not start an
 * object. It only finds the end of each object; {@link JsonRequest} checks the syntax.
 * Objects are found one at a time, since a few bytes can contain many.
 */
final class JsonSplitter {

	/** A parsed object takes a few hundred bytes for each value. */
	private static final int MAX_VALUES = 100_000;

	/** The maximum size of an object. */
	private final int maxBytes;

	/** The bytes that follow the next object. */
	private ByteString rest = ByteString.EMPTY;

	/** The size of the array that backs {@link #rest}. */
	private int restArrayBytes;

	/** Whether these are the last bytes. */
	private boolean last;

	/** The next object, {@code null} if it is not complete. */
	private @Nullable ByteString object;

	/** The beginning of the incomplete object. */
	private ByteString begun = ByteString.EMPTY;

	/** The number of open objects and arrays. */
	private int depth;

	private boolean inString;

	private boolean escaped;

	/** The number of values in the object so far. */
	private int values;

	/** The number of values in the next object. */
	private int objectValues;

	private boolean failed;

	private boolean tooLarge;

	JsonSplitter(int maxBytes) {
		this.maxBytes = maxBytes;
	}

	/**
	 * Adds bytes.
	 * @param piece the bytes, may be empty
	 * @param end whether these are the last ones
	 */
	void add(ByteString piece, boolean end) {
		this.rest = this.rest.concat(piece);
		this.restArrayBytes = this.rest.size();
		this.last = end;
		if (this.object == null) {
			find();
		}
	}

	private void find() {
		ByteString.ByteIterator bytes = this.rest.iterator();
		for (int i = 0; bytes.hasNext() && !this.failed; i++) {
			if (ends(bytes.nextByte())) {
				this.object = this.begun.concat(this.rest.substring(0, i + 1));
				this.begun = ByteString.EMPTY;
				this.rest = shrink(this.rest.substring(i + 1));
				this.objectValues = this.values;
				this.values = 0;
				return;
			}
		}
		this.failed |= this.last && this.depth > 0;
		this.begun = this.failed ? ByteString.EMPTY : this.begun.concat(this.rest);
		this.rest = ByteString.EMPTY;
		this.tooLarge |= this.begun.size() > this.maxBytes;
	}

	/** Copies a small part, so that the large array that backs it can be freed. */
	private ByteString shrink(ByteString part) {
		if (part.size() >= this.restArrayBytes / 2) {
			return part;
		}
		this.restArrayBytes = part.size();
		return ByteString.copyFrom(part.asReadOnlyByteBuffer());
	}

	/** Processes a byte. Returns whether it is the last one of an object. */
	private boolean ends(byte next) {
		if (this.inString) {
			this.inString = this.escaped || next != '"';
			this.escaped = next == '\\' && !this.escaped;
			return false;
		}
		if (this.depth == 0 && next != '{') {
			this.failed = next != ' ' && next != '\t' && next != '\r' && next != '\n';
			return false;
		}
		this.inString = next == '"';
		if (next == '{' || next == '[') {
			this.depth++;
		}
		if ((next == '{' || next == '[' || next == ',') && ++this.values > MAX_VALUES) {
			this.tooLarge = true;
			this.failed = true;
		}
		return (next == '}' || next == ']') && --this.depth == 0;
	}

	/**
	 * Removes the next object.
	 * @return the object with any whitespace before it, or {@code null} if none is
	 * complete
	 */
	@Nullable ByteString poll() {
		ByteString next = this.object;
		if (next != null) {
			this.object = null;
			find();
		}
		return next;
	}

	/** Discards all objects, including the incomplete one. */
	void clear() {
		this.object = null;
		this.rest = ByteString.EMPTY;
		this.begun = ByteString.EMPTY;
	}

	/** The size of the incomplete object so far, and of everything after the next one. */
	int waitingBytes() {
		return this.begun.size() + this.rest.size();
	}

	/** The memory of all bytes that were added and not removed. */
	long heapBytes() {
		return 2L * (waitingBytes() + ((this.object != null) ? this.object.size() : 0));
	}

	/** The number of values in the object that was found last. */
	int objectValues() {
		return this.objectValues;
	}

	/** Whether an object is complete. */
	boolean hasObject() {
		return this.object != null;
	}

	/** Whether the objects are followed by something else. */
	boolean hasFailed() {
		return this.failed;
	}

	/** Whether an object is too large, or has too many values. */
	boolean isTooLarge() {
		return this.tooLarge;
	}

}
