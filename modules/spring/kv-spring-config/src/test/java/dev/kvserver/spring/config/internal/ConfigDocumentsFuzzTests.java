package dev.kvserver.spring.config.internal;

import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.spring.config.KvConfigProperties.Format;
import dev.kvserver.testing.DecoderFuzzing;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Documents with configuration. Each value is read in all formats. */
class ConfigDocumentsFuzzTests extends DecoderFuzzing {

	private final ConfigDocuments documents = new ConfigDocuments();

	@Override
	protected List<ByteString> samples() {
		return List.of(text("""
				a: &x {b: [1, 'c'], d: !!str e}
				f:
				  <<: *x
				  g: |
				    h
				---
				spring.config.activate.on-profile: '!(a & b)'
				"""), text("a.b=c\\\n  d\nlist[]=1,2,3\n#---\ne:\\u00e4\n"),
				text("<!DOCTYPE properties SYSTEM \"http://java.sun.com/dtd/properties.dtd\">"
						+ "<properties><entry key=\"a\">b&amp;</entry></properties>"));
	}

	@Override
	protected Stream<ByteString> attacks() {
		return Stream.of(text("a: [" + "b,".repeat(MAX_VALUE_BYTES / 2) + "]"),
				text("a[]=" + "b, ".repeat(MAX_VALUE_BYTES / 3)),
				text("? " + "a".repeat(100_000) + "\n: [" + "b,".repeat(10_000) + "]"),
				text("a".repeat(100_000) + "[]=" + "b,".repeat(10_000)),
				text("a: &x " + "b".repeat(100_000) + "\n? [" + "*x,".repeat(10_000) + "]\n: c"),
				text(lines(250_000, "\n")));
	}

	/** SnakeYAML takes seconds for a single word of a megabyte. */
	@Override
	protected int largeBytes() {
		return 100_000;
	}

	@Override
	protected void decode(ByteString value) {
		for (String extension : List.of("yaml", "properties", "xml")) {
			try {
				read(extension, value);
			}
			catch (KvConfigException ex) {
				assertThat(ex).hasMessageContaining("app." + extension);
			}
		}
	}

	private static String lines(int count, String end) {
		StringBuilder lines = new StringBuilder();
		for (int i = 0; i < count; i++) {
			lines.append(Integer.toHexString(i)).append(end);
		}
		return lines.toString();
	}

	private List<ImportedProperty> read(String extension, ByteString value) {
		KvEntry entry = KvEntry.of(text("app." + extension), value, 1, 1, 1, 0);
		return this.documents.read(new ConfigSource("app", null, Format.FILES), List.of(entry),
				new DocumentActivation(List.of(), null));
	}

	@Test
	void namesAndListsCountAsOftenAsTheyAreRepeated() {
		String name = "a".repeat(1_000);
		assertThat(read("yaml", text(name + ": [" + "b,".repeat(100) + "]"))).hasSize(100);
		assertThat(read("properties", text(name + "[]=" + "b,".repeat(99) + "b"))).hasSize(100);
		assertThatExceptionOfType(KvConfigException.class)
			.isThrownBy(() -> read("yaml", text(name + ": [" + "b,".repeat(9_000) + "]")));
		assertThatExceptionOfType(KvConfigException.class)
			.isThrownBy(() -> read("properties", text(name + "[]=" + "b,".repeat(9_000))));
	}

}
