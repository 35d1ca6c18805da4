package dev.kvserver.client.queue;

import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.testing.DecoderFuzzing;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The keys of items and of claims, the reasons of failures, and the mark of the layout.
 */
class QueueFuzzTests extends DecoderFuzzing {

	@Override
	protected List<ByteString> samples() {
		return List.of(text("01b8dac5b400/3/0000000000000007-01b8dac5b400-00000000000000ff"), text("format-level=1"),
				text("time=1893456000000\ninstance=one\n\njava.io.IOException"));
	}

	@Override
	protected Stream<ByteString> attacks() {
		return Stream.of(text("/".repeat(VALUE_BYTES_MAX)));
	}

	@Override
	protected void decode(ByteString value) {
		KeyValue stored = KeyValue.newBuilder().setKey(value).setValue(value).build();
		assertThat(ItemKey.delayed(ByteString.EMPTY, stored).age(0)).isNotNegative();
		assertThat(ItemKey.queued(ByteString.EMPTY, stored).age(0)).isNotNegative();
		FailureReason.decode(value);
		RangeResponse read = RangeResponse.newBuilder().addKvs(stored).build();
		assertThat(QueueItems.claimedIds(ByteString.EMPTY, read).test(ByteString.EMPTY))
			.isEqualTo(value.startsWith(text("/")));
		try {
			new QueueFormat(ByteString.copyFromUtf8("queue/")).check(read);
		}
		catch (UnsupportedFormatException ex) {
			// Another release may have written it.
		}
	}

}
