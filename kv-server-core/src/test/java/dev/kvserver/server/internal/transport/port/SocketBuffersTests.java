package dev.kvserver.server.internal.transport.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** What waits for the socket must take about as much heap as is counted for it. */
class SocketBuffersTests {

	@Test
	void smallRecordDoesNotKeepItsLargeBuffer() {
		EmbeddedChannel channel = new EmbeddedChannel();
		SocketBuffers.addTo(channel);
		ByteBuf record = Unpooled.buffer(16 << 10).writeLong(42);

		channel.writeOutbound(record);

		ByteBufHolder waiting = channel.readOutbound();
		assertThat(record.refCnt()).isZero();
		assertThat(waiting.content().capacity()).isEqualTo(Long.BYTES);
		assertThat(waiting.content().readLong()).isEqualTo(42);
		waiting.release();
		assertThat(channel.finishAndReleaseAll()).isFalse();
	}

}
