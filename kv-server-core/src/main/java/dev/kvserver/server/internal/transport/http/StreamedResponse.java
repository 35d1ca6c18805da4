package dev.kvserver.server.internal.transport.http;

import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.server.extension.HttpSink;
import dev.kvserver.server.extension.HttpStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;

/** Sends a response in parts over an HTTP/1 connection. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class StreamedResponse implements HttpSink {

	private final ChannelHandlerContext context;

	private final HttpStream stream;

	private final Consumer<Boolean> onEnd;

	StreamedResponse(ChannelHandlerContext context, HttpStream stream, Consumer<Boolean> onEnd) {
		this.context = context;
		this.stream = stream;
		this.onEnd = onEnd;
	}

	@Override
	public boolean isWritable() {
		return this.context.channel().isWritable();
	}

	/** Ignores an empty part, which would end a chunked body. */
	@Override
	public void write(ByteString piece) {
		if (!piece.isEmpty()) {
			this.context.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(piece.asReadOnlyByteBuffer())));
		}
	}

	@Override
	public void end() {
		this.context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
			.addListener((written) -> this.onEnd.accept(written.isSuccess()));
	}

	void ready() {
		this.stream.ready();
	}

	void abandon() {
		this.stream.abandon();
	}

}
