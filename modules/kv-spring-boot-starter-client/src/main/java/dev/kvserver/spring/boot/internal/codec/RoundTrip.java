package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.temporal.Temporal;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import dev.kvserver.spring.boot.internal.codec.BeanFields.StateField;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Compares a value with the copy that was read from its JSON. Thread-safe.
 * <p>
 * {@code equals} cannot do that: many classes have none, or one that only compares an id.
 * Neither can the JSON of the copy, which lacks the same fields as that of the value. So
 * beans are compared field by field, and containers by their elements, whatever their
 * implementation is.
 * <p>
 * The fields of containers and of classes with a serializer of their own count, too. But
 * many of those come from libraries, which keep the same content in different ways. So if
 * the elements or {@code equals} vouch for the content, only visible fields are compared.
 */
final class RoundTrip {

	private static final String LOST = "another value. Give it a getter, and a setter or a constructor parameter of "
			+ "the same name, or annotate the field with @JsonProperty, without an access. If it need not be stored, "
			+ "make it transient, or annotate it with @JsonIgnore";

	private static final String NOT_WRITTEN = "another value, since its class is not stored field by field. Store "
			+ "a class that has the collection or the value in a field, or let its serializer write all fields. If "
			+ "it need not be stored, make it transient";

	private static final Set<Class<?>> BOXES = Set.of(Byte.class, Short.class, Integer.class, Long.class,
			BigInteger.class, Float.class, Double.class);

	private final JsonMapper mapper;

	private final BeanFields fields;

	RoundTrip(JsonMapper mapper, BeanFields fields) {
		this.mapper = mapper;
		this.fields = fields;
	}

	/**
	 * Describes the first difference, or returns {@code null} if there is none. The text
	 * has no values, since they may be secret.
	 */
	@Nullable String difference(Object written, @Nullable Object read) {
		Difference found = new Comparison().compare(written, read, StateField.ALL);
		if (found == null) {
			return null;
		}
		Field field = found.field();
		return ((field != null) ? "The field " + name(field) : "It") + " would have " + found.outcome();
	}

	/** Describes why there is no copy, with the fields that this concerns. */
	String failure(JacksonException ex) {
		Class<?> target = (ex instanceof MismatchedInputException input) ? input.getTargetType()
				: (ex instanceof InvalidDefinitionException definition && definition.getType() != null)
						? definition.getType().getRawClass() : null;
		String problem = "Its JSON cannot be read: " + ex.getMessage();
		if (target == null || !this.fields.isBean(target) || state(target).isEmpty()) {
			// Jackson's message has the path to a field whose value it cannot read.
			return problem;
		}
		return "Jackson cannot create an object with "
				+ state(target).stream()
					.map((each) -> "the field " + name(each.field()))
					.collect(Collectors.joining(", "))
				+ ". Give each a constructor parameter of the same name, and annotate the field with @JsonProperty. "
				+ problem;
	}

	private static String name(Field field) {
		return "'" + field.getName() + "' of " + field.getDeclaringClass().getName();
	}

	private List<StateField> state(Class<?> type) {
		return this.fields.of(type, this.mapper.serializationConfig());
	}

	/**
	 * Tells whether a class such as {@code ArrayList} or {@code Date} keeps the content,
	 * so that all fields of the subclass are additions to it.
	 */
	private static boolean inheritsContent(Class<?> type) {
		return BeanFields.isClosed(type) ? type != Object.class && !Modifier.isAbstract(type.getModifiers())
				: inheritsContent(type.getSuperclass());
	}

	/** Jackson reads {@code null} as an empty holder, or as a node. */
	private static @Nullable Object unwrap(@Nullable Object value) {
		if (value instanceof Optional<?> optional) {
			return unwrap(optional.orElse(null));
		}
		if (value instanceof AtomicReference<?> reference) {
			return unwrap(reference.get());
		}
		boolean empty = (value instanceof JsonNode node && (node.isNull() || node.isMissingNode()))
				|| (value instanceof OptionalInt small && small.isEmpty())
				|| (value instanceof OptionalLong large && large.isEmpty())
				|| (value instanceof OptionalDouble real && real.isEmpty());
		return empty ? null : value;
	}

	private static boolean hasOwnOrder(Object value) {
		Comparator<?> order = (value instanceof SortedMap<?, ?> map) ? map.comparator()
				: (value instanceof SortedSet<?> set) ? set.comparator()
						: (value instanceof PriorityQueue<?> queue) ? queue.comparator() : null;
		return order != null && !order.equals(Comparator.naturalOrder());
	}

