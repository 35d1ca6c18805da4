package dev.kvserver.v2;

import dev.kvserver.server.extension.HttpReply;

/** Ends a request with an error. */
@SuppressWarnings("serial") // it never leaves its thread
final class Refusal extends RuntimeException {

	private final HttpReply reply;

	Refusal(HttpReply reply) {
		super(null, null, false, false);
		this.reply = reply;
	}

	HttpReply reply() {
		return this.reply;
	}

}
