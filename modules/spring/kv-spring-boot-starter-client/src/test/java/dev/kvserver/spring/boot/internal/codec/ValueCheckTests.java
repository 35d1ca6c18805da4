package dev.kvserver.spring.boot.internal.codec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Calendar;
import java.util.Comparator;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.google.common.collect.ImmutableSortedSet;
import com.google.protobuf.ByteString;
import dev.kvserver.client.value.KvCodec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ext.javatime.deser.LocalDateTimeDeserializer;
import tools.jackson.databind.ext.javatime.ser.LocalDateTimeSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

import org.springframework.aop.framework.ProxyFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** A write or a read that would lose information fails. */
@SuppressWarnings({ "JavaUtilDate", "ArrayRecordComponent" }) // as in older classes
class ValueCheckTests {

	private static final LocalDateTime NOON = LocalDateTime.of(2030, 1, 1, 12, 0);

	/** The first value is stored, and must not make the codec trust the second. */
	@ParameterizedTest
	@MethodSource
	void lossIsRefused(Object harmless, Object lossy, String text) {
		KvCodec<Object> codec = codec(harmless.getClass());
		codec.encode(harmless);
		for (int attempt = 0; attempt < 2; attempt++) {
			assertThatIllegalArgumentException().isThrownBy(() -> codec.encode(lossy)).withMessageContaining(text);
		}
	}

	static List<Arguments> lossIsRefused() {
		Timestamp micros = Timestamp.from(Instant.ofEpochSecond(1, 1_000));
		return List.of(arguments(new Animal(), new Dog(), "@JsonTypeInfo"),
				arguments(new Zoo(List.of(new Animal())), new Zoo(List.of(new Animal(), new Dog())),
						"value.animals[*] is a"),
				arguments(new Animal(), new Cat(), Cat.class.getName()),
				arguments(any(1.5), any(new BigDecimal("1.50")), "java.math.BigDecimal"),
				arguments(any(new BigDecimal("0.12345678901234567891")), any(new BigDecimal("19.99")), "Double"),
				arguments(any(1.5), any(Double.NaN), "String"), arguments(any("a"), any(new UUID(1, 2)), "UUID"),
				arguments(any(Map.of("legs", 4)), any(new Animal()), "Animal"),
				arguments(any(Map.of("1", 1)), any(Map.of(1, 1)), "key"),
				arguments(any(Map.of("a", 1)), any(Map.of("a\ud83d", 1)), "cannot read it back"),
				arguments(any(Map.of("a", 1)), any(Map.of("a".repeat(50_001), 1)), "cannot read it back"),
				arguments(any(BigInteger.TEN.pow(999)), any(BigInteger.TEN.pow(1_000)), "cannot read it back"),
				arguments(any(new TreeMap<>()), any(new TreeMap<>(String.CASE_INSENSITIVE_ORDER)), "comparator"),
				arguments(new Login(null, 0), new Login("secret", 0), "value.password"),
				arguments(new Login(null, 0), new Login(null, 7), "value.id"),
				arguments(new Blank(false, 0, List.of(0)), new Blank(true, 0, List.of(0)), "value.flag"),
				arguments(new Blank(false, 0, List.of(0)), new Blank(false, 1, List.of(0)), "value.count"),
				arguments(new Blank(false, 0, List.of(0)), new Blank(false, 0, List.of(1)), "value.numbers[*]"),
				arguments(Script.at(0), Script.at(1), "value.script"),
				arguments(Script.at(0), Script.at(64), "value.script"),
				arguments(new Cut("abc"), new Cut("abcd"), "value.text"),
				arguments(new Masked(""), new Masked("4111"), "value.number"),
				arguments(new Day(LocalDate.of(2030, 1, 1)), new Day(LocalDate.of(1930, 1, 1)), "@JsonFormat"),
				arguments(new Event(NOON), new Event(NOON.withNano(1)), "Truncate it first"),
				arguments(Roles.of("admin"), Roles.of(), "value.names"),
				arguments(new Raw(null), new Raw("{}"), "cannot read it back"),
				arguments(new Hiding(0), new Hiding(1), "value.legs"),
				arguments(new Dated(new Timestamp(1)), new Dated(micros), "value.date"),
				arguments(calendar("UTC"), calendar("Asia/Tokyo"), "another value"),
				arguments(new Located(Path.of("a").toAbsolutePath()), new Located(Path.of("a")), "value.path"));
	}

	private static Any any(Object value) {
		return new Any(Map.of("a", value));
	}

	private static Calendar calendar(String zone) {
		return Calendar.getInstance(TimeZone.getTimeZone(zone), Locale.ROOT);
	}