	private static boolean isEmptyContainer(@Nullable Object value) {
		return value != null && !(value instanceof CharSequence) && ObjectUtils.isEmpty(value);
	}

	/**
	 * Jackson chooses the box of a number that is declared as {@code Object}. A
	 * {@code BigDecimal} in a {@code Double} is never the same, since it would lose its
	 * scale at once, and digits with the next calculation.
	 */
	private static boolean isSameInAnotherForm(Object written, Object read) {
		if (written instanceof Calendar time && read instanceof Calendar copy) {
			return time.getTimeInMillis() == copy.getTimeInMillis();
		}
		return BOXES.contains(written.getClass()) && BOXES.contains(read.getClass())
				&& written.toString().equals(read.toString());
	}

	/** A {@code Date} equals a {@code Timestamp} that has more digits. */
	private static boolean losesDigits(Object written, Object read) {
		// The first test keeps other values from needing the module java.sql.
		return written instanceof Date && written instanceof Timestamp time && time.getNanos() % 1_000_000 != 0
				&& !time.equals(read);
	}

	private static boolean isEqual(Object written, Object read) {
		return Objects.deepEquals(read, written) || isSameInAnotherForm(written, read);
	}

	/** Lets a bean fill the fields in which it caches results, such as its hash. */
	@SuppressWarnings("ReturnValueIgnored") // only the effect is needed
	private static void fillCaches(Object bean, StateField field, JsonMapper mapper) {
		try {
			if (field.getter() != null) {
				field.getter().getValue(bean);
			}
			mapper.writeValueAsBytes(bean);
			bean.hashCode();
			bean.toString();
		}
		catch (RuntimeException | StackOverflowError ex) {
			// Such methods fail for cycles and lost fields. The comparison decides.
		}
	}

	private static @Nullable Difference lostUnless(boolean same) {
		return same ? null : new Difference(null, LOST);
	}

	private static String otherClass(Object written, Object read) {
		return "a " + read.getClass().getName() + " in place of a " + written.getClass().getName()
				+ ". Declare that type, or name the subtypes with @JsonTypeInfo";
	}

	/** The innermost field that differs, if there is one, and what it would have. */
	private record Difference(@Nullable Field field, String outcome) {
	}

	private final class Comparison {

		/** The beans that are the same, or are being compared. That ends cycles. */
		private final IdentityHashMap<Object, Object> pairs = new IdentityHashMap<>();

		/** The selection passes through containers to the next beans, as in Jackson. */
		@SuppressWarnings("ReferenceEquality") // constants, and what both objects share
		@Nullable Difference compare(@Nullable Object writtenOrEmpty, @Nullable Object readOrEmpty,
				Predicate<Set<String>> selection) {
			Object written = unwrap(writtenOrEmpty);
			Object read = unwrap(readOrEmpty);
			if (written == null || read == null) {
				return lostUnless(written == null && (read == null || isEmptyContainer(read)));
			}
			if (written == read || (written instanceof Enum && read instanceof Enum)) {
				return lostUnless(written == read);
			}
			if (hasOwnOrder(written) && !hasOwnOrder(read)) {
				return new Difference(null, "no comparator. Store a list or a plain map, and sort it after reading");
			}
			if (written instanceof Map<?, ?> map && read instanceof Map<?, ?> copy) {
				Difference found = compareMaps(map, copy, selection);
				return (found != null) ? found : compareAdditions(written, read, selection);
			}
			if (written instanceof Collection<?> all && read instanceof Collection<?> copy) {
				Difference found = (copy instanceof Set) ? compareInAnyOrder(all, copy, selection)
						: compareInOrder(all, copy, selection);
				return (found != null) ? found : compareAdditions(written, read, selection);
			}
			if (written instanceof Object[] all && read instanceof Object[] copy) {
				return compareInOrder(Arrays.asList(all), Arrays.asList(copy), selection);
			}
			if (written instanceof JsonNode tree && read instanceof JsonNode copy) {
				return lostUnless(tree.equals((leaf, other) -> isSameLeaf(leaf, other) ? 0 : 1, copy));
			}
			if (written instanceof Map.Entry<?, ?> entry && read instanceof Map.Entry<?, ?> copy
					&& BeanFields.isClosed(read.getClass())) {
				Difference found = compareEntries(entry, copy, selection);
				return (found != null) ? found : compareAdditions(written, read, selection);
			}
			return compareObjects(written, read, selection);
		}

