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

/** The keys of maps, which JSON stores as text. */
class MapKeyTests {

	private static final Map<Sku, Integer> COUNTS = Map.of(new Sku("a"), 1);

	private static final JsonMapper PLAIN = new JsonMapper();

	@Test
	void declaredKeyThatWouldComeBackAsAnotherIsRefused() {
		assertThat(copy(PLAIN, new Declared(COUNTS), Sku.class)).isNotEqualTo(new Declared(COUNTS));
		assertThatIllegalArgumentException().isThrownBy(() -> copy(PLAIN, new Declared(COUNTS)))
			.withMessageContainingAll(Sku.class.getName(), "@JsonKey");
	}

	@ParameterizedTest
	@MethodSource
	void undeclaredKeyIsRefused(Object value) {
		assertThatIllegalArgumentException().isThrownBy(() -> copy(PLAIN, value)).withMessageContaining("@JsonKey");
	}

	static List<Object> undeclaredKeyIsRefused() {
		return List.of(new Wrapped(COUNTS), new Custom(COUNTS), new Untyped(COUNTS));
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
		assertThat(copy(parsing, new Declared(COUNTS))).isEqualTo(new Declared(COUNTS));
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
		assertThat(copy(mapper, new Titles(Map.of(Locale.GERMANY, "a")), Locale.class))
			.isEqualTo(new Titles(Map.of(Locale.GERMAN, "a")));
	}

	@Test
	void valueAtTheLimitsOfTheParserIsStored() {
		Untyped largest = new Untyped(Map.of("a".repeat(50_000), BigInteger.TEN.pow(999)));
		assertThat(copy(PLAIN, largest)).isEqualTo(largest);
	}

	private static Object copy(JsonMapper mapper, Object value, Class<?>... unchecked) {
		KvCodec<Object> codec = codec(mapper, value, unchecked);
		return codec.decode(codec.encode(value));
	}

	@SuppressWarnings("unchecked") // the codec is that of the value
	private static KvCodec<Object> codec(JsonMapper mapper, Object value, Class<?>... unchecked) {
		return (KvCodec<Object>) JsonCodec.codecs(() -> mapper, List.of(unchecked)).apply(value.getClass());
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

	record Declared(Map<Sku, Integer> counts) {
	}

	record Wrapped(@JsonValue Map<Sku, Integer> counts) {
		@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
		static Wrapped of(Map<Sku, Integer> counts) {
			return new Wrapped(counts);
		}
	}

	record Custom(@JsonSerialize(using = Delegating.class) Map<Sku, Integer> counts) {
	}

	record Mended(Map<Named, Map<UUID, Map<Thread.State, Integer>>> counts) {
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
