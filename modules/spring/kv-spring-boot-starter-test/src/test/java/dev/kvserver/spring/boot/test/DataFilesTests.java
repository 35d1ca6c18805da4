package dev.kvserver.spring.boot.test;

import java.nio.charset.Charset;
import java.util.Map;

import dev.kvserver.testing.SavedFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ByteArrayResource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class DataFilesTests {

	private static Map<String, String> read(String text, String encoding) {
		return DataFiles.read(new ByteArrayResource(text.getBytes(Charset.forName(encoding)), "cities.json"));
	}

	@Test
	void entriesDoNotDependOnLineEndsMarkOrSpacing() {
		String template = "{\n_\"city\"_:_\"K\u00f6ln\",_\n_\"zip\":_[_1,\n2]\n}".replace('_', SavedFiles.SPACING);
		for (String text : SavedFiles.variants(template)) {
			assertThat(read(text, "UTF-8")).as(text).isEqualTo(Map.of("city", "K\u00f6ln", "zip", "[1,2]"));
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "\"a\": [1,2,]}", "\u201ca\u201d: \u201cb\u201d}", "'a': 1}", "\"a\": b}", "\"a\": 1} {}",
			"\"a\": NaN}" })
	void invalidJsonIsRefusedWithItsPlace(String secondLine) {
		assertThatIllegalArgumentException().isThrownBy(() -> read("{\n" + secondLine, "UTF-8"))
			.withMessageContainingAll("cities.json", "at line 2 column", "straight double quotes");
	}

	@ParameterizedTest
	@ValueSource(strings = { "ISO-8859-1", "UTF-16LE" })
	void otherEncodingIsNamedWithTheFile(String encoding) {
		assertThatIllegalArgumentException().isThrownBy(() -> read("{\"city\": \"K\u00f6ln\"}", encoding))
			.withMessageContainingAll("cities.json", "is not UTF-8");
	}

}
