package dev.kvserver.server.internal.transport.http2;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class Http2HeadTests {

	@ParameterizedTest
	@ValueSource(strings = { ":method=GET :scheme=http :path=/", ":path=/ :authority=a :scheme=http :method=GET x=y",
			":method=CONNECT :authority=a" })
	void pseudoHeaderFieldsMayHaveAnyOrder(String fields) {
		assertThat(head(fields)).isNotNull();
	}

	@ParameterizedTest
	@ValueSource(strings = { ":method=GET :scheme=http", ":method=GET :scheme=http x=y :path=/",
			":method=GET :scheme=http :path=/ :path=/", ":status=200 :method=GET :scheme=http :path=/",
			":authority= :method=GET :scheme=http :path=/", ":method=GET :scheme=http :path=/ :authority= :authority=a",
			":method=GET :method=GET :scheme=http x=y :path=/" })
	void missingMisplacedRepeatedUnknownAndEmptyPseudoHeaderFieldsAreMalformed(String fields) {
		assertThat(head(fields)).isNull();
	}

	private static @Nullable Http2Head head(String fields) {
		HeaderList list = new HeaderList();
		list.begin(1 << 10);
		for (String field : fields.split(" ", -1)) {
			int equals = field.indexOf('=');
			list.add(new HeaderField(field.substring(0, equals), field.substring(equals + 1)));
		}
		return Http2Head.of(list);
	}

}
