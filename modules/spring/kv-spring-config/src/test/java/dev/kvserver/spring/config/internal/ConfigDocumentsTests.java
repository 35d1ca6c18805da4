package dev.kvserver.spring.config.internal;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.spring.config.KvConfigProperties.Format;
import dev.kvserver.testing.SavedFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.ConfigTreePropertySource.Option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Values and documents that were put from files, or by {@code echo}. */
class ConfigDocumentsTests {

	private static final Map<String, String> CITY = Map.of("city", "K\u00f6ln", "shop.size", "5");

	private final ConfigDocuments documents = new ConfigDocuments();

	private Map<String, String> read(Format format, String name, String text, Charset encoding) {
		ConfigSource source = new ConfigSource("app", null, format);
		KvEntry entry = KvEntry.of(ByteString.copyFromUtf8(source.prefix() + name), ByteString.copyFrom(text, encoding),
				1, 1, 1, 0);
		return this.documents.read(source, List.of(entry), new DocumentActivation(List.of(), null))
			.stream()
			.collect(Collectors.toMap(ImportedProperty::name, ImportedProperty::text));
	}

	@Test
	void valueIsThatOfAConfigTreeWithoutTheMark(@TempDir Path tree) throws IOException {
		for (String template : List.of("", "5s", "K\u00f6ln" + SavedFiles.SPACING, "two\nlines")) {
			for (String text : SavedFiles.variants(template)) {
				Files.writeString(tree.resolve("name"), text.replace(SavedFiles.MARK, ""));
				Object expected = new ConfigTreePropertySource("tree", tree, Option.AUTO_TRIM_TRAILING_NEW_LINE)
					.getProperty("name");
				assertThat(read(Format.KEY_VALUE, "name", text, StandardCharsets.UTF_8)).as(text)
					.isEqualTo(Map.of("name", String.valueOf(expected)));
			}
		}
	}

	@Test
	void documentDoesNotDependOnLineEndsMarkOrSpacing() {
		for (String text : SavedFiles.variants("city_=_K\u00f6ln\n_shop.size:_5".replace('_', SavedFiles.SPACING))) {
			assertThat(read(Format.PROPERTIES, "data", text, StandardCharsets.UTF_8)).as(text).isEqualTo(CITY);
			assertThat(read(Format.PROPERTIES, "data", text, StandardCharsets.UTF_16)).as(text).isEqualTo(CITY);
		}
		for (String text : SavedFiles.variants("city: K\u00f6ln\nshop:\n  size: 5")) {
			assertThat(read(Format.YAML, "data", text, StandardCharsets.UTF_8)).as(text).isEqualTo(CITY);
			if (text.startsWith(SavedFiles.MARK)) {
				assertThat(read(Format.YAML, "data", text, StandardCharsets.UTF_16LE)).as(text).isEqualTo(CITY);
			}
		}
	}

	@ParameterizedTest
	@CsvSource({ "YAML, ISO-8859-1", "PROPERTIES, UTF-16LE", "PROPERTIES, ISO-8859-1", "PROPERTIES, GBK" })
	void otherEncodingIsNamedWithTheKey(Format format, String encoding) {
		assertThatExceptionOfType(KvConfigException.class)
			.isThrownBy(() -> read(format, "data", "\u00fc: \u5317\u4eac", Charset.forName(encoding)))
			.withMessageEndingWith("data' cannot be read: it is not UTF-8 in line 1; save it as UTF-8");
	}

}
