package dev.kvserver.spring.boot.internal.connection;

import java.math.BigDecimal;
import java.text.SimpleDateFormat;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Shape;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvTemplateAutoConfiguration;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import dev.kvserver.spring.boot.listener.KvValueConverter;
import kotlin.collections.CollectionsKt;
import org.assertj.core.util.Throwables;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.ParameterizedTypeReference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class KvTemplateAutoConfigurationTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvListenerAutoConfiguration.class, KvTemplateAutoConfiguration.class));

	@Test
	void valuesArePlainJson() {
		JsonMapper mapper = JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
		this.runner.withBean(JsonMapper.class, () -> mapper).run((context) -> {
			KvTemplate kv = context.getBean(KvTemplate.class);
			KvValues<List<Payment>> lists = kv.values("", new ParameterizedTypeReference<List<Payment>>() {
			});
			lists.put("a", List.of(new Card("12")));
			kv.values("", DayOfWeek.class).put("b", DayOfWeek.MONDAY);
			kv.values("", String.class).put("c", "on");
			List<KvEntry> stored = context.getBean(KvClient.class).getAll("");
			assertThat(stored).map(KvEntry::text)
				.containsExactly("[{\"type\":\"card\",\"lastDigits\":\"12\"}]", "\"MONDAY\"", "on");
			assertThat(lists.get("a")).containsExactly(new Card("12"));
			assertThat(context.getBean(KvValueConverter.class).convert(stored.get(1).value(), DayOfWeek.class))
				.isEqualTo(DayOfWeek.MONDAY);
		});
	}

	@Test
	void fieldsCanBeAddedAndRemovedWhateverTheSettingsOfTheWeb() {
		JsonMapper web = JsonMapper.builder()
			.enable(DeserializationFeature.values())
			.enable(SerializationFeature.WRAP_ROOT_VALUE, SerializationFeature.INDENT_OUTPUT)
			.defaultDateFormat(new SimpleDateFormat("yyyy", Locale.ROOT))
			.changeDefaultPropertyInclusion((all) -> all.withValueInclusion(JsonInclude.Include.NON_DEFAULT))
			.changeDefaultNullHandling((all) -> all.withValueNulls(Nulls.FAIL))
			.addModule(new SimpleModule().addSerializer(Long.class, ToStringSerializer.instance))
			.build();
		this.runner.withBean(JsonMapper.class, () -> web).run((context) -> {
			KvTemplate kv = context.getBean(KvTemplate.class);
			KvValueConverter listeners = context.getBean(KvValueConverter.class);
			ByteString old = kv.codec(Card.class).encode(new Card("12"));
			ByteString next = kv.codec(NextCard.class).encode(new NextCard("12", false, 5L));
			assertThat(next.toStringUtf8()).isEqualTo("{\"lastDigits\":\"12\",\"blocked\":false,\"limit\":\"5\"}");
			assertThat(List.of(kv.codec(NextCard.class).decode(old), listeners.convert(old, NextCard.class)))
				.containsOnly(new NextCard("12", false, null));
			assertThat(kv.codec(Date.class).encode(Date.from(Instant.ofEpochMilli(1))).toStringUtf8())
				.contains("00:00:00.001");
		});
	}

	@Test
	void onlyWhatDescribesTypesIsTakenFromTheWeb() {
		JsonMapper web = JsonMapper.builder()
			.changeDefaultVisibility((all) -> all.withGetterVisibility(Visibility.NONE))
			.disable(MapperFeature.USE_ANNOTATIONS)
			.enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
			.withConfigOverride(Instant.class, (all) -> all.setFormat(JsonFormat.Value.forShape(Shape.NUMBER)))
			.addMixIn(Receipt.class, SnakeCase.class)
			.registerSubtypes(new NamedType(Receipt.class, "receipt"))
			.build();
		this.runner.withBean(JsonMapper.class, () -> web).run((context) -> {
			KvCodec<Payment> codec = context.getBean(KvTemplate.class).codec(Payment.class);
			Receipt receipt = new Receipt(new BigDecimal("1E+3"), Instant.EPOCH);
			assertThat(codec.encode(receipt).toStringUtf8())
				.isEqualTo("{\"type\":\"receipt\",\"sum\":1E+3,\"paid_at\":\"1970-01-01T00:00:00Z\"}");
			assertThat(codec.decode(codec.encode(receipt))).isEqualTo(receipt);
		});
	}

	@Test
	void timesKeepTheirOffsetsAndZones() {
		JsonMapper web = JsonMapper.builder().defaultTimeZone(TimeZone.getTimeZone("Asia/Tokyo")).build();
		this.runner.withBean(JsonMapper.class, () -> web).run((context) -> {
			KvValues<Meeting> meetings = context.getBean(KvTemplate.class).values("", Meeting.class);
			ZonedDateTime start = ZonedDateTime.parse("2030-07-01T23:00+02:00[Europe/Paris]");
			Meeting meeting = new Meeting(start, start.toOffsetDateTime());
			meetings.put("a", meeting);
			assertThat(meetings.get("a")).isEqualTo(meeting);
		});
	}

	@Test
	void emptyListOfKotlinCanBeSerialized() {
		KvSerialization codec = new KvSerialization(getClass().getClassLoader());
		assertThat(codec.decode(codec.encode(CollectionsKt.emptyList()))).isSameAs(CollectionsKt.emptyList());
	}

	@Test
	void storedLineBreakCannotForgeALineInTheLog() {
		this.runner.run((context) -> {
			KvTemplate kv = context.getBean(KvTemplate.class);
			kv.client().put("n/forged", "\"one\\nERROR forged\"");
			kv.client().put("n/plain", "\"one\"");
			assertThatExceptionOfType(KvDecodeException.class)
				.isThrownBy(() -> kv.values("n/", Long.class).get("forged"))
				.withMessageContaining("one\\x0aERROR forged")
				.satisfies((ex) -> assertThat(Throwables.getStackTrace(ex)).doesNotContain("\nERROR"));
			assertThatExceptionOfType(KvDecodeException.class)
				.isThrownBy(() -> kv.values("n/", Long.class).get("plain"))
				.withMessageNotContaining("\n")
				.withCauseInstanceOf(JacksonException.class);
		});
	}

	@Test
	void invalidJsonCannotBeDecoded() {
		this.runner.run((context) -> {
			KvTemplate kv = context.getBean(KvTemplate.class);
			for (String json : List.of("", "null", "{", "[1]", "1 2", "\"one\"")) {
				kv.client().put("n/a", json);
				assertThatExceptionOfType(KvDecodeException.class).as(json)
					.isThrownBy(() -> kv.values("n/", Long.class).get("a"))
					.withMessageStartingWith("The value of 'n/a' at revision");
			}
		});
	}

	@Test
	void missingJacksonIsNamed() {
		this.runner.withClassLoader(new FilteredClassLoader(JsonMapper.class)).run((context) -> {
			KvTemplate kv = context.getBean(KvTemplate.class);
			assertThat(kv.values("", String.class).get("a")).isNull();
			assertThatIllegalStateException().isThrownBy(() -> kv.values("", Card.class))
				.withMessageContainingAll("spring-boot-starter-jackson", "KvValues.of");
			KvValues<Card> cards = KvValues.of(kv.client(), "cards/", KvCodec.<Card>of(
					(card) -> ByteString.copyFromUtf8(card.lastDigits()), (bytes) -> new Card(bytes.toStringUtf8())));
			cards.put("a", new Card("42"));
			assertThat(cards.get("a")).isEqualTo(new Card("42"));
		});
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
	@JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
	interface Payment {

	}

	@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
	interface SnakeCase {

	}

	record Receipt(BigDecimal sum, Instant paidAt) implements Payment {
	}

	record NextCard(String lastDigits, boolean blocked, @Nullable Long limit) {
	}

	record Meeting(ZonedDateTime start, OffsetDateTime reminder) {
	}

	record Card(String lastDigits) implements Payment {
	}

}
