package dev.kvserver.server.internal.transport.port;

import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.server.tls.CapturedLog;
import dev.kvserver.server.tls.ServerTls;
import dev.kvserver.testing.Certificates;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TlsCloseTests {

	@Test
	@SuppressWarnings("FutureReturnValueIgnored") // the state of the channel is checked
	void clientThatDoesNotReadIsDisconnectedWithoutAWarning() {
		EmbeddedChannel channel = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
			@Override
			public void write(ChannelHandlerContext context, Object message, ChannelPromise never) {
				ReferenceCountUtil.release(message);
			}
		});
		channel.freezeTime();
		try (PortTls tls = new PortTls(ServerTls.options(new Certificates()).build(), TimeUnit.HOURS.toNanos(1),
				PortRole.CLIENTS); CapturedLog log = CapturedLog.of(SslHandler.class)) {
			tls.addAfter(channel.pipeline().firstContext(), TlsContext.Protocols.GRPC, (context, session, http2) -> {
			});
			// The method of the channel would cancel all timeouts.
			channel.pipeline().close();
			assertThat(channel.isOpen()).isTrue();

			channel.advanceTimeBy(TlsClose.TIMEOUT_SECONDS, TimeUnit.SECONDS);
			channel.runPendingTasks();

			assertThat(channel.isOpen()).isFalse();
			assertThat(log.messages()).noneMatch((message) -> message.contains("timed out"));
		}
	}

}
