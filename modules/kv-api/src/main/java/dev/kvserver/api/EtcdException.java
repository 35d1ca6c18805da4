package dev.kvserver.api;

import org.jspecify.annotations.Nullable;

/**
 * An etcd error that is returned in response to a request. It has no stack trace. Each of
 * etcd's timeout errors is represented by a {@link KvTimeoutException}.
 */
public sealed class EtcdException extends KvException permits KvTimeoutException {

	private static final long serialVersionUID = 1L;

	private final EtcdError error;

	private final String text;

	EtcdException(EtcdError error, String text, @Nullable Throwable cause, boolean stackTrace) {
		super(error.status().getCode(), text, cause, stackTrace);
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
	 * The text that the client receives: the error's standard text, or a more specific
	 * one.
	 * @return the text
	 */
	public String text() {
		return this.text;
	}

}
