package dev.kvserver.etcd.internal;

/**
 * A failure that ends the command. It is logged with its message and one field.
 */
final class FatalException extends Exception {

	private static final long serialVersionUID = 1L;

	private final String field;

	private final String value;

	FatalException(String message, String field, String value) {
		super(message, null, false, false);
		this.field = field;
		this.value = value;
	}

	String field() {
		return this.field;
	}

	String value() {
		return this.value;
	}

}
