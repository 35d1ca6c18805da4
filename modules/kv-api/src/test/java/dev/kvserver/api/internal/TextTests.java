package dev.kvserver.api.internal;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class TextTests {

	@Test
	void ordinaryTextStaysReadable() {
		assertThat(Text.quote("café/東京 \"😀\"")).isEqualTo("'café/東京 \"😀\"'");
	}

	@Test
	void textCanNeitherEndItsLineNorItsQuotation() {
		String invisible = Character.toString(0x2028) + Character.toString(0x202e);
		assertThat(Text.quote("a\r\n'\\" + invisible))
			.isEqualTo("'a\\x0d\\x0a\\x27\\x5c\\xe2\\x80\\xa8\\xe2\\x80\\xae'");
	}

	@Test
	void bytesThatAreNotUtf8AreEscaped() {
		assertThat(Text.quote(ByteString.fromHex("ffe26180c3"))).isEqualTo("'\\xff\\xe2a\\x80\\xc3'");
	}

	@Test
	void longTextIsShortened() {
		assertThat(Text.quote("a".repeat(300))).matches("'a{256}'\\(bytes=300,sha256=[0-9a-f]{16}\\)");
	}

	@Test
	void keyWithHalfOfASurrogatePairIsRefused() {
		assertThat(Keys.of("bob😀").toStringUtf8()).isEqualTo("bob😀");
		assertThatIllegalArgumentException().isThrownBy(() -> Keys.of("bob😀".substring(0, 4)))
			.withMessageContaining("half of a surrogate pair");
		assertThatIllegalArgumentException().isThrownBy(() -> Keys.of("😀bob".substring(1)));
	}

	@Test
	void halfOfASurrogatePairIsFoundBesideWholePairs() {
		String high = "😀".substring(0, 1);
		String low = "😀".substring(1);
		assertThat(Keys.of("😀😀").toStringUtf8()).isEqualTo("😀😀");
		assertThatIllegalArgumentException().isThrownBy(() -> Keys.of(high + "😀")).withMessageContaining("index 0");
		assertThatIllegalArgumentException().isThrownBy(() -> Keys.of("😀" + low)).withMessageContaining("index 2");
		assertThatIllegalArgumentException().isThrownBy(() -> Keys.of(low + high)).withMessageContaining("index 0");
	}

}