		private @Nullable Difference compareObjects(Object written, Object read, Predicate<Set<String>> selection) {
			Class<?> type = written.getClass();
			BeanFields fields = RoundTrip.this.fields;
			if (losesDigits(written, read)) {
				return new Difference(null, "only the milliseconds of a java.sql.Timestamp. Declare it as an Instant "
						+ "or a LocalDateTime");
			}
			if (!fields.isBean(type) && isEqual(written, read)) {
				return compareAdditions(written, read, selection);
			}
			if (type != read.getClass()) {
				return new Difference(null, otherClass(written, read));
			}
			List<StateField> state = state(type);
			Difference found = compareFields(state, written, read, selection, false);
			boolean complete = !state.isEmpty() && !inheritsContent(type) && !hasEquals(written);
			if (found != null || complete || fields.isBean(type)) {
				return found;
			}
			// The last resort for a class without equals, such as AtomicLong. Writing
			// it can show that it is a bean, in a field that Jackson does not see.
			boolean sameJson = json(written).equals(json(read));
			return lostUnless(fields.isBean(type) || (sameJson && !hasEquals(written)));
		}

		/** Compares what two objects with the same content have besides it. */
		private @Nullable Difference compareAdditions(Object written, Object read, Predicate<Set<String>> selection) {
			Class<?> type = written.getClass();
			if (BeanFields.isClosed(type)) {
				return null;
			}
			boolean all = inheritsContent(type) || RoundTrip.this.fields.isBean(type);
			boolean container = written instanceof Collection || written instanceof Map || written instanceof Map.Entry;
			if (!all && type != read.getClass() && container) {
				// It is one of many implementations of the declared interface.
				return null;
			}
			List<StateField> state = state(type).stream()
				.filter((field) -> (all || field.visible()) && selection.test(field.names()))
				.toList();
			for (StateField field : state) {
				if (!field.field().getDeclaringClass().isInstance(read)) {
					return new Difference(field.field(), "no place, with " + otherClass(written, read));
				}
			}
			return compareFields(state, written, read, selection, !all);
		}

		private @Nullable Difference compareEntries(Map.Entry<?, ?> written, Map.Entry<?, ?> read,
				Predicate<Set<String>> selection) {
			Difference found = compare(written.getKey(), read.getKey(), StateField.ALL);
			return (found != null) ? found : compare(written.getValue(), read.getValue(), selection);
		}

		private @Nullable Difference compareMaps(Map<?, ?> written, Map<?, ?> read, Predicate<Set<String>> selection) {
			// The keys of a sorted map must not be compared with those of another type.
			Map<@Nullable Object, Map.Entry<?, ?>> copy = new HashMap<>();
			read.forEach((key, value) -> copy.put(key, new SimpleImmutableEntry<>(key, value)));
			for (Map.Entry<?, ?> entry : written.entrySet()) {
				Difference found = null;
				Map.Entry<?, ?> match = copy.remove(entry.getKey());
				if (match != null) {
					found = compareEntries(entry, match, selection);
				}
				else if (selection.test(Set.of(BeanFields.stem(String.valueOf(entry.getKey()))))) {
					found = new Difference(null, "other keys. Declare their type, which needs an equals method");
				}
				if (found != null) {
					return found;
				}
			}
			return lostUnless(copy.isEmpty());
		}

		private @Nullable Difference compareInOrder(Collection<?> written, Collection<?> read,
				Predicate<Set<String>> selection) {
			Difference found = lostUnless(written.size() == read.size());
			Iterator<?> copies = read.iterator();
			for (Iterator<?> all = written.iterator(); found == null && all.hasNext() && copies.hasNext();) {
				found = compare(all.next(), copies.next(), selection);
			}
			return found;
		}

