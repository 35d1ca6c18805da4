package dev.kvserver.conformance.attack;

import java.util.Arrays;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * A state in which a client can leave a connection or a stream.
 *
 * @param name the name for logs, and for {@code -Dkv.hold.only}
 * @param ports where the state is possible
 * @param layer the protocol of the bytes
 * @param reads whether the client reads the responses
 * @param script creates what leads to the state
 */
record HeldState(String name, Ports ports, Layer layer, boolean reads, Function<Variant, Script> script) {

	/** The same state of a client that does not read. */
	HeldState unread() {
		return new HeldState(this.name, this.ports, this.layer, false, this.script);
	}

	/** The same state on other ports. */
	HeldState on(Ports others) {
		return new HeldState(this.name, others, this.layer, this.reads, this.script);
	}

	enum Ports {

		CLIENT, PEER, BOTH

	}

	enum Layer {

		/** Bytes on a connection that never has TLS. */
		TCP,

		/** Bytes on a connection for HTTP/1. */
		HTTP1,

		/** Bytes on a connection for HTTP/2. */
		HTTP2,

		/** A gRPC call. A connection can have many. */
		CALL,

		/** Another request over HTTP/2, which needs TLS. A connection can have many. */
		REQUEST;

		boolean hasStreams() {
			return this == CALL || this == REQUEST;
		}

	}

	/** How a client of HTTP/2 avoids reading. */
	enum Stall {

		/** The flow-control window of each stream is 0. */
		NO_WINDOW,

		/** The first flow-control window of each stream is not renewed. */
		FIRST_WINDOW,

		/** The windows are large, but the socket is not read. */
		SOCKET

	}

	/**
	 * The choices that a state leaves open.
	 *
	 * @param connections the number of connections
	 * @param streams the number of streams of each connection, if the layer has streams
	 * @param bytes the size of what is large in the state, before compression
	 * @param tls whether TLS is used, if the layer allows a choice
	 * @param gzip whether gRPC messages are compressed
	 * @param stall how a client that does not read behaves
	 * @param token the token of a user, empty for none
	 */
	record Variant(int connections, int streams, int bytes, boolean tls, boolean gzip, Stall stall, String token) {
	}

	/** What a client sends for a state. */
	static final class Script {

		private final IntFunction<byte[]> head;

		private final byte[] body;

		private final boolean ends;

		/** The bytes of a connection without streams. */
		Script(byte[] bytes) {
			this((stream) -> new byte[0], bytes, false);
		}

		/**
		 * The request of each stream.
		 * @param head creates the header block from the id of the stream
		 * @param body the data
		 * @param ends whether the client half-closes the stream after the data
		 */
		Script(IntFunction<byte[]> head, byte[] body, boolean ends) {
			this.head = head;
			this.body = body;
			this.ends = ends;
		}

		byte[] head(int stream) {
			return this.head.apply(stream);
		}

		int length() {
			return this.body.length;
		}

		/** A part of the body. It is shorter than the maximum at the end. */
		byte[] part(int from, int maxBytes) {
			return Arrays.copyOfRange(this.body, from, Math.min(this.body.length, from + maxBytes));
		}

		boolean ends() {
			return this.ends;
		}

	}

}