	@Test
	void formatOfAModuleIsCheckedForEachValue() {
		DateTimeFormatter seconds = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");
		KvCodec<Object> codec = codec(LocalDateTime.class,
				JsonMapper.builder()
					.addModule(new SimpleModule().addSerializer(new LocalDateTimeSerializer(seconds))
						.addDeserializer(LocalDateTime.class, new LocalDateTimeDeserializer(seconds)))
					.build());
		LocalDateTime time = LocalDateTime.of(2030, 1, 1, 0, 0);
		assertThat(codec.decode(codec.encode(time))).isEqualTo(time);
		assertThatIllegalArgumentException().isThrownBy(() -> codec.encode(time.withNano(1)));
	}

	@Test
	void formattedTimeIsStoredIfItsPatternKeepsIt() {
		KvCodec<Object> codec = codec(Meeting.class);
		Meeting meeting = new Meeting();
		meeting.start = NOON.plusHours(1);
		assertThat(codec.encode(meeting).toStringUtf8()).contains("2030-01-01 13:00");
		meeting.end = new Date(1);
		assertThatIllegalArgumentException().isThrownBy(() -> codec.encode(meeting)).withMessageContaining("value.end");
	}

	@Test
	void remediesOfTheMessagesWork() {
		KvCodec<Object> kennels = codec(Kennel.class);
		assertThat(((Kennel) kennels.decode(kennels.encode(new Kennel(new Dog())))).animal()).isInstanceOf(Dog.class);
		assertThat(codec(Login.class, JsonMapper.shared(), Login.class).encode(new Login("secret", 1)).toStringUtf8())
			.isEqualTo("{\"id\":1}");
		assertThat(codec(Zoo.class, JsonMapper.shared(), Dog.class).encode(new Zoo(List.of(new Dog()))).toStringUtf8())
			.contains("barks");
		assertThat(codec(Event.class, JsonMapper.shared(), LocalDateTime.class).encode(new Event(NOON.withNano(1)))
			.toStringUtf8()).contains("12:00:00");
		assertThat(codec(Ranking.class).encode(new Ranking(Set.of(1, 2))).toStringUtf8()).contains("[2,1]");
	}

	@Test
	void proxyIsStoredAsItsClass() {
		Bean target = new Bean();
		target.setContent("a");
		ProxyFactory proxies = new ProxyFactory(target);
		proxies.setProxyTargetClass(true);
		Object proxy = proxies.getProxy();
		KvCodec<Object> codec = codec(Bean.class);
		assertThat(codec.encode(proxy)).isEqualTo(codec.encode(target));
		target.setContent(BigDecimal.TEN.movePointLeft(1));
		assertThatIllegalArgumentException().isThrownBy(() -> codec.encode(proxy)).withMessageContaining("content");
	}

	@Test
	void sameContentInAnotherFormIsStored() {
		assertThat(codec(Animal.class).encode(new Animal() {
		}).toStringUtf8()).isEqualTo("{\"legs\":4}");
		HashSet<Animal> animals = new HashSet<>();
		IntStream.range(0, 50).forEach((legs) -> {
			Animal animal = new Animal();
			animal.legs = legs;
			animals.add(animal);
		});
		assertThat(codec(Herd.class).encode(new Herd(animals)).toStringUtf8()).contains("49");
		assertThat(codec(Any.class).encode(any(List.of(5L, 0.1f, Set.of("a"), new int[] { 1 }))).toStringUtf8())
			.contains("[5,0.1,[\"a\"],[1]]");
		assertThat(codec(Any.class).encode(any(ImmutableSortedSet.of(2, 1))).toStringUtf8()).contains("[1,2]");
	}

	@ParameterizedTest
	@ValueSource(strings = { "{'count':2.9}", "{'total':1e-1}", "{'counts':[1,2.9]}", "{'boxed':[2.9]}",
			"{'big':1e-999999999}", "{'count':3000000000}", "{'count':3e9}", "{'count':'2.9'}" })
	void numberThatDoesNotFitIsNotRead(String json) {
		assertThatExceptionOfType(JacksonException.class).isThrownBy(() -> codec(Numbers.class).decode(json(json)));
	}

	@ParameterizedTest
	@ValueSource(strings = { "{'tiny':200}", "{'tiny':128.0}", "{'tiny':'200'}", "{'tiny':-129}", "{'bytes':[1,200]}",
			"{'single':1e40}", "{'single':-1e40}", "{'single':'1e40'}", "{'singles':[1e40]}", "{'wide':1e400}",
			"{'keys':{'200':1}}", "{'keys':{'1':1e40}}" })
	void numberBeyondItsRangeIsNotRead(String json) {
		assertThatExceptionOfType(JacksonException.class).isThrownBy(() -> codec(Ranges.class).decode(json(json)));
	}

	@Test
	void numbersAtTheEndsOfTheirRangesAreRead() {
		KvCodec<Object> codec = codec(Ranges.class);
		Ranges ends = new Ranges(Byte.MAX_VALUE, Base64.getDecoder().decode("1234"), Float.MAX_VALUE,
				new float[] { Float.NEGATIVE_INFINITY, Float.MIN_VALUE }, -Double.MAX_VALUE,
				Map.of(Byte.MIN_VALUE, Float.POSITIVE_INFINITY));
		assertThat(codec.decode(codec.encode(ends))).usingRecursiveComparison().isEqualTo(ends);
		assertThat(((Ranges) codec.decode(json("{'bytes':[-128,127],'wide':1e40}"))).bytes()).containsExactly(-128,
				127);
	}

