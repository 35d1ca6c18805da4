package dev.kvserver.server.internal.transport.http;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;

/**
 * Netty's decoder in its strictest configuration: a request that two parsers read
 * differently can be smuggled past a proxy. A message that cannot be decoded has a failed
 * {@link io.netty.handler.codec.DecoderResult}; nothing after it is decoded.
 */
final class RequestDecoder extends HttpRequestDecoder {

	private static final int MAX_LINE_BYTES = 8 * 1024;

	RequestDecoder(int maxHeadBytes) {
		super(new HttpDecoderConfig().setMaxInitialLineLength(MAX_LINE_BYTES)
			.setMaxHeaderSize(maxHeadBytes)
			.setAllowDuplicateContentLengths(false)
			.setStrictLineParsing(true));
	}

	/** Netty would ignore the length and continue. */
	@Override
	protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
		throw new IllegalArgumentException("Both Content-Length and Transfer-Encoding: chunked");
	}

	@Override
	protected HttpMessage createInvalidMessage() {
		return new NotHttp();
	}

	/** Input that does not start with the first line of an HTTP/1 request. */
	static final class NotHttp extends DefaultFullHttpRequest {

		NotHttp() {
			super(HttpVersion.HTTP_1_0, HttpMethod.GET, "*", Unpooled.EMPTY_BUFFER);
		}

	}

}
