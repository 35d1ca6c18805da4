package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Type;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

import dev.kvserver.client.value.KvCodec;

import org.springframework.core.ResolvableType;
import org.springframework.util.LinkedCaseInsensitiveMap;
import org.springframework.util.LinkedMultiValueMap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** The fields of a class count, whatever its JSON looks like. */
class RoundTripTests {

	private static final Function<Type, KvCodec<?>> CODECS = JsonCodec.codecs(() -> JsonMapper.builder()
		.addModule(new SimpleModule().addSerializer(Price.class, ToStringSerializer.instance))
		.build());

	@Test
	void fieldOfCollectionIsNamed() {
		Page page = new Page();
		page.add("a");
		assertStored(Page.class, page);
		page.total = 7;
		assertRefused(Page.class, page, "'total' of " + Page.class.getName(), "not stored field by field");
		assertRefused(type(List.class, String.class), page, "'total'", "java.util.ArrayList");
		assertRefused(Page[].class, new Page[] { page }, "'total'");
		assertRefused(type(Optional.class, Page.class), Optional.of(page), "'total'");
		assertRefused(type(Set.class, Page.class), Set.of(page), "'total'");
		Scores scores = new Scores();
		scores.round++;
		assertRefused(Scores.class, scores, "'round'");
		Window window = new Window();
		window.offset = 1;
		assertRefused(Window.class, window, "'offset'");
	}

	@Test
	void implementationOfCollectionIsNoState() {
		Window window = new Window();
		window.add("a");
		window.set(0, "b");
		assertStored(Window.class, window);
		assertStored(type(List.class, String.class), window);
		assertStored(type(List.class, String.class), ImmutableList.of("a", "b"));
		assertStored(type(Set.class, String.class), ImmutableSet.of("a"));
		Map<String, String> row = new LinkedCaseInsensitiveMap<>();
		row.put("Name", "a");
		assertStored(type(Map.class, String.class, String.class), row);
		assertStored(type(LinkedMultiValueMap.class, String.class, String.class),
				new LinkedMultiValueMap<>(Map.of("a", List.of("b"))));
	}

	@Test
	void fieldThatSerializerLeavesOutIsNamed() {
		Price price = new Price("5");
		assertStored(Price.class, price);
		price.currency = "USD";
		assertRefused(Price.class, price, "'currency' of " + Price.class.getName());
		assertRefused(Link.class, new Link("a#b"), "'text'");
		assertRefused(type(Set.class, Link.class), Set.of(new Link("a"), new Link("b#c")), "'text'");
	}

	@Test
	void equalsHidesNoField() {
		assertStored(type(Map.class, Sku.class, String.class), Map.of(Sku.of("a"), "b"));
		assertRefused(Sku.class, new Sku("a", "label"), "'label'");
		assertRefused(type(Map.class, Sku.class, String.class), Map.of(new Sku("a", "label"), "b"), "'label'");
		assertRefused(type(Map.Entry.class, String.class, Sku.class), Map.entry("a", new Sku("a", "label")), "'label'");
		assertRefused(Date.class, Timestamp.from(Instant.ofEpochSecond(1, 1)), "java.sql.Timestamp");
		assertStored(Date.class, new Timestamp(1));
	}

	@Test
	void entryOfLibraryIsComparedByItsContent() {
		assertStored(type(Map.Entry.class, String.class, String.class), new Pair<>("a", "b"));
		assertRefused(type(Map.Entry.class, String.class, Sku.class), new Pair<>("a", new Sku("a", "label")),
				"'label'");
	}

	@Test
	void timestampWithMicrosecondsHasARemedyThatWorks() {
		Instant time = Instant.ofEpochSecond(1, 1_000);
		assertRefused(Date.class, Timestamp.from(time), "milliseconds", "Instant");
		assertRefused(Timestamp.class, Timestamp.from(time), "milliseconds", "Instant");
		assertStored(Instant.class, time);
		assertStored(LocalDateTime.class, Timestamp.from(time).toLocalDateTime());
	}

	@Test
	void cachesOfClassWithSerializerAreNoState() {
		Link link = new Link("a");
		assertThat(link.getTitle()).isEqualTo("A");
		assertStored(Link.class, link);
		assertStored(type(Map.Entry.class, String.class, Link.class), Map.entry("a", link));
	}

