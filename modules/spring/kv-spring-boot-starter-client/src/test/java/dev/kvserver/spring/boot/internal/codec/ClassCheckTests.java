package dev.kvserver.spring.boot.internal.codec;

import java.beans.ConstructorProperties;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonKey;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;
import tools.jackson.databind.util.StdConverter;

import dev.kvserver.client.value.KvCodec;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.http.converter.json.ProblemDetailJacksonMixin;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.unit.DataSize;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Ordinary shapes of classes. What Jackson does with a value judges each verdict. */
@SuppressWarnings("serial") // only written as JSON
class ClassCheckTests {

	/** Its module and its mix-ins apply, but its settings do not. */
	private static final JsonMapper APPLICATION = JsonMapper.builder()
		.addModule(new SimpleModule().addSerializer(Code.class, ToStringSerializer.instance))
		.addMixIn(Foreign.class, MixIn.class)
		.addMixIn(ProblemDetail.class, ProblemDetailJacksonMixin.class)
		.propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
		.changeDefaultVisibility((all) -> all.withFieldVisibility(JsonAutoDetect.Visibility.ANY))
		.build();

	@ParameterizedTest
	@MethodSource
	void accepted(Object value) {
		assertThat(copy(value, List.of())).usingRecursiveComparison().isEqualTo(value);
	}

	static List<Object> accepted() {
		return List.of(new Item("a", 1), with(new Bean(), (it) -> it.setCount(1)),
				with(new Child(), (it) -> it.extra = 1), with(new Flag(), (it) -> it.setLocked(true)),
				with(new Prefixed(), (it) -> it.setSize(1)), new Value(1), Made.of(1),
				new JsonCodecTests.Built.Builder().name("a").build(), with(new Entity(), (it) -> it.id = 1),
				with(new Linked(), (it) -> it.next.add(it)), new Drawing(List.of(new JsonCodecTests.Circle(1))),
				new Event(), new Envelope("item", new Item("a", 1)),
				new Boxes(new Box<>(new Item("a", 1)), List.of(new Bean())), new Tree(Map.of("a", new Tree(Map.of()))),
				new Jdk(Instant.EPOCH, new UUID(1, 2), BigDecimal.TEN, Optional.of(Locale.UK), ZoneId.of("UTC"), 1),
				new Entries(Map.entry("a", 1), List.of("a")),
				new Form(HttpStatus.OK, new LinkedMultiValueMap<>(Map.of("a", List.of("b")))),
				ProblemDetail.forStatusAndDetail(HttpStatusCode.valueOf(499), "a"), new JsonCodecTests.Id("a"),
				new Code("a"), new Upload(DataSize.ofBytes(1)), with(new Foreign(), (it) -> it.count = 1),
				new Snake("a", "b"), new Derived(1), new NonEmpty(), new Lazy(), new Flat(1, new Item("a", 1)),
				with(new Open(), (it) -> it.set("a", 1)), new Row(1, 2), with(new Fields(), (it) -> it.count = 1),
				new Login(), new Narrow(new Reading(1)), with(new Names(), (it) -> it.add("a")),
				with(new MendedCart(), (it) -> it.getItems().add("a")), new Nothing(), new Signed(Sign.MINUS),
				with(new Boxed(), (it) -> it.setActive(true)),
				new MendedStock(Map.of(new MendedSku("a"), Map.of(Sign.MINUS, Map.of(new UUID(1, 2), 1)))));
	}

	@ParameterizedTest
	@MethodSource
	void refused(Object value, String text) {
		assertThatIllegalArgumentException().isThrownBy(() -> copy(value, List.of())).withMessageContaining(text);
		assertThatThrownBy(() -> {
			Object copy = copy(value, List.of(value.getClass()));
			assertThat(copy).usingRecursiveComparison().isEqualTo(value);
			// That only compares the elements of a list.
			if (value instanceof Page page) {
				assertThat(((Page) copy).total).isEqualTo(page.total);
			}
		}).isNotInstanceOf(IllegalArgumentException.class);
	}

