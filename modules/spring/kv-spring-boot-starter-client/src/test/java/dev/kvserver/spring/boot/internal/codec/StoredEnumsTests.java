package dev.kvserver.spring.boot.internal.codec;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.protobuf.ByteString;
import dev.kvserver.client.value.KvCodec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** Enums are stored by name. */
class StoredEnumsTests {

	static Stream<JsonMapper> mappers() {
		return Stream.of(JsonMapper.shared(), JsonMapper.builder().enable(EnumFeature.values()).build(),
				JsonMapper.builder().enumNamingStrategy(EnumNamingStrategies.KEBAB_CASE).build());
	}

	@ParameterizedTest
	@MethodSource("mappers")
	void neitherTheTextNorTheSettingsOfTheApplicationMatter(JsonMapper mapper) {
		for (Status status : Status.values()) {
			assertStored(mapper, status, "'" + status.name() + "'");
			Map<Status, Status> map = Map.of(status, status);
			assertStored(mapper, new Order(status, EnumSet.of(status), map, new EnumMap<>(map)),
					"{'status':'?','set':['?'],'map':{'?':'?'},'enumMap':{'?':'?'}}".replace("?", status.name()));
		}
		@SuppressWarnings("unchecked")
		KvCodec<Object> untyped = (KvCodec<Object>) JsonCodec.codecs(() -> mapper, List.of(Status.class))
			.apply(Map.class);
		assertThat(untyped.encode(Map.of(Status.PAID, Status.PAID))).isEqualTo(json("{'PAID':'PAID'}"));
	}

	@Test
	void annotationsChooseOtherNames() {
		assertStored(JsonMapper.shared(), Size.LARGE, "'l'");
		assertStored(JsonMapper.shared(), Unit.METER, "'m'");
		assertThat(codec(JsonMapper.shared(), Size.class).decode(json("'BIG'"))).isEqualTo(Size.LARGE);
	}

	private static void assertStored(JsonMapper mapper, Object value, String expected) {
		KvCodec<Object> codec = codec(mapper, value.getClass());
		assertThat(codec.encode(value)).isEqualTo(json(expected));
		assertThat(codec.decode(json(expected))).isEqualTo(value);
	}

	@SuppressWarnings("unchecked")
	private static KvCodec<Object> codec(JsonMapper mapper, Class<?> type) {
		return (KvCodec<Object>) JsonCodec.codecs(() -> mapper, List.of()).apply(type);
	}

	private static ByteString json(String text) {
		return ByteString.copyFromUtf8(text.replace('\'', '"'));
	}

	record Order(Status status, EnumSet<Status> set, Map<Status, Status> map, EnumMap<Status, Status> enumMap) {
	}

	enum Status {

		NEW, PAID;

		@Override
		public String toString() {
			return "Open";
		}

	}

	enum Size {

		@JsonProperty("l")
		@JsonAlias("BIG")
		LARGE

	}

	enum Unit {

		METER;

		@JsonValue
		String symbol() {
			return "m";
		}

	}

}
