package dev.kvserver.v2.internal;

import dev.kvserver.server.extension.KvHttpResponse;

/** Ends a request with an error. */
@SuppressWarnings("serial") // it never leaves its thread
final class V2Exception extends RuntimeException {

	private final KvHttpResponse reply;

	V2Exception(KvHttpResponse reply) {
		super(null, null, false, false);
		this.reply = reply;
	}

	KvHttpResponse reply() {
		return this.reply;
	}

}
