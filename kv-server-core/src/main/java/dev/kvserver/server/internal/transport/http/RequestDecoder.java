package dev.kvserver.server.internal.transport.http;

import java.util.List;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;

/**
 * Netty's decoder in its strictest configuration: a request that two parsers read
 * differently can be smuggled past a proxy. A message that cannot be decoded has a failed
 * {@link io.netty.handler.codec.DecoderResult}; nothing after it is decoded.
 */
final class RequestDecoder extends HttpRequestDecoder {

	private static final int MAX_LINE_BYTES = 8 * 1024;

	/** Limits the header count: a 3-byte header takes about 100 bytes of heap. */
	private static final int MAX_HEADERS = 500;

	private static final int HEADER_BYTES = 128;

	/** The number of fields in the headers or trailers that are being decoded. */
	private int headers;

	private int headBytes;

	/** The size of the largest head so far, since Netty's line buffer never shrinks. */
	private int largestHeadBytes;

	RequestDecoder(int maxHeadBytes) {
		super(new HttpDecoderConfig().setMaxInitialLineLength(MAX_LINE_BYTES)
			.setMaxHeaderSize(maxHeadBytes)
			.setAllowDuplicateContentLengths(false)
			.setStrictLineParsing(true));
	}

	@Override
	protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
		int before = in.readableBytes();
		super.decode(context, in, out);
		if (out.isEmpty() || out.get(0) instanceof HttpMessage) {
			this.headBytes += before - in.readableBytes();
			this.largestHeadBytes = Math.max(this.largestHeadBytes, this.headBytes);
		}
		if (!out.isEmpty()) {
			this.headers = 0;
			this.headBytes = 0;
		}
	}

	@Override
	protected AsciiString splitHeaderName(byte[] line, int start, int length) {
		if (++this.headers > MAX_HEADERS) {
			throw new TooLongHttpHeaderException("More than " + MAX_HEADERS + " headers");
		}
		return super.splitHeaderName(line, start, length);
	}

	/** The memory of the input that has arrived but is not fully decoded yet. */
	int heapBytes() {
		return internalBuffer().capacity() + this.largestHeadBytes + this.headBytes + HEADER_BYTES * this.headers;
	}

	/**
	 * Rejects the request, whereas Netty would ignore {@code Content-Length} and
	 * continue.
	 */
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
