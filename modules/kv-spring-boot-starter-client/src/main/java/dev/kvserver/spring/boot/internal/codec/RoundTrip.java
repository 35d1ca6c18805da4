package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigInteger;
import java.time.temporal.Temporal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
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
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

import dev.kvserver.spring.boot.internal.codec.BeanFields.StateField;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Compares a value with the copy that was read from its JSON. Thread-safe.
 * <p>
 * {@code equals} cannot do that: many classes have none, or one that only compares an id.
 * Neither can the JSON of the copy, which lacks the same fields as that of the value. So
 * beans are compared field by field, and containers by their elements, whatever their
 * implementation is. A class with a serializer of its own is not looked into.
 */
final class RoundTrip {

	private static final String LOST = "another value. Give it a getter, and a setter or a constructor parameter of "
			+ "the same name, or annotate the field with @JsonProperty, without an access. If it need not be stored, "
			+ "make it transient, or annotate it with @JsonIgnore";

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
		return ((field != null) ? "The field '" + field.getName() + "' of " + field.getDeclaringClass().getName()
				: "It") + " would have " + found.outcome();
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
				: (value instanceof SortedSet<?> set) ? set.comparator() : null;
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

	/** Lets a bean fill the fields in which it caches results, such as its hash. */
	@SuppressWarnings("ReturnValueIgnored") // only the effect is needed
	private static void fillCaches(Object bean, JsonMapper mapper) {
		try {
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

	/** The innermost field that differs, if there is one, and what it would have. */
	private record Difference(@Nullable Field field, String outcome) {
	}

	private final class Comparison {

		/** The beans that are the same, or are being compared. That ends cycles. */
		private final IdentityHashMap<Object, Object> pairs = new IdentityHashMap<>();

		/** The selection passes through containers to the next beans, as in Jackson. */
		@Nullable Difference compare(@Nullable Object writtenOrEmpty, @Nullable Object readOrEmpty,
				Predicate<Set<String>> selection) {
			Object written = unwrap(writtenOrEmpty);
			Object read = unwrap(readOrEmpty);
			if (written == null || read == null) {
				return lostUnless(written == null && (read == null || isEmptyContainer(read)));
			}
			if (hasOwnOrder(written) && !hasOwnOrder(read)) {
				return new Difference(null, "no comparator. Store a list or a plain map, and sort it after reading");
			}
			if (written instanceof Map<?, ?> map && read instanceof Map<?, ?> copy) {
				return compareMaps(map, copy, selection);
			}
			if (written instanceof Collection<?> all && read instanceof Collection<?> copy) {
				return (copy instanceof Set) ? compareInAnyOrder(all, copy, selection)
						: compareInOrder(all, copy, selection);
			}
			if (written instanceof Object[] all && read instanceof Object[] copy) {
				return compareInOrder(Arrays.asList(all), Arrays.asList(copy), selection);
			}
			if (written instanceof JsonNode tree && read instanceof JsonNode copy) {
				return lostUnless(tree.equals((leaf, other) -> isSameLeaf(leaf, other) ? 0 : 1, copy));
			}
			List<StateField> state = RoundTrip.this.fields.of(written.getClass());
			if (state == null && (Objects.deepEquals(read, written) || isSameInAnotherForm(written, read))) {
				return null;
			}
			if (written.getClass() != read.getClass()) {
				return new Difference(null,
						"a " + read.getClass().getName() + " in place of a " + written.getClass().getName()
								+ ". Declare that type, or name the subtypes with @JsonTypeInfo");
			}
			if (state == null) {
				// The last resort for a class without equals, such as AtomicLong. Writing
				// it can show that it is a bean, in a field that Jackson does not see.
				boolean sameJson = json(written).equals(json(read));
				state = RoundTrip.this.fields.of(written.getClass());
				if (state == null) {
					return lostUnless(sameJson && !hasEquals(written));
				}
			}
			return compareBeans(state, written, read, selection);
		}

		private @Nullable Difference compareMaps(Map<?, ?> written, Map<?, ?> read, Predicate<Set<String>> selection) {
			// The keys of a sorted map must not be compared with those of another type.
			Map<?, ?> copy = new HashMap<>(read);
			for (Map.Entry<?, ?> entry : written.entrySet()) {
				Difference found = null;
				if (copy.containsKey(entry.getKey())) {
					found = compare(entry.getValue(), copy.remove(entry.getKey()), selection);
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
			List<StateField> state = (bean != null) ? RoundTrip.this.fields.of(bean.getClass()) : null;
			if (bean == null || state == null) {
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
		private @Nullable Difference compareBeans(List<StateField> state, Object written, Object read,
				Predicate<Set<String>> selection) {
			if (this.pairs.put(written, read) == read) {
				return null;
			}
			for (StateField field : state) {
				Difference found = selection.test(field.names()) ? compareField(field, written, read) : null;
				if (found != null) {
					this.pairs.remove(written);
					return (found.field() != null) ? found : new Difference(field.field(), found.outcome());
				}
			}
			return null;
		}

		private @Nullable Difference compareField(StateField field, Object written, Object read) {
			Difference found = compare(field.of(written), field.of(read), field.selection());
			// A difference within another bean has had its second look there.
			if (found == null || found.field() != null) {
				return found;
			}
			if (field.getter() != null && field.of(written) == null) {
				// The getter has a default. A value that it changes would be lost.
				return compare(field.getter().getValue(written), field.getter().getValue(read), field.selection());
			}
			if (Modifier.isFinal(field.field().getModifiers())) {
				return found;
			}
			fillCaches(written, RoundTrip.this.mapper);
			fillCaches(read, RoundTrip.this.mapper);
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
