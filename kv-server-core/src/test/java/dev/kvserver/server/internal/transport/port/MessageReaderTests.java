package dev.kvserver.server.internal.transport.port;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class MessageReaderTests {

	/** Go's client sends each renewal of a lease in its own frame. */
	@Test
	void backlogOfSmallMessagesIsRarelyCopied() {
		MessageReader reader = new MessageReader(false, 1 << 20);
		int copies = 0;
		int capacity = 0;
		for (int i = 0; i < 20_000; i++) {
			byte[] frame = RawHttp2.delimited(new byte[] { (byte) i });
			reader.add(frame, 0, frame.length);
			int kept = reader.keep();
			copies += (kept != capacity) ? 1 : 0;
			capacity = kept;
		}

		assertThat(copies).isLessThan(100);
		for (int i = 0; i < 20_000; i++) {
			assertThat(reader.next()).isNull();
			assertThat(reader.message()[reader.start()]).isEqualTo((byte) i);
		}
		assertThat(reader.hasNext()).isFalse();
	}

}
