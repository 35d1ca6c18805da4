package dev.kvserver.spring.boot.internal.codec;

import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonKey;
import com.fasterxml.jackson.annotation.JsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

import dev.kvserver.client.value.KvCodec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Keys of maps whose problems the declared types of a class do not show. */
class MapKeyCheckTests {

	private static final Map<Sku, Integer> COUNTS = Map.of(new Sku("a"), 1);

	private static final JsonMapper PLAIN = new JsonMapper();

	@ParameterizedTest
	@MethodSource
	void keyThatWouldComeBackAsAnotherIsRefused(Object value) {
		assertThat(copy(PLAIN, value, Sku.class)).isNotEqualTo(value);
		assertThatIllegalArgumentException().isThrownBy(() -> copy(PLAIN, value))
			.withMessageContainingAll(Sku.class.getName(), "@JsonKey");
	}

	static List<Object> keyThatWouldComeBackAsAnotherIsRefused() {
		return List.of(new Wrapped(COUNTS), new Custom(COUNTS), new Untyped(COUNTS),
				new Untyped(Map.entry(new Sku("a"), 1)), new Untyped(Map.of(new Nested(new Sku("a")), 1)));
	}

	@Test
	void keysWithATextOfTheirOwnAreStored() {
		Mended value = new Mended(Map.of(new Named("a"), Map.of(new UUID(1, 2), Map.of(Thread.State.NEW, 1))));
		assertThat(copy(PLAIN, value)).isEqualTo(value);
	}

	@Test
	void deserializerOfAModuleOrOfAPropertyIsTrusted() {
		JsonMapper parsing = JsonMapper.builder()
			.addModule(new SimpleModule().addKeyDeserializer(Sku.class, new SkuParser()))
			.build();
		assertThat(copy(parsing, new Wrapped(COUNTS))).isEqualTo(new Wrapped(COUNTS));
		assertThat(copy(PLAIN, new Parsed(COUNTS))).isEqualTo(new Parsed(COUNTS));
	}

	@ParameterizedTest
	@ValueSource(strings = { "und", "de", "de-CH", "de-CH-1996", "zh-Hant-TW", "sr-Latn", "de-DE-u-co-phonebk",
			"zh-Hant-TW-u-nu-hanidec", "ja-JP-u-ca-japanese-x-lvariant-JP" })
	void localeComesBackAsTheSameKey(String tag) {
		Titles titles = new Titles(Map.of(Locale.forLanguageTag(tag), "a"));
		assertThat(copy(PLAIN, titles)).isEqualTo(titles);
	}

	@Test
	void applicationCanReadLocalesInItsOwnWay() {
		KeyDeserializer german = new KeyDeserializer() {
			@Override
			public Object deserializeKey(String text, DeserializationContext context) {
				return Locale.GERMAN;
			}
		};
		JsonMapper mapper = JsonMapper.builder()
			.addModule(new SimpleModule().addKeyDeserializer(Locale.class, german))
			.build();
		assertThat(copy(mapper, new Titles(Map.of(Locale.GERMANY, "a"))))
			.isEqualTo(new Titles(Map.of(Locale.GERMAN, "a")));
	}

	@Test
	void whatTheParserWouldRejectIsRefused() {
		for (Object content : List.of(Map.of("a\ud83d", 1), Map.of("a".repeat(50_001), 1), BigInteger.TEN.pow(1_000))) {
			assertThatIllegalArgumentException().isThrownBy(() -> copy(PLAIN, new Untyped(content)))
				.withMessageContaining("could not be read back");
		}
		Untyped largest = new Untyped(Map.of("a".repeat(50_000), BigInteger.TEN.pow(999)));
		assertThat(copy(PLAIN, largest)).isEqualTo(largest);
	}

	@SuppressWarnings("unchecked") // the codec is that of the value
	private static Object copy(JsonMapper mapper, Object value, Class<?>... unchecked) {
		KvCodec<Object> codec = (KvCodec<Object>) JsonCodec.codecs(() -> mapper, List.of(unchecked))
			.apply(value.getClass());
		return codec.decode(codec.encode(value));
	}

	record Sku(String text) {
		@Override
		public String toString() {
			return "#" + this.text;
		}
	}

	record Titles(Map<Locale, String> texts) {
	}

	record Named(@JsonKey String text) {
	}

	record Nested(@JsonKey Sku sku) {
	}

	record Wrapped(@JsonValue Map<Sku, Integer> counts) {
		@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
		static Wrapped of(Map<Sku, Integer> counts) {
			return new Wrapped(counts);
		}
	}

	record Custom(@JsonSerialize(using = Delegating.class) Map<Sku, Integer> counts) {
	}

	record Mended(@JsonSerialize(using = Delegating.class) Map<Named, Map<UUID, Map<Thread.State, Integer>>> counts) {
	}

	record Untyped(Object content) {
	}

	record Parsed(@JsonDeserialize(keyUsing = SkuParser.class) Map<Sku, Integer> counts) {
	}

	static class Delegating extends ValueSerializer<Object> {

		@Override
		public void serialize(Object value, JsonGenerator generator, SerializationContext context) {
			generator.writePOJO(value);
		}

	}

	static class SkuParser extends KeyDeserializer {

		@Override
		public Object deserializeKey(String text, DeserializationContext context) {
			return new Sku(text.substring(1));
		}

	}

}
