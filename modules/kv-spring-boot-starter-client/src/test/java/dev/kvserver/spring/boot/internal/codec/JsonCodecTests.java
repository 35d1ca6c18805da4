package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvTemplateAutoConfiguration;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** A value is either refused, or comes back as it was written. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JsonCodecTests {

	private static final BigDecimal EXACT = new BigDecimal("0.12345678901234567890");

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	JsonCodecTests() {
		TestPropertyValues.of("kv.client.request-timeout=1m").applyTo(this.context);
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
		assertRefused(Day.class, new Day(LocalDate.of(1930, 1, 1)), "'date'");
		assertRefused(type(List.class, Account.class), List.of(new Account("ada", false), new Account("ada", true)),
				"'isLocked'");
		assertRefused(type(Set.class, Account.class), Set.of(new Account("ada", true)), "'isLocked'");
		assertRefused(type(Optional.class, Account.class), Optional.of(new Account("ada", true)), "'isLocked'");
		assertRefused(Account[].class, new Account[] { new Account("ada", true) }, "'isLocked'");
		assertStored(AnnotatedAccount.class, new AnnotatedAccount("ada", true));
	}

	@Test
	void typeThatWouldChangeIsNamed() {
		assertRefused(Details.class, new Details(Map.of("price", EXACT)), "'values'",
				"a java.lang.Double in place of a java.math.BigDecimal");
		assertRefused(Details.class, new Details(Map.of("count", 1L)), "java.lang.Long");
		assertRefused(Details.class, new Details(Map.of("at", Instant.EPOCH)), "java.time.Instant");
		assertRefused(Map.class, Map.of(1, "one"), "other keys");
		assertRefused(JsonNode.class, JsonNodeFactory.instance.objectNode().put("price", EXACT), "another value");
		assertRefused(Animal.class, new Dog(), Dog.class.getName(), "@JsonTypeInfo");
		assertStored(type(Map.class, String.class, BigDecimal.class), Map.of("price", EXACT));
		assertStored(Shape.class, new Circle(1));
	}

	@Test
	void valueThatCouldNotBeReadAtAllIsRefused() {
		assertRefused(Comparable.class, LocalDate.of(2030, 1, 1), "Its JSON cannot be read");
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
	void elementsWithoutEqualsAreNotComparedWithAllOthers() {
		Set<Item> items = new HashSet<>();
		for (int id = 0; id < 1000; id++) {
			items.add(new Item(new Counted("same"), id));
		}
		assertStored(type(Set.class, Item.class), items);
		assertThat(Counted.comparisons).hasValueBetween(1000, 2000);
	}

	private static Type type(Class<?> container, Class<?>... elements) {
		return ResolvableType.forClassWithGenerics(container, elements).getType();
	}

	private KvValues<Object> values(Type type) {
		return this.context.getBean(KvTemplate.class).values("", ParameterizedTypeReference.<Object>forType(type));
	}

	private void assertStored(Type type, Object value) {
		values(type).put("stored", value);
		assertThat(values(type).get("stored")).isNotNull();
	}

	private void assertRefused(Type type, Object value, String... texts) {
		assertThatIllegalArgumentException().isThrownBy(() -> values(type).put("refused", value))
			.withMessageContainingAll(texts);
		assertThat(values(type).entry("refused")).isNull();
	}

	record Details(Map<String, Object> values) {
	}

	record Day(@JsonFormat(pattern = "yy-MM-dd") LocalDate date) {
	}

	@SuppressWarnings("NullableOptional") // as in a class that never sets the field
	record Sparse(@Nullable Optional<String> name, @Nullable JsonNode tree) {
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

	record Counted(@JsonValue String text) {

		static final AtomicLong comparisons = new AtomicLong();

		@Override
		public boolean equals(@Nullable Object other) {
			comparisons.incrementAndGet();
			return other instanceof Counted counted && this.text.equals(counted.text);
		}

		@Override
		public int hashCode() {
			return this.text.hashCode();
		}

	}

	public static class Item {

		public final Counted counted;

		public final int id;

		public Item(Counted counted, int id) {
			this.counted = counted;
			this.id = id;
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

		final Object lock = new Object();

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
