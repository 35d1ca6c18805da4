package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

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
			+ "the same name, or annotate the field with @JsonProperty. If it need not be stored, make it transient, "
			+ "or annotate it with @JsonIgnore";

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
		Difference found = new Comparison().compare(written, read);
		if (found == null) {
			return null;
		}
		Field field = found.field();
		return ((field != null) ? "The field '" + field.getName() + "' of " + field.getDeclaringClass().getName()
				: "It") + " would have " + found.outcome();
	}

	/** Jackson reads {@code null} as an empty {@code Optional}, or as a node. */
	private static @Nullable Object unwrap(@Nullable Object value) {
		if (value instanceof Optional<?> optional) {
			return optional.orElse(null);
		}
		return (value instanceof JsonNode node && node.isNull()) ? null : value;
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

		@Nullable Difference compare(@Nullable Object writtenOrEmpty, @Nullable Object readOrEmpty) {
			Object written = unwrap(writtenOrEmpty);
			Object read = unwrap(readOrEmpty);
			if (written == null || read == null) {
				return lostUnless(written == null && read == null);
			}
			if (written instanceof Map<?, ?> map && read instanceof Map<?, ?> copy) {
				return compareMaps(map, copy);
			}
			if (written instanceof Collection<?> all && read instanceof Collection<?> copy) {
				return (copy instanceof Set) ? compareInAnyOrder(all, copy) : compareInOrder(all, copy);
			}
			if (written instanceof Object[] all && read instanceof Object[] copy) {
				return compareInOrder(Arrays.asList(all), Arrays.asList(copy));
			}
			List<Field> state = RoundTrip.this.fields.of(written.getClass());
			if (state == null && Objects.deepEquals(read, written)) {
				return null;
			}
			if (written.getClass() != read.getClass()) {
				return new Difference(null,
						"a " + read.getClass().getName() + " in place of a " + written.getClass().getName()
								+ ". Declare that type, or name the subtypes with @JsonTypeInfo");
			}
			return (state != null) ? compareFields(state, written, read) : lostUnless(hasSameJson(written, read));
		}

		private @Nullable Difference compareMaps(Map<?, ?> written, Map<?, ?> read) {
			// The keys of a sorted map must not be compared with those of another type.
			Map<?, ?> copy = new HashMap<>(read);
			for (Map.Entry<?, ?> entry : written.entrySet()) {
				Difference found = copy.containsKey(entry.getKey())
						? compare(entry.getValue(), copy.get(entry.getKey()))
						: new Difference(null, "other keys. Declare their type, which needs an equals method");
				if (found != null) {
					return found;
				}
			}
			return lostUnless(written.size() == read.size());
		}

		private @Nullable Difference compareInOrder(Collection<?> written, Collection<?> read) {
			Difference found = lostUnless(written.size() == read.size());
			Iterator<?> copies = read.iterator();
			for (Iterator<?> all = written.iterator(); found == null && all.hasNext() && copies.hasNext();) {
				found = compare(all.next(), copies.next());
			}
			return found;
		}

		/** Only elements without an equal one are searched for, which takes longer. */
		private @Nullable Difference compareInAnyOrder(Collection<?> written, Collection<?> read) {
			Map<@Nullable Object, @Nullable Object> copies = new HashMap<>();
			read.forEach((copy) -> copies.put(copy, copy));
			Difference found = lostUnless(written.size() == read.size());
			Deque<Object> unmatched = new ArrayDeque<>();
			for (Iterator<?> all = written.iterator(); found == null && all.hasNext();) {
				Object each = all.next();
				if (each == null || copies.containsKey(each)) {
					found = compare(each, copies.remove(each));
				}
				else {
					unmatched.add(each);
				}
			}
			Map<Integer, Collection<@Nullable Object>> similar = new HashMap<>();
			for (Object copy : copies.values()) {
				similar.computeIfAbsent(hashOfSimpleFields(copy), (hash) -> new ArrayList<>()).add(copy);
			}
			while (found == null && !unmatched.isEmpty()) {
				Object each = unmatched.remove();
				// Without a similar copy, any other one tells which field differs.
				found = removeCopy(each, similar.getOrDefault(hashOfSimpleFields(each), copies.values()));
			}
			return found;
		}

		/** The same for a bean and its copy, so that few pairs need to be compared. */
		private int hashOfSimpleFields(@Nullable Object element) {
			Object bean = unwrap(element);
			List<Field> state = (bean != null) ? RoundTrip.this.fields.of(bean.getClass()) : null;
			if (state == null) {
				return 0;
			}
			int hash = 0;
			for (Field field : state) {
				Object value = unwrap(ReflectionUtils.getField(field, bean));
				if (value instanceof String || value instanceof Integer || value instanceof Long
						|| value instanceof UUID) {
					hash = 31 * hash + value.hashCode();
				}
			}
			return hash;
		}

		private @Nullable Difference removeCopy(Object written, Collection<?> copies) {
			Difference found = lostUnless(false);
			for (Iterator<?> all = copies.iterator(); found != null && all.hasNext();) {
				found = compare(written, all.next());
				if (found == null) {
					all.remove();
				}
			}
			return found;
		}

		@SuppressWarnings("ReferenceEquality") // the same pair of objects
		private @Nullable Difference compareFields(List<Field> state, Object written, Object read) {
			if (this.pairs.put(written, read) == read) {
				return null;
			}
			for (Field field : state) {
				Difference found = compare(ReflectionUtils.getField(field, written),
						ReflectionUtils.getField(field, read));
				if (found != null) {
					this.pairs.remove(written);
					return (found.field() != null) ? found : new Difference(field, found.outcome());
				}
			}
			return null;
		}

		/**
		 * The last resort for a class without {@code equals}, such as {@code AtomicLong},
		 * and for a tree, in which the width of a number has no meaning.
		 */
		private boolean hasSameJson(Object written, Object read) {
			boolean hasEquals = Objects
				.requireNonNull(ReflectionUtils.findMethod(written.getClass(), "equals", Object.class))
				.getDeclaringClass() != Object.class;
			JsonMapper json = RoundTrip.this.mapper;
			return (!hasEquals || written instanceof JsonNode)
					&& Arrays.equals(json.writeValueAsBytes(written), json.writeValueAsBytes(read));
		}

	}

}