	@Test
	void queueKeepsItsOrderOrIsRefused() {
		Queue<Integer> queue = new PriorityQueue<>(Comparator.reverseOrder());
		queue.add(1);
		assertRefused(type(PriorityQueue.class, Integer.class), queue, "no comparator");
		assertStored(type(PriorityQueue.class, Integer.class), new PriorityQueue<>(List.of(3, 1, 2)));
	}

	@Test
	void fieldOfClassThatCannotBeCreatedIsNamed() {
		assertRefused(Door.class, new Door(true), "'isLocked' of " + Door.class.getName(), "@JsonProperty");
		assertRefused(type(List.class, Door.class), List.of(new Door(true)), "'isLocked' of " + Door.class.getName());
		assertStored(AnnotatedDoor.class, new AnnotatedDoor(true));
	}

	@Test
	void constantsAndSpecialNumbersAreStored() {
		for (Object value : List.of(-0.0, -0.0f, new double[] { Double.NaN, -0.0, Double.NEGATIVE_INFINITY },
				Period.of(1, 14, 3), YearMonth.of(2030, 1), LocalTime.MAX, ZoneOffset.ofHours(2))) {
			assertStored(value.getClass(), value);
		}
		assertStored(Sign.class, Sign.MINUS);
		assertStored(type(Map.class, Sign.class, Sign.class), Map.of(Sign.MINUS, Sign.PLUS));
	}

	private static Type type(Class<?> container, Class<?>... elements) {
		return ResolvableType.forClassWithGenerics(container, elements).getType();
	}

	@SuppressWarnings("unchecked") // each caller passes a value of the type
	private static void assertStored(Type type, Object value) {
		KvCodec<Object> codec = (KvCodec<Object>) CODECS.apply(type);
		assertThat(codec.decode(codec.encode(value))).isNotNull();
	}

	private static void assertRefused(Type type, Object value, String... texts) {
		assertThatIllegalArgumentException().isThrownBy(() -> assertStored(type, value))
			.withMessageContainingAll(texts);
	}

	@SuppressWarnings("serial") // only written as JSON
	static class Page extends ArrayList<String> {

		int total;

	}

	@SuppressWarnings("serial") // only written as JSON
	static class Scores extends HashMap<String, Integer> {

		private int round;

		@Override
		public String toString() {
			return "Round " + this.round;
		}

	}

	static class Window extends AbstractList<String> {

		private final List<String> items = new ArrayList<>();

		private int offset;

		protected int replacements;

		public int getOffset() {
			return this.offset;
		}

		@Override
		public boolean add(String item) {
			return this.items.add(item);
		}

		@Override
		public String set(int index, String item) {
			this.replacements++;
			return this.items.set(index, item);
		}

		@Override
		public String get(int index) {
			return this.items.get(index);
		}

		@Override
		public int size() {
			return this.items.size();
		}

	}

	record Pair<K, V>(K getKey, V getValue) implements Map.Entry<K, V> {

		@Override
		public V setValue(V value) {
			throw new UnsupportedOperationException();
		}

	}

	static class Price {

		private final String amount;

		String currency = "EUR";

		@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
		Price(String amount) {
			this.amount = amount;
		}

		@Override
		public String toString() {
			return this.amount;
		}

	}

	static class Link {

		private final String text;

		private @Nullable String title;

		@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
		Link(String text) {
			this.text = text;
		}

		@JsonValue
		public String getText() {
			return this.text.replaceAll("#.*", "");
		}

		public String getTitle() {
			this.title = (this.title != null) ? this.title : this.text.toUpperCase(Locale.ROOT);
			return this.title;
		}

	}

	record Sku(@JsonValue String id, String label) {

		@JsonCreator(mode = JsonCreator.Mode.DELEGATING)
		static Sku of(String id) {
			return new Sku(id, "");
		}

		@Override
		public boolean equals(@Nullable Object other) {
			return other instanceof Sku sku && this.id.equals(sku.id);
		}

		@Override
		public int hashCode() {
			return this.id.hashCode();
		}

	}

	public static class Door {

		private final boolean isLocked;

		public Door(boolean isLocked) {
			this.isLocked = isLocked;
		}

		public boolean isLocked() {
			return this.isLocked;
		}

	}

	public static class AnnotatedDoor {

		@JsonProperty
		private final boolean isLocked;

		public AnnotatedDoor(boolean isLocked) {
			this.isLocked = isLocked;
		}

		public boolean isLocked() {
			return this.isLocked;
		}

	}

	enum Sign {

		PLUS, MINUS {
			@Override
			public String toString() {
				return "-";
			}
		}

	}

}
