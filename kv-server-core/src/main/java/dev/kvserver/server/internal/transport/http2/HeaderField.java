package dev.kvserver.server.internal.transport.http2;

/**
 * A header field. Names and values have one character per byte. Immutable.
 */
public final class HeaderField {

	/** The overhead per field that RFC 7541 defines. */
	private static final int OVERHEAD_BYTES = 32;

	/** The field that changes with each request, while the others usually repeat. */
	private static final String PER_REQUEST = "grpc-timeout";

	private static final boolean[] NAME_CHARACTERS = nameCharacters();

	private final String name;

	private final String value;

	private final boolean valid;

	private final boolean perRequest;

	HeaderField(String name, String value) {
		this.name = name;
		this.value = value;
		this.valid = isValidName(name) && isValue(value);
		this.perRequest = name.equals(PER_REQUEST);
	}

	/**
	 * The name.
	 * @return lower case; a pseudo-header field begins with ':'
	 */
	public String name() {
		return this.name;
	}

	/**
	 * The value.
	 * @return the value, empty if there is none
	 */
	public String value() {
		return this.value;
	}

	/** Whether HTTP/2 allows the name and the value. */
	boolean isValid() {
		return this.valid;
	}

	boolean isPerRequest() {
		return this.perRequest;
	}

	boolean isPseudo() {
		return !this.name.isEmpty() && this.name.charAt(0) == ':';
	}

	/** The memory used by the field and by its copy in the call's metadata. */
	int heapBytes() {
		return 2 * sizeBytes() + 2 * OVERHEAD_BYTES;
	}

	int sizeBytes() {
		return OVERHEAD_BYTES + this.name.length() + this.value.length();
	}

	boolean isSame(HeaderField other) {
		return this == other || (this.name.equals(other.name) && this.value.equals(other.value));
	}

	private static boolean isValidName(String name) {
		int begin = name.startsWith(":") ? 1 : 0;
		for (int i = begin; i < name.length(); i++) {
			char next = name.charAt(i);
			if (next >= NAME_CHARACTERS.length || !NAME_CHARACTERS[next]) {
				return false;
			}
		}
		return name.length() > begin;
	}

	private static boolean isValue(String value) {
		for (int i = 0; i < value.length(); i++) {
			char next = value.charAt(i);
			if ((next < ' ' && next != '\t') || next == 0x7f) {
				return false;
			}
		}
		return true;
	}

	/**
	 * The characters allowed in a field name: HTTP's token characters, except for
	 * uppercase letters.
	 */
	private static boolean[] nameCharacters() {
		boolean[] allowed = new boolean[128];
		"!#$%&'*+-.^_`|~0123456789abcdefghijklmnopqrstuvwxyz".chars().forEach((next) -> allowed[next] = true);
		return allowed;
	}

}
