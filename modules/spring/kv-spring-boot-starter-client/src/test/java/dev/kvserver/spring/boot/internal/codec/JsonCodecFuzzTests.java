package dev.kvserver.spring.boot.internal.codec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.testing.DecoderFuzzing;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** Values as JSON, with the types whose parsers can take long. */
class JsonCodecFuzzTests extends DecoderFuzzing {

	private final KvCodec<?> codec = JsonCodec.codecs(JsonMapper::new, List.of()).apply(Order.class);

	@Override
	protected List<ByteString> samples() {
		return List.of(text("{\"count\":12e3,\"price\":1.5e2,\"at\":1.9e9,\"parts\":[{\"parts\":[]}],"
				+ "\"more\":{\"a\":[[1],\"b\"]}}"));
	}

	@Override
	protected void decode(ByteString value) {
		try {
			this.codec.decodeValueOf(KvEntry.of(text("key"), value, 1, 1, 1, 0));
		}
		catch (KvDecodeException ex) {
			assertThat(ex).hasMessageContaining("key");
		}
	}

	record Order(BigInteger count, BigDecimal price, Instant at, List<Order> parts, Map<String, Object> more) {
	}

}
