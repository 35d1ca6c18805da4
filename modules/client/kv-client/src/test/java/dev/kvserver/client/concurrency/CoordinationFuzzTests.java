package dev.kvserver.client.concurrency;

import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.testing.DecoderFuzzing;

import static org.assertj.core.api.Assertions.assertThat;

/** The values of counters and semaphores, and the keys of a counter's cells. */
class CoordinationFuzzTests extends DecoderFuzzing {

	@Override
	protected List<ByteString> samples() {
		return List.of(text("-9223372036854775808"), text("3 holder=one"), text("visits/cell-07"));
	}

	@Override
	protected void decode(ByteString value) {
		assertThat(LockSpec.permitsOf(value).length()).isLessThan(100);
		if (Cells.collidesWithCells(value.toStringUtf8())) {
			assertThat(value.toStringUtf8()).contains("/cell-");
		}
		try {
			Cells.parse(KvEntry.of(text("key"), value, 1, 1, 1, 0));
		}
		catch (KvDecodeException ex) {
			assertThat(ex.getMessage()).contains("'key'").hasSizeLessThan(200);
		}
	}

}
