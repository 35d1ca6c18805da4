package dev.kvserver.server.internal.transport.http2;

import java.util.Set;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The head of a request, which consists of its header fields. The request's handler can
 * attach an object that it has derived from the head. Requests with equal heads on a
 * connection share one instance, so the head is only analyzed once. Confined to the
 * connection's event loop.
 */
public final class Http2Head {

	/** Connection-specific fields, which HTTP/2 forbids. */
	private static final Set<String> CONNECTION_FIELDS = Set.of("connection", "keep-alive", "proxy-connection",
			"transfer-encoding", "upgrade");

	private static final Pattern TOKEN = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

	private final HeaderField[] fields;

	private final String method;

	private final String scheme;

	private final String path;

	private final String authority;

	private long contentLength = -1;

	private int heapBytes;

	private @Nullable Object attachment;

	private Http2Head(HeaderField[] fields) {
		this.fields = fields;
		this.method = valueOf(":method");
		this.scheme = valueOf(":scheme");
		this.path = valueOf(":path");
		this.authority = valueOf(":authority");
	}

	/** The value of the first field with a name, empty if there is none. */
	private String valueOf(String name) {
		for (HeaderField field : this.fields) {
			if (field.name().equals(name)) {
				return field.value();
			}
		}
		return "";
	}

	/**
	 * Creates a head from its fields.
	 * @param list the fields
	 * @return the head, or {@code null} if it is malformed (RFC 9113, section 8)
	 */
	static @Nullable Http2Head of(HeaderList list) {
		Http2Head head = new Http2Head(list.toArray());
		// The pseudo-header fields that were found must fill the first places. If one
		// comes later, then one is misplaced, unknown, empty or repeated.
		int pseudoFields = count(head.method) + count(head.scheme) + count(head.path) + count(head.authority);
		boolean valid = list.isValid();
		for (int i = 0; i < head.fields.length && valid; i++) {
			HeaderField field = head.fields[i];
			head.heapBytes += field.heapBytes();
			valid = field.isPseudo() ? i < pseudoFields : head.isAllowed(field);
		}
		return (valid && head.isComplete()) ? head : null;
	}

	private static int count(String value) {
		return value.isEmpty() ? 0 : 1;
	}

	private boolean isAllowed(HeaderField field) {
		if (field.name().equals("content-length")) {
			this.contentLength = length(field.value());
			return this.contentLength >= 0;
		}
		return !CONNECTION_FIELDS.contains(field.name())
				&& (!field.name().equals("te") || field.value().equalsIgnoreCase("trailers"));
	}

	private static long length(String value) {
		long length = value.isEmpty() ? -1 : 0;
		for (int i = 0; i < value.length() && length >= 0; i++) {
			int digit = value.charAt(i) - '0';
			length = (digit >= 0 && digit <= 9 && length < Long.MAX_VALUE / 20) ? 10 * length + digit : -1;
		}
		return length;
	}

	private boolean isComplete() {
		return TOKEN.matcher(this.method).matches()
				&& (this.method.equals("CONNECT") || (!this.scheme.isEmpty() && !this.path.isEmpty()));
	}

	public int heapBytes() {
		return this.heapBytes;
	}

	boolean matches(HeaderList list) {
		if (list.count() != this.fields.length) {
			return false;
		}
		for (int i = 0; i < this.fields.length; i++) {
			if (!this.fields[i].isSame(list.get(i))) {
				return false;
			}
		}
		return true;
	}

	/**
	 * The number of fields. Pseudo-header fields are counted, but {@code grpc-timeout} is
	 * not.
	 */
	public int fieldCount() {
		return this.fields.length;
	}

	/**
	 * A field.
	 * @param index the index, from 0
	 * @return the field
	 */
	public HeaderField field(int index) {
		return this.fields[index];
	}

	/**
	 * The method.
	 * @return the HTTP method, such as {@code POST}
	 */
	public String method() {
		return this.method;
	}

	/**
	 * The target of the request.
	 * @return the path with the query, empty for CONNECT
	 */
	public String path() {
		return this.path;
	}

	/**
	 * The authority, which is the name under which the client addresses the server.
	 * @return the name, empty if the request has none
	 */
	public String authority() {
		return this.authority;
	}

	/** The declared length of the body, -1 if there is none. */
	long contentLength() {
		return this.contentLength;
	}

	/**
	 * The object that was attached to the head.
	 * @return the object, or {@code null} if none has been attached yet
	 */
	public @Nullable Object attachment() {
		return this.attachment;
	}

	/**
	 * Attaches an object to the head.
	 * @param attached the object, see {@link #attachment()}
	 */
	public void setAttachment(Object attached) {
		this.attachment = attached;
	}

}
