package dev.kvserver.server.internal.transport.port;

import java.util.HexFormat;

import javax.net.ssl.SSLEngine;

import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.tls.TlsContext;
import dev.kvserver.server.tls.ServerTls;
import dev.kvserver.server.tls.TlsProvider;
import dev.kvserver.testing.Certificates;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.OpenSsl;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

class CountedSslHandlerTests {

	@ParameterizedTest
	@EnumSource
	void incompleteRecordDoesNotKeepTheBufferOfALaterRead(TlsProvider provider) {
		assumeThat(provider == TlsProvider.JDK || OpenSsl.isAvailable()).isTrue();
		EmbeddedChannel channel = new EmbeddedChannel();
		ClientMemoryLimiter.Loop loop = new ClientMemoryLimiter(1 << 20, 0, () -> false).newLoop(Runnable::run,
				() -> true);
		MemoryAccount account = requireNonNull(loop.connect("client", () -> {
		}));
		SSLEngine engine = TlsContext.open(ServerTls.options(new Certificates()).provider(provider).build())
			.netty(TlsContext.Protocols.GRPC)
			.newEngine(channel.alloc());
		channel.pipeline().addLast(new CountedSslHandler(engine, Runnable::run, account));
		try {
			// The header of a handshake record of 4 KB.
			channel.writeInbound(Unpooled.buffer().writeBytes(HexFormat.of().parseHex("1603031000")));
			ByteBuf read = Unpooled.buffer(64 << 10).writeByte(1);

			channel.writeInbound(read);

			assertThat(read.refCnt()).isZero();
		}
		finally {
			channel.finishAndReleaseAll();
			account.close();
		}
	}

}
