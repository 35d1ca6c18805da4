package dev.kvserver.client.naming;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.testing.DecoderFuzzing;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** The values of the instances of services. */
class InstanceJsonFuzzTests extends DecoderFuzzing {

	@Override
	protected List<ByteString> samples() {
		return List.of(InstanceJson.write(KvServiceInstance.of("[::1]:80").withMetadata(Map.of("zone", "a"))),
				withMetadata("{\"a\":[{},[1.5e3,null,true],{\"b\":\"\\u00e4\"}]}"));
	}

	@Override
	protected Stream<ByteString> attacks() {
		return Stream.of(withMetadata("[" + "{},".repeat(MAX_VALUE_BYTES / 3) + "0]"),
				withMetadata("{\"a\":" + "[".repeat(100_000) + "]".repeat(100_000) + "}"));
	}

	@Override
	protected void decode(ByteString value) {
		KvServiceInstance instance = InstanceJson.read("id", value);
		if (instance != null) {
			assertThat(instance.host() + instance.port()).isNotEmpty();
		}
	}

	private static ByteString withMetadata(String json) {
		return text("{\"Addr\":\"host:80\",\"Metadata\":" + json + "}");
	}

	@Test
	void instanceThatWouldNotBeReadIsNotWritten() {
		Map<String, String> metadata = new HashMap<>();
		for (int i = 0; i < 5_000; i++) {
			metadata.put("name" + i, "");
		}
		KvServiceInstance large = KvServiceInstance.of("host:80").withMetadata(metadata);
		assertThatIllegalArgumentException().isThrownBy(() -> InstanceJson.write(large));
		metadata.keySet().removeIf((name) -> name.endsWith("00"));
		KvServiceInstance smaller = large.withMetadata(metadata);
		assertThat(InstanceJson.read("host:80", InstanceJson.write(smaller))).isEqualTo(smaller);
	}

}