		/** Only elements without an equal one are searched for, which takes longer. */
		private @Nullable Difference compareInAnyOrder(Collection<?> written, Collection<?> read,
				Predicate<Set<String>> selection) {
			Map<@Nullable Object, @Nullable Object> copies = new HashMap<>();
			read.forEach((copy) -> copies.put(copy, copy));
			Difference found = lostUnless(written.size() == read.size());
			Deque<Object> unmatched = new ArrayDeque<>();
			for (Iterator<?> all = written.iterator(); found == null && all.hasNext();) {
				Object each = all.next();
				if (each == null || copies.containsKey(each)) {
					found = compare(each, copies.remove(each), selection);
				}
				else {
					unmatched.add(each);
				}
			}
			Map<Integer, List<@Nullable Object>> similar = new HashMap<>();
			for (Object copy : copies.values()) {
				similar.computeIfAbsent(hashOfSimpleFields(copy, selection), (hash) -> new ArrayList<>()).add(copy);
			}
			while (found == null && !unmatched.isEmpty()) {
				Object each = unmatched.remove();
				found = removeCopy(each, similar.getOrDefault(hashOfSimpleFields(each, selection), List.of()),
						selection);
				// The copy has another hash if a getter or a cache has changed a field.
				for (Iterator<List<@Nullable Object>> all = similar.values().iterator(); found != null
						&& all.hasNext();) {
					List<@Nullable Object> others = all.next();
					found = others.isEmpty() ? found : removeCopy(each, others, selection);
				}
			}
			return found;
		}

		/** Mostly the same for a bean and its copy, so that few pairs are compared. */
		private int hashOfSimpleFields(@Nullable Object element, Predicate<Set<String>> selection) {
			Object bean = unwrap(element);
			List<StateField> state = (bean != null) ? state(bean.getClass()) : List.of();
			if (bean == null || state.isEmpty()) {
				return (bean instanceof Number) ? bean.toString().hashCode() : 0;
			}
			int hash = 0;
			for (StateField field : state) {
				Object value = selection.test(field.names()) ? unwrap(field.of(bean)) : null;
				if (value instanceof String || value instanceof Number || value instanceof UUID || value instanceof Enum
						|| value instanceof Boolean || value instanceof Character || value instanceof Temporal) {
					hash = 31 * hash + value.toString().hashCode();
				}
			}
			return hash;
		}

		private @Nullable Difference removeCopy(Object written, List<?> copies, Predicate<Set<String>> selection) {
			Difference found = lostUnless(false);
			for (Iterator<?> all = copies.iterator(); found != null && all.hasNext();) {
				found = compare(written, all.next(), selection);
				if (found == null) {
					all.remove();
				}
			}
			return found;
		}

		@SuppressWarnings("ReferenceEquality") // the same pair of objects
		private @Nullable Difference compareFields(List<StateField> state, Object written, Object read,
				Predicate<Set<String>> selection, boolean trustGetters) {
			if (state.isEmpty() || this.pairs.put(written, read) == read) {
				return null;
			}
			for (StateField field : state) {
				Difference found = selection.test(field.names()) ? compareField(field, written, read, trustGetters)
						: null;
				if (found != null) {
					this.pairs.remove(written);
					boolean unwritten = found.outcome().equals(LOST)
							&& !RoundTrip.this.fields.isBean(written.getClass());
					return (found.field() != null) ? found
							: new Difference(field.field(), unwritten ? NOT_WRITTEN : found.outcome());
				}
			}
			return null;
		}

		private @Nullable Difference compareField(StateField field, Object written, Object read, boolean trustGetters) {
			Difference found = compare(field.of(written), field.of(read), field.selection());
			// A difference within another bean has had its second look there.
			if (found == null || found.field() != null) {
				return found;
			}
			if (field.getter() != null && field.getter().getDeclaringClass().isInstance(read)
					&& (trustGetters || field.of(written) == null)) {
				// The getter has a default. A value that it changes would be lost, unless
				// equals has shown that the field only has another form.
				return compare(field.getter().getValue(written), field.getter().getValue(read), field.selection());
			}
			if (Modifier.isFinal(field.field().getModifiers())) {
				return found;
			}
			fillCaches(written, field, RoundTrip.this.mapper);
			fillCaches(read, field, RoundTrip.this.mapper);
			return compare(field.of(written), field.of(read), field.selection());
		}

		/** In a tree, the width and the scale of a number have no meaning. */
		private boolean isSameLeaf(JsonNode written, JsonNode read) {
			return written.equals(read) || json(written).equals(json(read))
					|| (written.isNumber() && read.isNumber() && Double.isFinite(read.doubleValue())
							&& written.decimalValue().compareTo(read.decimalValue()) == 0);
		}

		private String json(Object value) {
			return RoundTrip.this.mapper.writeValueAsString(value);
		}

		private static boolean hasEquals(Object value) {
			return Objects.requireNonNull(ReflectionUtils.findMethod(value.getClass(), "equals", Object.class))
				.getDeclaringClass() != Object.class;
		}

	}

}
