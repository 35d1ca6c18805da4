package dev.kvserver.spring.boot.internal.codec;

import java.math.BigDecimal;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import dev.kvserver.spring.boot.internal.codec.StoredFields.Layout;
import dev.kvserver.spring.boot.internal.codec.StoredFields.StoredField;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.ObjectUtils;

/**
 * Remembers which classes have passed the {@link ValueCheck} at which place in the values
 * of one type, since reading each value back would make a write much slower.
 * <p>
 * Whether a part comes back mostly depends on its class and its place alone. A value
 * whose parts have all been seen at their places therefore needs no check. Parts for
 * which the content matters are never remembered, but a time with a format is read back
 * alone. Zero, {@code false} and an empty text say nothing about other values, since they
 * would also come back if they were lost. Thread-safe.
 */
final class CheckedShapes {

	/** A value of each simple class, which a custom format would hardly keep. */
	private static final List<Object> SAMPLES = List.of(" <\u00c4 & \u00df> ", true, 'c', Byte.MIN_VALUE,
			Short.MIN_VALUE, Integer.MIN_VALUE, Long.MIN_VALUE + 1, Math.PI, 0.1234567f,
			new BigDecimal("0.12345678901234567890"), new UUID(1, 2), Currency.getInstance("EUR"), new byte[] { 1 },
			URI.create("http://a/b?c=%20#d"), Date.from(Instant.ofEpochMilli(-1)), Year.of(1930), YearMonth.of(1930, 2),
			Period.of(1, 13, 40), Duration.ofSeconds(1, 1), Instant.ofEpochSecond(-1, 1), LocalDate.of(1930, 1, 2),
			LocalTime.of(13, 2, 3, 4), LocalDateTime.parse("1930-01-02T13:04:05.000000006"),
			OffsetDateTime.parse("1930-01-02T13:04:05.000000006+01:30"),
			ZonedDateTime.parse("1930-01-02T13:04:05.000000006+01:00[Europe/Berlin]"));

	private static final int MAX_DEPTH = 32;

	private static final int MAX_SHAPES = 10_000;

	/** Far below the limit of Jackson's parser. */
	private static final int MAX_KEY_CHARS = 1_000;

	/**
	 * A double has so many digits, so a longer decimal can come back as another class.
	 */
	private static final int MAX_DECIMAL_DIGITS = 15;

	private final StoredFields fields;

	private final Set<Class<?>> simple;

	private final Place root = new Place();

	private final AtomicInteger size = new AtomicInteger();

	CheckedShapes(StoredFields fields, Set<Class<?>> simple) {
		this.fields = fields;
		this.simple = simple;
	}

	/** Returns the simple classes that the application's modules do not round or cut. */
	static Set<Class<?>> simpleClasses(JsonMapper mapper) {
		return SAMPLES.stream()
			.filter((sample) -> comesBack(mapper, sample))
			.map(Object::getClass)
			.collect(Collectors.toUnmodifiableSet());
	}

	private static boolean comesBack(JsonMapper mapper, Object sample) {
		try {
			return Objects.deepEquals(sample, mapper.readValue(mapper.writeValueAsBytes(sample), sample.getClass()));
		}
		catch (RuntimeException ex) {
			return false;
		}
	}

	boolean contains(Object value) {
		return visit(this.root, value, 0, false);
	}

	/** Remembers the parts of a value that has passed the check. */
	void add(Object value) {
		visit(this.root, value, 0, true);
	}

	private boolean visit(Place place, @Nullable Object value, int depth, boolean adds) {
		if (value == null) {
			return true;
		}
		Shape shape = place.find(value);
		if (shape == null && adds && this.size.get() < MAX_SHAPES) {
			this.size.incrementAndGet();
			shape = place.add(describe(value));
		}
		if (shape == null || depth > MAX_DEPTH) {
			return false;
		}
		Place[] places = shape.places();
		return switch (shape.kind()) {
			case SIMPLE -> true;
			case ELEMENTS -> ValueCheck.comparatorOf(value) == null && visitAll(places[0],
					(value instanceof Object[] array) ? Arrays.asList(array) : (Collection<?>) value, depth, adds);
			case MAP -> ValueCheck.comparatorOf(value) == null && visitMap(places, (Map<?, ?>) value, depth, adds);
			case OPTIONAL -> visit(places[0], ((Optional<?>) value).orElse(null), depth + 1, adds);
			case FIELDS -> visitFields(shape, value, depth, adds);
			case OTHER -> false;
		};
	}

	private boolean visitAll(Place place, Collection<?> elements, int depth, boolean adds) {
		for (Object element : elements) {
			if (!(place.hasSimple(element) || visit(place, element, depth + 1, adds))) {
				return false;
			}
		}
		return true;
	}

	private boolean visitMap(Place[] places, Map<?, ?> map, int depth, boolean adds) {
		for (Map.Entry<?, ?> entry : map.entrySet()) {
			Object key = entry.getKey();
			Object value = entry.getValue();
			if (!isOrdinaryKey(key) || !(places[0].hasSimple(key) || visit(places[0], key, depth + 1, adds))
					|| !(places[1].hasSimple(value) || visit(places[1], value, depth + 1, adds))) {
				return false;
			}
		}
		return true;
	}

	private boolean visitFields(Shape shape, Object owner, int depth, boolean adds) {
		for (int index = 0; index < shape.places().length; index++) {
			StoredField field = shape.fields()[index];
			Object value = field.of(owner);
			Place place = shape.places()[index];
			if (value != null && ((!field.plain() && !keepsItsFormat(field, value))
					|| !(place.hasSimple(value) || visit(place, value, depth + 1, adds)))) {
				return false;
			}
		}
		return true;
	}

