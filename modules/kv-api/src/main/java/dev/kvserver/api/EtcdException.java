package dev.kvserver.api;

/**
 * An error of etcd in response to a request. It has no stack trace.
 */
public final class EtcdException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final EtcdError error;

	private final String text;

	EtcdException(EtcdError error, String text) {
		super(text, null, false, false);
		this.error = error;
		this.text = text;
	}

	/**
	 * The error.
	 * @return the error
	 */
	public EtcdError error() {
		return this.error;
	}

	/**
	 * The text that the client receives: that of the error, or a more specific one.
	 * @return the text
	 */
	public String text() {
		return this.text;
	}

}
