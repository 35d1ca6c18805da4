package dev.kvserver.server.internal.transport.gateway;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class JsonSplitterTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			{}|{}
			{}{"a":1}\t{"a":[2]} |{};{"a":1};{"a":[2]}
			{"a":"}\\\\"{"}{}|{"a":"}\\\\"{"};{}
			{"a":"\\\\\\\\"}{}|{"a":"\\\\\\\\"};{}
			{"a":[{"b":{}}]}x{}|{"a":[{"b":{}}]}
			{}7{}|{}
			{}"a"{}|{}
			{}]{}|{}
			``|
			` `|
			""")
	void objectsAreSplitIndependentOfTheParts(String text, String values) {
		String unescaped = text.replace("\\\\", "\\");
		List<String> expected = (values == null) ? List.of() : List.of(values.replace("\\\\", "\\").split(";"));
		assertThat(split(unescaped, List.of(unescaped.length()))).isEqualTo(expected);
		SplittableRandom random = new SplittableRandom(unescaped.hashCode());
		for (int i = 0; i < 50; i++) {
			assertThat(split(unescaped, parts(unescaped.length(), random))).isEqualTo(expected);
		}
	}

	@Test
	void anObjectIsCompleteWithItsLastByte() {
		JsonSplitter splitter = new JsonSplitter(100);
		splitter.add(ByteString.copyFromUtf8("{\"a\":1"), false);
		assertThat(splitter.hasObject()).isFalse();
		splitter.add(ByteString.copyFromUtf8("}"), false);
		assertThat(splitter.hasObject()).isTrue();
		assertThat(splitter.poll()).isEqualTo(ByteString.copyFromUtf8("{\"a\":1}"));
		assertThat(splitter.poll()).isNull();
	}

	@Test
	void theSizeOfAnIncompleteObjectIsLimited() {
		JsonSplitter splitter = new JsonSplitter(10);
		splitter.add(ByteString.copyFromUtf8("{1,2,3,4,5"), false);
		assertThat(splitter.isTooLarge()).isFalse();
		splitter.add(ByteString.copyFromUtf8(","), false);
		assertThat(splitter.isTooLarge()).isTrue();
	}

	/** A parsed request takes much more memory than its text. */
	@Test
	void theNumberOfValuesIsLimited() {
		JsonSplitter splitter = new JsonSplitter(1_000_000);
		splitter.add(ByteString.copyFromUtf8("{\"a\":[0" + ",0".repeat(99_000) + "]}"), false);
		assertThat(splitter.poll()).isNotNull();
		splitter.add(ByteString.copyFromUtf8("{\"a\":[0" + ",0".repeat(100_000) + "]}"), false);
		assertThat(splitter.isTooLarge()).isTrue();
		assertThat(splitter.poll()).isNull();
	}

	@ParameterizedTest
	@ValueSource(strings = { "nonsense", "{", "{\"a", "{\"a\":[}", "}", "[]", "7", "\"a\"", "null", "é" })
	void everythingAfterAnInvalidObjectIsIgnored(String text) {
		JsonSplitter splitter = new JsonSplitter(100);
		assertThat(splitter.hasFailed()).isFalse();
		splitter.add(ByteString.copyFromUtf8(text), true);
		assertThat(splitter.hasFailed()).isTrue();
		splitter.add(ByteString.copyFromUtf8("{}"), true);
		assertThat(splitter.isTooLarge()).isFalse();
		assertThat(splitter.poll()).isNull();
	}

	private static List<Integer> parts(int length, SplittableRandom random) {
		List<Integer> parts = new ArrayList<>();
		for (int left = length; left > 0;) {
			int part = 1 + random.nextInt(left);
			parts.add(part);
			left -= part;
		}
		return parts;
	}

	private static List<String> split(String text, List<Integer> parts) {
		JsonSplitter splitter = new JsonSplitter(1000);
		List<String> values = new ArrayList<>();
		int at = 0;
		for (int part : parts) {
			splitter.add(ByteString.copyFromUtf8(text.substring(at, at + part)), false);
			at += part;
			collect(splitter, values);
		}
		splitter.add(ByteString.EMPTY, true);
		collect(splitter, values);
		return values;
	}

	private static void collect(JsonSplitter splitter, List<String> values) {
		for (ByteString value = splitter.poll(); value != null; value = splitter.poll()) {
			values.add(value.toStringUtf8().strip());
		}
	}

}