	@Test
	void numbersAreReadWhole() {
		assertThat(codec(Numbers.class).decode(json("{'count':2.0,'total':12e3,'counts':[1.0],'boxed':[2.00,null]}")))
			.usingRecursiveComparison()
			.isEqualTo(new Numbers(2, 12_000L, new int[] { 1 }, Arrays.asList(2, null), null));
		assertThat(codec(Any.class)
			.decode(json("{'values':{'a':[1.50,0.10000000000000001,-0.0,0.12345678901234567891]}}")))
			.isEqualTo(any(List.of(1.5, 0.1, -0.0, new BigDecimal("0.12345678901234567891"))));
	}

	private static ByteString json(String text) {
		return ByteString.copyFromUtf8(text.replace('\'', '"'));
	}

	private static KvCodec<Object> codec(Class<?> type) {
		return codec(type, JsonMapper.shared());
	}

	@SuppressWarnings("unchecked")
	private static KvCodec<Object> codec(Class<?> type, JsonMapper mapper, Class<?>... unchecked) {
		return (KvCodec<Object>) JsonCodec.codecs(() -> mapper, List.of(unchecked)).apply(type);
	}

	static class Animal {

		public int legs = 4;

	}

	static class Dog extends Animal {

		public boolean barks = true;

	}

	static class Cat extends Animal {

	}

	@SuppressWarnings("HidingField")
	static class Hiding extends Animal {

		public int legs;

		Hiding() {
		}

		Hiding(int more) {
			super.legs += more;
		}

	}

	public static class Bean {

		private @Nullable Object content;

		public @Nullable Object getContent() {
			return this.content;
		}

		public void setContent(Object content) {
			this.content = content;
		}

	}

	record Zoo(List<Animal> animals) {
	}

	@SuppressWarnings("NonApiType") // it does not keep the order
	record Herd(HashSet<Animal> animals) {
	}

	record Kennel(
			@JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Dog.class)) Animal animal) {
	}

	record Ranking(Set<Integer> scores) {

		Ranking {
			Set<Integer> sorted = new TreeSet<>(Comparator.reverseOrder());
			sorted.addAll(scores);
			scores = sorted;
		}

	}

	record Any(Map<String, Object> values) {
	}

	record Login(@JsonProperty(access = JsonProperty.Access.WRITE_ONLY) @Nullable String password,
			@JsonProperty(access = JsonProperty.Access.READ_ONLY) int id) {
	}

	record Blank(boolean flag, long count, List<Integer> numbers) {

		@Override
		public boolean flag() {
			return false;
		}

		@Override
		public long count() {
			return 0;
		}

		@Override
		public List<Integer> numbers() {
			return List.of(0);
		}

	}

	/** Only keeps the first of more than 64 constants. */
	record Script(Character.UnicodeScript script) {

		@SuppressWarnings("EnumOrdinal") // the position matters here
		static Script at(int index) {
			return new Script(Character.UnicodeScript.values()[index]);
		}

		@Override
		public Character.UnicodeScript script() {
			return Character.UnicodeScript.COMMON;
		}

	}

	record Masked(String number) {

		@Override
		public String number() {
			return "*".repeat(this.number.length());
		}

	}

	record Cut(String text) {

		@Override
		public String text() {
			return this.text.substring(0, 3);
		}

	}

	record Day(@JsonFormat(pattern = "yy-MM-dd") LocalDate date) {
	}

	record Event(@JsonFormat(pattern = "yyyy-MM-dd HH:mm:ss") LocalDateTime time) {
	}

	static class Meeting {

		@JsonFormat(pattern = "yyyy-MM-dd HH:mm")
		private LocalDateTime start = NOON;

		@JsonFormat(pattern = "yyyy-MM-dd HH:mm", timezone = "GMT+8")
		public Date end = new Date(60_000);

		public LocalDateTime getStart() {
			return this.start;
		}

	}

	/** Without names, it comes back with the default. */
	@JsonInclude(JsonInclude.Include.NON_EMPTY)
	static class Roles {

		public List<String> names = List.of("user");

		static Roles of(String... names) {
			Roles roles = new Roles();
			roles.names = new ArrayList<>(List.of(names));
			return roles;
		}

	}

	record Raw(@JsonRawValue @Nullable String json) {
	}

	record Dated(Date date) {
	}

	record Located(Path path) {
	}

	record Ranges(byte tiny, byte[] bytes, float single, float[] singles, double wide, Map<Byte, Float> keys) {
	}

	record Numbers(int count, Long total, int[] counts, List<@Nullable Integer> boxed, @Nullable BigInteger big) {
	}

}