	static List<Arguments> refused() {
		return List.of(arguments(with(new Cart(), (it) -> it.getItems().add("a")), "'items'"),
				arguments(with(new Versioned(), (it) -> it.version = 1), "'version'"),
				arguments(new JsonCodecTests.Account("a", true), "'isLocked'"),
				arguments(with(new Page(), (it) -> it.total = 1), "'total'"),
				arguments(new Wide(new Reading(1)), "@JsonTypeInfo"),
				arguments(new Keyed(Map.of(new Item("a", 1), 1)), "Key deserializer"),
				arguments(new Stock(Map.of(new Sku("a"), 1)), "@JsonKey"),
				arguments(new Line(Map.entry(new Sku("a"), 1)), "@JsonKey"),
				arguments(new Zoo(with(new Cat(), (it) -> it.lives = 1)), "'lives'"),
				arguments(new Unlisted(new Kind(1)), "knows no subtype"), arguments(DataSize.ofBytes(1), "DataSize"),
				arguments(ResponseEntity.ok("a"), "Jackson"),
				arguments(BitSet.valueOf(new long[] { 1 }), "another value"));
	}

	@Test
	void verdictDoesNotDependOnTheValue() {
		assertThat(copy(new Tags(List.of("a")), List.of())).isEqualTo(new Tags(List.of("a")));
		assertThat(copy(new Tags(List.of()), List.of())).isEqualTo(new Tags(null));
		assertThatIllegalArgumentException().isThrownBy(() -> copy(new Cart(), List.of()));
		assertThatIllegalArgumentException().isThrownBy(() -> copy(new JsonCodecTests.Cached("a"), List.of()))
			.withMessageContainingAll("'hash'", "transient");
	}

	@SuppressWarnings("unchecked") // the codec is that of the value
	private static Object copy(Object value, List<Class<?>> unchecked) {
		KvCodec<Object> codec = (KvCodec<Object>) JsonCodec.codecs(() -> APPLICATION, unchecked)
			.apply(value.getClass());
		return codec.decode(codec.encode(value));
	}

	private static <T> T with(T value, Consumer<T> change) {
		change.accept(value);
		return value;
	}

	record Tags(@JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable List<String> tags) {
	}

	record Item(String name, int count) {
	}

	static class Bean {

		private int count;

		public int getCount() {
			return this.count;
		}

		public void setCount(int value) {
			this.count = value;
		}

	}

	static class Child extends Bean {

		public int extra;

	}

	static class Flag {

		private boolean isLocked;

		public boolean isLocked() {
			return this.isLocked;
		}

		public void setLocked(boolean value) {
			this.isLocked = value;
		}

	}

	static class Boxed {

		private Boolean isActive = false;

		public boolean isActive() {
			return this.isActive;
		}

		public void setActive(boolean value) {
			this.isActive = value;
		}

	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
	interface WithoutSubtypes {

	}

	record Kind(int size) implements WithoutSubtypes {
	}

	record Unlisted(WithoutSubtypes kind) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
	sealed interface Operator permits Sign {

		int apply(int value);

	}

	enum Sign implements Operator {

		MINUS {
			@Override
			public int apply(int value) {
				return -value;
			}
		}

	}

	record Signed(Operator operator) {
	}

	static class Prefixed {

		private int mSize;

		public int getSize() {
			return this.mSize;
		}

		public void setSize(int value) {
			this.mSize = value;
		}

	}

	static class Value {

		private final int id;

		@ConstructorProperties("id")
		Value(int id) {
			this.id = id;
		}

		public int getId() {
			return this.id;
		}

	}

	static final class Made {

		public final int id;

		private Made(int id) {
			this.id = id;
		}

		@JsonCreator
		static Made of(@JsonProperty("id") int id) {
			return new Made(id);
		}

	}

	static class Entity {

		private long id;

		private List<Item> items = new ArrayList<>();

		protected Entity() {
		}

		public long getId() {
			return this.id;
		}

		public List<Item> getItems() {
			return this.items;
		}

	}

