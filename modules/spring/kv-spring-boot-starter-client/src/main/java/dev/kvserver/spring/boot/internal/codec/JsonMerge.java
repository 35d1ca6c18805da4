package dev.kvserver.spring.boot.internal.codec;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.RawValue;

import org.springframework.util.ObjectUtils;

/**
 * Applies an update to stored JSON that has more than the class knows. Like a merge in
 * version control, it takes the changes between two versions and applies them to a third:
 *
 * <pre>
 * stored  {"count":1,"gift":true}
 * before  {"count":1}               the stored value as the class writes it
 * after   {"count":2}               the result of the update
 * merged  {"count":2,"gift":true}
 * </pre>
 *
 * Whatever the update has not changed stays as it is stored. In a changed list, the
 * {@link ListPairing} finds each element again, and if that leaves a doubt about unknown
 * properties, the update fails. As a modifier of the mapper, this class learns the
 * aliases and the type ids of the classes that are read. Thread-safe.
 */
@SuppressWarnings("serial")
final class JsonMerge extends ValueDeserializerModifier {

	private static final Object NULL = new RawValue("null");

	/** Limits the surroundings with which a part of a value is read, and so the cost. */
	private static final int MAX_OUTLINE_ENTRIES = 50;

	/** The names of the properties for which an alias stands. */
	private final Map<String, Set<String>> aliases = new ConcurrentHashMap<>();

	private final Set<String> typeIds = ConcurrentHashMap.newKeySet();

	@Override
	public List<BeanPropertyDefinition> updateProperties(DeserializationConfig config, BeanDescription.Supplier bean,
			List<BeanPropertyDefinition> properties) {
		noteTypeId(bean.getClassInfo());
		for (BeanPropertyDefinition property : properties) {
			Annotated member = property.getPrimaryMember();
			if (member != null) {
				noteTypeId(member);
				JsonAlias alias = member.getAnnotation(JsonAlias.class);
				for (String name : (alias != null) ? alias.value() : new String[0]) {
					this.aliases.computeIfAbsent(name, (absent) -> ConcurrentHashMap.newKeySet())
						.add(property.getName());
				}
			}
		}
		return properties;
	}

	private void noteTypeId(Annotated annotated) {
		JsonTypeInfo info = annotated.getAnnotation(JsonTypeInfo.class);
		String name = (info == null) ? null
				: info.property().isEmpty() ? info.use().getDefaultPropertyName() : info.property();
		if (name != null) {
			this.typeIds.add(name);
		}
	}

	/**
	 * Returns {@code stored} or {@code after} itself if the result has the same content.
	 * @param rewrite reads JSON with the class, and writes it again
	 * @throws IllegalArgumentException if unknown properties cannot be placed
	 */
	ByteString apply(ByteString stored, ByteString before, ByteString after, UnaryOperator<ByteString> rewrite) {
		if (before.equals(after)) {
			return stored;
		}
		Object next = parse(after);
		Object merged = merge(parse(stored), parse(before), next, (json) -> {
			try {
				return parse(rewrite.apply(write(json)));
			}
			catch (RuntimeException ex) {
				// A constructor can reject a part of a value.
				return null;
			}
		});
		return merged.equals(next) ? after : write(merged);
	}

	private Object merge(@Nullable Object stored, @Nullable Object before, Object after, Place place) {
		if (stored == null || before == null || stored.equals(before)) {
			return after;
		}
		// Only the text shows the order of a map.
		if (before.equals(after) && before.toString().equals(after.toString())) {
			return stored;
		}
		if (stored instanceof Map<?, ?> old && before instanceof Map<?, ?> known && after instanceof Map<?, ?> next) {
			return hasSameType(known, next) ? mergeObjects(old, known, next, place) : after;
		}
		if (stored instanceof List<?> old && before instanceof List<?> known && after instanceof List<?> next) {
			return next.isEmpty() ? after : mergeLists(inKnownOrder(old, known, place), known, next, place);
		}
		return after;
	}

	private boolean hasSameType(Map<?, ?> before, Map<?, ?> after) {
		return this.typeIds.stream()
			.allMatch((name) -> Objects.equals(before.get(name), after.get(name))
					|| (!name.startsWith("@") && !dropsProperties(before, after)));
	}

	/** Another class may have an ordinary property with the name of a custom type id. */
	private static boolean dropsProperties(Map<?, ?> before, Map<?, ?> after) {
		return !before.keySet().equals(after.keySet());
	}

