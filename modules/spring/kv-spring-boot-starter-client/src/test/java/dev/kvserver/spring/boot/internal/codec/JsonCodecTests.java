package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvTemplateAutoConfiguration;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.node.JsonNodeFactory;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Classes and values that are refused or stored. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JsonCodecTests {

	private static final BigDecimal EXACT = new BigDecimal("0.12345678901234567890");

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	JsonCodecTests() {
		TestPropertyValues.of("kv.client.request-timeout=1m", "kv.json.unchecked-classes=" + Cached.class.getName())
			.applyTo(this.context);
		this.context.register(InMemoryServer.class, KvClientAutoConfiguration.class, KvTemplateAutoConfiguration.class);
		this.context.refresh();
	}

	@AfterAll
	void close() {
		this.context.close();
	}

	@Test
	void fieldThatWouldBeLostIsNamed() {
		assertRefused(Account.class, new Account("ada", true), "'isLocked' of " + Account.class.getName(),
				"@JsonProperty");
		assertRefused(Hidden.class, new Hidden(1), "'count'");
		assertRefused(Account.class, new Account("ada", false), "'isLocked'", "kv.json.unchecked-classes");
		assertRefused(type(List.class, Account.class), List.of(), "'isLocked'");
		assertRefused(type(List.class, Account.class), List.of(new Account("ada", false), new Account("ada", true)),
				"'isLocked'");
		assertRefused(type(Set.class, Account.class), Set.of(new Account("ada", true)), "'isLocked'");
		assertRefused(type(Optional.class, Account.class), Optional.of(new Account("ada", true)), "'isLocked'");
		assertRefused(Account[].class, new Account[] { new Account("ada", true) }, "'isLocked'");
		assertStored(AnnotatedAccount.class, new AnnotatedAccount("ada", true));
	}

	@Test
	void setKeepsItsOrder() {
		KvCodec<Set<Integer>> sets = this.context.getBean(KvTemplate.class)
			.codec(new ParameterizedTypeReference<Set<Integer>>() {
			});
		assertThat(sets.decode(sets.encode(new LinkedHashSet<>(List.of(50, 9, 1))))).containsExactly(50, 9, 1);
	}

	@Test
	void eachWayToWriteRefuses() {
		KvTemplate kv = this.context.getBean(KvTemplate.class);
		KvValues<Account> accounts = kv.values("ways/", Account.class);
		Account locked = new Account("ada", true);
		Duration hour = Duration.ofHours(1);
		List<ThrowingCallable> writes = List.of(() -> accounts.put("a", locked, hour),
				() -> accounts.encrypted().put("a", locked), () -> accounts.putIfAbsent("a", locked),
				() -> accounts.update("a", (old) -> locked), () -> kv.txn().then().put(accounts, "a", locked).commit(),
				() -> kv.atomically((stm) -> stm.update(accounts, "a", (old) -> locked)), () -> kv.atomically((stm) -> {
					stm.put(accounts, "a", locked);
					return true;
				}));
		assertThat(writes).allSatisfy(
				(write) -> assertThatIllegalArgumentException().isThrownBy(write).withMessageContaining("'isLocked'"));
		assertThat(kv.client().getAll("ways/")).isEmpty();
	}

	@Test
	void valueThatWouldComeBackAsAnotherIsRefused() {
		assertRefused(Details.class, new Details(Map.of("price", new BigDecimal("1.50"))), "BigDecimal");
		assertRefused(Animal.class, new Dog(), "Dog");
		assertRefused(Day.class, new Day(LocalDate.of(1930, 1, 1)), "date");
		assertRefused(Access.class, new Access("a", "b", new Connection(1)), "password");
	}

	@Test
	void zonedTimeKeepsItsZoneOrFollowsItsPattern() {
		ZonedDateTime time = ZonedDateTime.parse("2030-07-01T23:00+02:00[Europe/Berlin]");
		assertThat(assertStored(Times.class, new Times(time.withFixedOffsetZone(), Map.of(time, time))))
			.isEqualTo(new Times(time.withFixedOffsetZone(), Map.of(time, time)));
	}

	@Test
	void genericValueKeepsThePropertiesOfItsImplementation() {
		Type label = type(Label.class, String.class);
		Label<String> value = new ColoredLabel<>("a", "red");
		assertThat(assertStored(label, value)).isEqualTo(value);
		assertThat(assertStored(type(List.class, Label.class), List.of(value))).isEqualTo(List.of(value));
		assertThat(assertStored(type(Optional.class, Label.class), Optional.of(value))).isEqualTo(Optional.of(value));
		Map<String, Label<String>> map = Map.of("a", value);
		assertThat(assertStored(type(Map.class, String.class, Label.class), map)).isEqualTo(map);
		Result<Shape> result = new Success<>(new Circle(1));
		assertThat(assertStored(type(Result.class, Shape.class), result)).isEqualTo(result);
	}

	@Test
	void containerIsWrittenAsDeclared() {
		Shape shape = new Circle(1);
		Iterable<Shape> view = new HashMap<>(Map.of(shape, 1)).keySet();
		assertThat(assertStored(type(Iterable.class, Shape.class), view)).isEqualTo(List.of(shape));
		Type shapes = new ParameterizedTypeReference<Map<String, Set<Shape>>>() {
		}.getType();
		assertThat(assertStored(shapes, Map.of("a", view))).isEqualTo(Map.of("a", Set.of(shape)));
		Type labels = new ParameterizedTypeReference<List<List<Label<String>>>>() {
		}.getType();
		List<List<Label<String>>> nested = List.of(List.of(new ColoredLabel<>("a", "red")));
		assertThat(assertStored(labels, nested)).isEqualTo(nested);
	}

	@Test
	void copyOfAViewKeepsTheSubtypesOfItsElements() {
		Set<Shape> view = new HashMap<Shape, Integer>(Map.of(new Circle(1), 1)).keySet();
		Type shapes = new ParameterizedTypeReference<Optional<Set<Shape>>>() {
		}.getType();
		assertThat(assertStored(shapes, Optional.of(Set.copyOf(view)))).isEqualTo(Optional.of(view));
	}

	@Test
	void illFormedLocaleLeavesItsMapReadable() {
		Map<Locale, Integer> visits = Map.of(Locale.forLanguageTag("en-Latn-x-lvariant-a"), 1, Locale.UK, 2);
		Map<?, ?> read = (Map<?, ?>) assertStored(type(Map.class, Locale.class, Integer.class), visits);
		assertThat(read).hasSize(2);
		assertThat(read.get(Locale.UK)).isEqualTo(2);
	}

	@Test
	void refusedClassCanBeRead() {
		this.context.getBean(KvTemplate.class).client().put("foreign", "{}");
		assertThat(values(Hidden.class).get("foreign")).isNotNull();
	}

	@Test
	void valueThatCouldNotBeReadAtAllIsRefused() {
		assertRefused(Comparable.class, LocalDate.of(2030, 1, 1), "@JsonTypeInfo");
		assertRefused(String.class, "\uD83D\uDE00".substring(0, 1), "surrogate pair");
	}

	@Test
	void ordinaryValuesAreStored() {
		for (Object value : List.of(EXACT, Double.NaN, 0.1f, 'c', Long.MAX_VALUE, new UUID(1, 2), DayOfWeek.MONDAY,
				Instant.ofEpochSecond(1, 1), Duration.ofNanos(1), Date.from(Instant.EPOCH), Locale.GERMANY,
				ZonedDateTime.parse("2030-07-01T23:00Z[UTC]"), ZonedDateTime.parse("2030-07-01T23:00+02:00"),
				Currency.getInstance("EUR"), URI.create("http://localhost"), Pattern.compile("a+"), new AtomicLong(1),
				OptionalLong.of(1), new int[] { 1 }, new Id("a"), new Sparse(null, null),
				JsonNodeFactory.instance.objectNode().put("count", 1L),
				new Details(Map.of("a", Arrays.asList(1, 0.5, true, null, Map.of("b", "c")))))) {
			assertStored(value.getClass(), value);
		}
		assertStored(type(Map.class, Long.class, String.class), new TreeMap<>(Map.of(10L, "a", 2L, "b")));
		assertStored(type(Set.class, DayOfWeek.class), EnumSet.allOf(DayOfWeek.class));
		assertStored(type(Collection.class, String.class), Set.of("a", "b"));
		assertStored(type(Set.class, Circle.class), new HashSet<>(Arrays.asList(new Circle(1), null)));
		assertStored(type(Set.class, AnnotatedAccount.class),
				Set.of(new AnnotatedAccount("ada", true), new AnnotatedAccount("ada", false)));
	}

	@Test
	void stateThatIsLeftOutOnPurposeAndCyclesAreAccepted() {
		Node parent = new Node();
		Node child = new Node();
		parent.children.add(child);
		child.parent = parent;
		parent.cached = 1;
		parent.ignored = 1;
		parent.ignoredByName = 1;
		parent.ignoredByGetter = 1;
		assertStored(Node.class, parent);
	}

	@Test
	void annotationsThatLeaveStateOutAreFollowed() {
		Pair pair = new Pair("a", "b");
		assertStored(Access.class, new Access(null, null, new Connection(1)));
		assertStored(Renamed.class, new Renamed("a", "b"));
		assertStored(Narrowed.class, new Narrowed(pair, Set.of(pair), Map.of("left", 1, "right", 2)));
		Node child = new Node();
		child.parent = new Node();
		assertStored(Node.class, child);
	}

	@Test
	void sameValueInAnotherFormIsStored() {
		assertStored(Holders.class, new Holders(null, null, null, null));
		assertStored(Calendar.class, Calendar.getInstance(TimeZone.getTimeZone("UTC")));
		assertStored(OffsetDateTime.class, OffsetDateTime.parse("2030-07-01T23:00:00.000000001+02:00"));
		assertStored(JsonNode.class, JsonNodeFactory.instance.objectNode().put("price", new BigDecimal("1.1")));
		assertStored(Details.class, new Details(Map.of("a", 5L, "b", 0.1f, "c", BigInteger.TEN)));
		assertStored(Set.class, Set.of(5L, 6L));
		assertStored(Built.class, new Built.Builder().name("a").build());
		assertStored(Defaults.class, new Defaults());
		assertStored(type(Set.class, Defaults.class), Set.of(new Defaults()));
	}

	@Test
	void settingExemptsAClass() {
		Cached cached = new Cached("a");
		assertStored(Cached.class, cached);
		assertThat(Set.of(cached.hashCode(), cached.toString())).hasSize(2);
		assertStored(Cached.class, cached);
		assertStored(type(Set.class, Cached.class), new HashSet<>(List.of(cached, new Cached("b"))));
	}

	private static Type type(Class<?> container, Class<?>... elements) {
		return ResolvableType.forClassWithGenerics(container, elements).getType();
	}

	private KvValues<Object> values(Type type) {
		return this.context.getBean(KvTemplate.class).values("", ParameterizedTypeReference.<Object>forType(type));
	}

	private Object assertStored(Type type, Object value) {
		values(type).put("stored", value);
		return Objects.requireNonNull(values(type).get("stored"));
	}

	private void assertRefused(Type type, Object value, String... texts) {
		assertThatIllegalArgumentException().isThrownBy(() -> values(type).put("refused", value))
			.withMessageContainingAll(texts);
		assertThat(values(type).entry("refused")).isNull();
	}

	record Details(Map<String, Object> values) {
	}

	record Times(@JsonFormat(pattern = "yyyy-MM-dd HH:mmXXX") ZonedDateTime formatted,
			Map<ZonedDateTime, ZonedDateTime> plain) {
	}

	@JsonDeserialize(as = ColoredLabel.class)
	interface Label<T> {

		T content();

	}

	record ColoredLabel<T>(T content, String color) implements Label<T> {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
	sealed interface Result<T> {

		T value();

	}

	record Success<T>(T value) implements Result<T> {
	}

	record Day(@JsonFormat(pattern = "yy-MM-dd") LocalDate date) {
	}

	@SuppressWarnings("NullableOptional") // as in a class that never sets the field
	record Sparse(@Nullable Optional<String> name, @Nullable JsonNode tree) {
	}

	record Pair(String left, String right) {
	}

	@JsonIgnoreType
	record Connection(int port) {
	}

	record Access(@JsonProperty(access = JsonProperty.Access.WRITE_ONLY) @Nullable String password,
			@JsonProperty(access = JsonProperty.Access.READ_ONLY) @Nullable String id, Connection connection) {
	}

	@JsonIncludeProperties("first")
	record Renamed(@JsonProperty("first") String left, String right) {
	}

	record Narrowed(@JsonIgnoreProperties("left") Pair one, @JsonIncludeProperties("left") Set<Pair> many,
			@JsonIgnoreProperties("left") Map<String, Integer> map) {
	}

	@SuppressWarnings("NullableOptional") // as in a class that never sets the fields
	record Holders(@Nullable OptionalInt small, @Nullable OptionalDouble real, @Nullable AtomicReference<String> text,
			@JsonSetter(nulls = Nulls.AS_EMPTY) @Nullable List<String> list) {
	}

	@JsonDeserialize(builder = Built.Builder.class)
	static final class Built {

		private final String name;

		private Built(String name) {
			this.name = name;
		}

		public String getName() {
			return this.name;
		}

		@JsonPOJOBuilder(withPrefix = "")
		static class Builder {

			private String text = "";

			public Builder name(String name) {
				this.text = name;
				return this;
			}

			public Built build() {
				return new Built(this.text);
			}

		}

	}

	static class Defaults {

		@Nullable List<String> tags;

		@Nullable String title;

		public List<String> getTags() {
			return (this.tags != null) ? this.tags : List.of();
		}

		public String getTitle() {
			return (this.title != null) ? this.title : "none";
		}

	}

	public static class Cached {

		public final String name;

		private int hash;

		private @Nullable String text;

		private @Nullable String upper;

		@JsonCreator
		public Cached(@JsonProperty("name") String name) {
			this.name = name;
		}

		public String getTitle() {
			this.upper = (this.upper != null) ? this.upper : this.name.toUpperCase(Locale.ROOT);
			return this.upper;
		}

		@Override
		public boolean equals(@Nullable Object other) {
			return other instanceof Cached cached && this.name.equals(cached.name);
		}

		@Override
		public int hashCode() {
			this.hash = (this.hash != 0) ? this.hash : this.name.hashCode();
			return this.hash;
		}

		@Override
		public String toString() {
			this.text = (this.text != null) ? this.text : "Cached " + this.name;
			return this.text;
		}

	}

	record Id(@JsonValue String text) {
	}

	@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
	sealed interface Shape {

	}

	record Circle(int radius) implements Shape {
	}

	public static class Account {

		public final String name;

		private final boolean isLocked;

		public Account(String name, boolean isLocked) {
			this.name = name;
			this.isLocked = isLocked;
		}

		public boolean isLocked() {
			return this.isLocked;
		}

	}

	public static class AnnotatedAccount {

		public final String name;

		@JsonProperty
		private final boolean isLocked;

		public AnnotatedAccount(String name, boolean isLocked) {
			this.name = name;
			this.isLocked = isLocked;
		}

		public boolean isLocked() {
			return this.isLocked;
		}

	}

	static class Hidden {

		final int count;

		@JsonCreator
		Hidden(@JsonProperty("count") int count) {
			this.count = count;
		}

	}

	static class Animal {

		public int legs = 4;

	}

	static class Dog extends Animal {

		public boolean barks = true;

	}

	@JsonIgnoreProperties("ignoredByName")
	static class Node {

		final transient Object lock = new Object();

		@JsonManagedReference
		public List<Node> children = new ArrayList<>();

		@JsonBackReference
		public @Nullable Node parent;

		transient int cached;

		@JsonIgnore
		int ignored;

		int ignoredByName;

		int ignoredByGetter;

		@JsonIgnore
		public int getIgnoredByGetter() {
			return this.ignoredByGetter;
		}

		public UUID getDerived() {
			return UUID.randomUUID();
		}

	}

}