	@JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
	static class Linked {

		public List<Linked> next = new ArrayList<>();

	}

	record Drawing(List<JsonCodecTests.Shape> shapes) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "type")
	static class Event {

		public final String type = getClass().getSimpleName();

	}

	record Envelope(String kind, @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXTERNAL_PROPERTY,
			property = "kind") @JsonSubTypes(@JsonSubTypes.Type(value = Item.class, name = "item")) Object body) {
	}

	record Box<T>(T content) {
	}

	record Boxes(Box<Item> box, List<? extends Bean> beans) {
	}

	record Tree(Map<String, Tree> children) {
	}

	record Jdk(Instant at, UUID id, BigDecimal sum, Optional<Locale> locale, ZoneId zone, Number number) {
	}

	record Entries(Map.Entry<String, Integer> entry, Iterable<String> all) {
	}

	record Form(HttpStatus status, LinkedMultiValueMap<String, String> fields) {
	}

	static class Code {

		private final String text;

		public Code(String text) {
			this.text = text;
		}

		@Override
		public String toString() {
			return this.text;
		}

	}

	record Upload(
			@JsonSerialize(using = ToStringSerializer.class) @JsonDeserialize(converter = Sizes.class) DataSize size) {
	}

	static class Sizes extends StdConverter<String, DataSize> {

		@Override
		public DataSize convert(String text) {
			return DataSize.parse(text);
		}

	}

	static class Foreign {

		int count;

	}

	static class MixIn {

		@JsonProperty
		int count;

	}

	@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
	record Snake(String firstName, @JsonProperty("family") String lastName) {
	}

	record Derived(int netPrice) {
		public DataSize getSize() {
			return DataSize.ofBytes(this.netPrice);
		}
	}

	@JsonInclude(JsonInclude.Include.NON_EMPTY)
	static class NonEmpty {

		public List<String> tags = List.of();

	}

	static class Lazy {

		private @Nullable String title;

		public String getTitle() {
			this.title = (this.title != null) ? this.title : "a";
			return this.title;
		}

	}

	record Flat(int id, @JsonUnwrapped Item item) {
	}

	static class Open {

		private final Map<String, Object> rest = new HashMap<>();

		@JsonAnyGetter
		Map<String, Object> any() {
			return this.rest;
		}

		@JsonAnySetter
		void set(String name, Object value) {
			this.rest.put(name, value);
		}

	}

	@JsonFormat(shape = JsonFormat.Shape.ARRAY)
	record Row(int x, int y) {
	}

	@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
	static class Fields {

		int count;

	}

	static class Login {

		private int pin;

		@JsonIgnore
		public int getPin() {
			return this.pin;
		}

		@JsonProperty
		public void setPin(int value) {
			this.pin = value;
		}

	}

	interface Measured {

	}

	record Reading(int level) implements Measured {
	}

	record Narrow(@JsonDeserialize(as = Reading.class) Measured measured) {
	}

	static class Names extends ArrayList<String> {

	}

	static class MendedCart {

		@JsonProperty
		private final List<String> items = new ArrayList<>();

		public List<String> getItems() {
			return this.items;
		}

	}

	static class Nothing {

	}

	static class Cart {

		private final List<String> items = new ArrayList<>();

		public List<String> getItems() {
			return this.items;
		}

	}

	static class Versioned extends Entity {

		long version;

	}

	static class Page extends ArrayList<String> {

		public int total;

	}

	record Wide(Measured measured) {
	}

	record Sku(String text) {
	}

	record Stock(Map<Sku, Integer> counts) {
	}

	record Line(Map.Entry<Sku, Integer> count) {
	}

	record MendedSku(@JsonKey String text) {
	}

	record MendedStock(Map<MendedSku, Map<Sign, Map<UUID, Integer>>> counts) {
	}

	record Keyed(Map<Item, Integer> counts) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
	sealed interface Pet {

	}

	static final class Cat implements Pet {

		int lives;

	}

	record Zoo(Pet pet) {
	}

}