	private Object mergeObjects(Map<?, ?> stored, Map<?, ?> before, Map<?, ?> after, Place place) {
		Map<Object, Object> knownNames = knownNames(stored, before, place);
		Map<Object, Object> storedNames = new HashMap<>();
		knownNames.forEach((storedName, name) -> storedNames.put(name, storedName));
		Map<Object, Object> merged = new LinkedHashMap<>();
		after.forEach((name, value) -> {
			Object storedName = storedNames.getOrDefault(name, name);
			Object old = stored.get(storedName);
			boolean replaced = id(old) != null && !Objects.equals(id(before.get(name)), id(value));
			merged.put(this.aliases.containsKey(storedName) ? name : storedName,
					replaced ? value : merge(old, before.get(name), value, place.property(stored, storedName, name)));
		});
		stored.forEach((name, value) -> {
			if (!knownNames.containsKey(name)) {
				merged.putIfAbsent(name, value);
			}
		});
		return merged;
	}

	/**
	 * Maps the stored names that the class knows to the names that it writes. They differ
	 * for an alias, and for the key of a map that has another spelling.
	 */
	private Map<Object, Object> knownNames(Map<?, ?> stored, Map<?, ?> before, Place place) {
		boolean otherKeys = !stored.keySet().containsAll(before.keySet())
				&& !before.keySet().containsAll(stored.keySet()) && Map.of().equals(place.read(Map.of()));
		Map<Object, Object> names = new LinkedHashMap<>();
		stored.forEach((name, value) -> {
			Set<?> candidates = before.containsKey(name) ? Set.of(name) : otherKeys
					? properties(place.read(Map.of(name, value))).keySet() : this.aliases.getOrDefault(name, Set.of());
			candidates.stream().filter(before::containsKey).forEach((known) -> names.put(name, known));
		});
		return names;
	}

	private Object mergeLists(List<?> stored, List<?> before, List<?> after, Place place) {
		// An id that was never stored is only the default of a new property.
		boolean hasIds = stored.stream().anyMatch((element) -> id(element) != null);
		ListPairing pairing = new ListPairing(before, after, (element) -> hasIds ? id(element) : null);
		IntPredicate hasUnknown = (index) -> hasUnknown(stored.get(index), before.get(index), place.element());
		if (pairing.editedOrReplaced().anyMatch(hasUnknown)) {
			throw refusal("whether the update changes or replaces that element. Remove and add in separate updates");
		}
		for (List<Integer> equal : indexes(before).boxed().collect(Collectors.groupingBy(before::get)).values()) {
			if (equal.stream().map(pairing::isKept).distinct().count() > 1
					&& equal.stream().map(stored::get).distinct().count() > 1
					&& equal.stream().anyMatch(hasUnknown::test)) {
				throw refusal("which of several equal elements the update removes. Remove all of them");
			}
		}
		return indexes(after).mapToObj((index) -> {
			int origin = pairing.origin(index);
			return (origin < 0) ? after.get(index)
					: merge(stored.get(origin), before.get(origin), after.get(index), place.element());
		}).toList();
	}

	/**
	 * Returns the stored form of each element that the class has read. A set or a
	 * constructor can change the order, and a time can have another spelling, so neither
	 * the position nor the text identifies an element. The class therefore reads each
	 * element alone, unless all of them are obviously in place.
	 */
	private List<?> inKnownOrder(List<?> stored, List<?> before, Place place) {
		if (includes(stored, before)) {
			return stored;
		}
		Set<?> unchanged = new HashSet<>(before);
		List<Object> known = new ArrayList<>();
		for (Object element : stored) {
			Object read = unchanged.contains(element) ? null : place.element().read(element);
			known.add((read != null) ? read : element);
		}
		ListPairing pairing = new ListPairing(known, before, JsonMerge::id);
		List<Object> ordered = indexes(before)
			.<Object>mapToObj(
					(index) -> (pairing.origin(index) < 0) ? before.get(index) : stored.get(pairing.origin(index)))
			.toList();
		Set<Object> unplaced = new HashSet<>(stored);
		ordered.forEach(unplaced::remove);
		for (Object element : unplaced) {
			if (!before.isEmpty() && before.stream().allMatch((other) -> hasUnknown(element, other, place.element()))) {
				throw refusal("which element the class has made of it. Keep all stored elements when you read them");
			}
		}
		return ordered;
	}