	private static boolean keepsItsFormat(StoredField field, Object value) {
		JsonMapper formatter = field.formatter();
		return formatter != null && comesBack(formatter, value);
	}

	/**
	 * Whether the class of a value has several variants. This is remembered, since a
	 * failing test for an interface costs more than reading a field.
	 */
	private static boolean varies(Object value) {
		return value instanceof CharSequence || value instanceof Number || value instanceof Enum
				|| value instanceof Boolean || value instanceof Collection || value instanceof Map
				|| value instanceof Optional || value.getClass().isArray();
	}

	/** Tells apart the values of one class that can fare differently. */
	private static int variant(Object value) {
		if (value instanceof String text) {
			return text.isEmpty() ? 0 : 1;
		}
		if (value instanceof Integer number) {
			return (number == 0) ? 0 : 1;
		}
		if (value instanceof Long number) {
			return (number == 0) ? 0 : 1;
		}
		if (value instanceof Boolean flag) {
			return flag ? 1 : 0;
		}
		return rareVariant(value);
	}

	/** Kept apart, so that the JIT inlines the common classes. */
	@SuppressWarnings("EnumOrdinal") // never stored
	private static int rareVariant(Object value) {
		if (value instanceof Number number) {
			if (!isOrdinary(value)) {
				return -1;
			}
			return ((value instanceof BigDecimal decimal) ? decimal.signum() == 0 : number.doubleValue() == 0) ? 0 : 1;
		}
		if (value instanceof Enum<?> constant) {
			return constant.ordinal();
		}
		return ObjectUtils.isEmpty(value) ? 0 : 1;
	}

	private static boolean isOrdinary(Object value) {
		if (value instanceof BigDecimal decimal) {
			return decimal.precision() <= MAX_DECIMAL_DIGITS && Math.abs(decimal.scale()) <= MAX_DECIMAL_DIGITS;
		}
		return !(value instanceof Double || value instanceof Float) || Double.isFinite(((Number) value).doubleValue());
	}

	private static boolean isOrdinaryKey(@Nullable Object key) {
		if (key instanceof String text) {
			for (int index = 0; index < text.length(); index++) {
				if (Character.isSurrogate(text.charAt(index))) {
					return false;
				}
			}
			return text.length() <= MAX_KEY_CHARS;
		}
		return key instanceof Integer || key instanceof Long || key instanceof Enum || key instanceof UUID;
	}

	private Shape describe(Object value) {
		Class<?> type = value.getClass();
		boolean closed = StoredFields.isClosed(type);
		if (this.simple.contains(type) || value instanceof Enum
				|| (type.isArray() && type.getComponentType().isPrimitive())) {
			return shape(value, isOrdinary(value) ? Kind.SIMPLE : Kind.OTHER, 0, List.of());
		}
		if (value instanceof Collection || value instanceof Object[]) {
			return shape(value, Kind.ELEMENTS, 1, List.of());
		}
		if (value instanceof Map) {
			return shape(value, Kind.MAP, 2, List.of());
		}
		if (value instanceof Optional) {
			return shape(value, Kind.OPTIONAL, 1, List.of());
		}
		Layout layout = (closed || ValueCheck.isProxy(type)) ? null : this.fields.of(type);
		return (layout != null && layout.plain()) ? shape(value, Kind.FIELDS, layout.fields().size(), layout.fields())
				: shape(value, Kind.OTHER, 0, List.of());
	}

	private static Shape shape(Object value, Kind kind, int parts, List<StoredField> fields) {
		Place[] places = new Place[parts];
		Arrays.setAll(places, (index) -> new Place());
		return new Shape(value.getClass(), varies(value), variant(value), kind, fields.toArray(StoredField[]::new),
				places);
	}

	private enum Kind {

		SIMPLE, ELEMENTS, MAP, OPTIONAL, FIELDS, OTHER

	}

	/** A class that was seen at a place, with the places of its parts. */
	@SuppressWarnings("ArrayRecordComponent") // never compared or changed
	private record Shape(Class<?> type, boolean varies, int variant, Kind kind, StoredField[] fields, Place[] places) {

	}

	/** A path from the root of a value. All elements of a collection have the same. */
	private static final class Place {

		private volatile Shape[] shapes = {};

		/** Sums up the shapes of the first simple class. Few places have a second. */
		private volatile Variants simple = Variants.NONE;

		@Nullable Shape find(Object value) {
			for (Shape shape : this.shapes) {
				if (shape.type() == value.getClass() && (!shape.varies() || shape.variant() == variant(value))) {
					return shape;
				}
			}
			return null;
		}

		/**
		 * Spares most parts the search and the recursive call, which the JIT does not
		 * inline. If this returns {@code false}, the place may still have the shape.
		 */
		boolean hasSimple(@Nullable Object value) {
			return value != null && this.simple.contains(value);
		}

		synchronized Shape add(Shape shape) {
			Shape[] more = Arrays.copyOf(this.shapes, this.shapes.length + 1);
			more[more.length - 1] = shape;
			this.shapes = more;
			this.simple = this.simple.with(shape);
			return shape;
		}

	}

	/** Variants of one simple class, with a bit for each of the first 64. */
	private record Variants(@Nullable Class<?> type, boolean varies, long bits) {

		static final Variants NONE = new Variants(null, false, 0);

		boolean contains(Object value) {
			return value.getClass() == this.type && (!this.varies || (this.bits & bit(variant(value))) != 0);
		}

		Variants with(Shape shape) {
			return (shape.kind() == Kind.SIMPLE && (this.type == null || this.type == shape.type()))
					? new Variants(shape.type(), shape.varies(), this.bits | bit(shape.variant())) : this;
		}

		private static long bit(int variant) {
			return (variant >= 0 && variant < Long.SIZE) ? 1L << variant : 0;
		}

	}

}