	/** Whether stored JSON only differs from the known by additional properties. */
	private static boolean includes(@Nullable Object stored, Object known) {
		if (stored instanceof Map<?, ?> old && known instanceof Map<?, ?> object) {
			return object.entrySet().stream().allMatch((entry) -> includes(old.get(entry.getKey()), entry.getValue()));
		}
		if (stored instanceof List<?> old && known instanceof List<?> list) {
			return old.size() == list.size() && indexes(list).allMatch((at) -> includes(old.get(at), list.get(at)));
		}
		return known.equals(stored);
	}

	/** An empty property does not count, since a class can know it and leave it out. */
	private boolean hasUnknown(Object stored, @Nullable Object known, Place place) {
		if (stored instanceof Map<?, ?> old && known instanceof Map<?, ?> object) {
			Map<Object, Object> names = knownNames(old, object, place);
			return old.entrySet().stream().anyMatch((entry) -> {
				Object name = names.get(entry.getKey());
				return (name != null)
						? hasUnknown(entry.getValue(), object.get(name), place.property(old, entry.getKey(), name))
						: !NULL.equals(entry.getValue()) && !ObjectUtils.isEmpty(entry.getValue());
			});
		}
		if (stored instanceof List<?> old && known instanceof List<?> list) {
			List<?> ordered = inKnownOrder(old, list, place);
			return indexes(list).anyMatch((index) -> hasUnknown(ordered.get(index), list.get(index), place.element()));
		}
		return false;
	}

	private static IllegalArgumentException refusal(String doubtAndRemedy) {
		String message = "An element of a list has stored properties that its class does not know, and it is "
				+ "unclear " + doubtAndRemedy + ", store an 'id' in each element, or drop the properties with put";
		return new IllegalArgumentException(message);
	}

	private static IntStream indexes(List<?> list) {
		return IntStream.range(0, list.size());
	}

	private static @Nullable Object id(@Nullable Object element) {
		Object id = properties(element).get("id");
		return NULL.equals(id) ? null : id;
	}

	private static Map<?, ?> properties(@Nullable Object element) {
		return (element instanceof Map<?, ?> map) ? map : Map.of();
	}

	/** Returns a copy in which long lists and maps are cut short. */
	private static Object outline(Object json) {
		if (json instanceof Map<?, ?> object) {
			Map<Object, Object> copy = new LinkedHashMap<>();
			object.entrySet()
				.stream()
				.limit(MAX_OUTLINE_ENTRIES)
				.forEach((entry) -> copy.put(entry.getKey(), outline(entry.getValue())));
			return copy;
		}
		return (json instanceof List<?> list)
				? list.stream().limit(MAX_OUTLINE_ENTRIES).map(JsonMerge::outline).toList() : json;
	}

	private static ByteString write(Object json) {
		return ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(json));
	}

	private static Object parse(ByteString json) {
		try (JsonParser parser = JsonMapper.shared().createParser(json.toByteArray())) {
			parser.nextToken();
			return parse(parser);
		}
	}

	/** Keeps the text of each number, which Jackson's trees do not. */
	private static Object parse(JsonParser parser) {
		if (parser.isExpectedStartObjectToken()) {
			Map<String, Object> object = new LinkedHashMap<>();
			for (String name = parser.nextName(); name != null; name = parser.nextName()) {
				parser.nextToken();
				object.put(name, parse(parser));
			}
			return object;
		}
		if (parser.isExpectedStartArrayToken()) {
			List<Object> list = new ArrayList<>();
			while (parser.nextToken() != JsonToken.END_ARRAY) {
				list.add(parse(parser));
			}
			return list;
		}
		return parser.hasToken(JsonToken.VALUE_STRING) ? parser.getString() : new RawValue(parser.getString());
	}

	/** A place in the stored value, such as that of the elements of one list. */
	private interface Place {

		/**
		 * Returns what the class writes after it has read some JSON at this place, or
		 * {@code null} if it rejects that JSON.
		 */
		@Nullable Object read(Object json);

		default Place element() {
			return (json) -> (read(List.of(json)) instanceof List<?> list && list.size() == 1) ? list.getFirst() : null;
		}

		default Place property(Map<?, ?> owner, Object storedName, Object knownName) {
			return (json) -> {
				Map<Object, Object> object = new LinkedHashMap<>(properties(outline(owner)));
				object.put(storedName, json);
				return properties(read(object)).get(knownName);
			};
		}

	}

}
