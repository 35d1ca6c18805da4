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
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Text;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.util.NameTransformer;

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
 * properties, the update fails. Thread-safe.
 */
final class JsonMerge {

	// These limit the surroundings with which a part of a value is read, and so the cost.

	private static final int MAX_OUTLINE_ENTRIES = 2;

	private static final int MAX_OUTLINE_CHARS = 256;

	private final DeserializationConfig config;

	/**
	 * For each class, the property for which each name or alias stands. A name that the
	 * class ignores on purpose stands for itself.
	 */
	private final Map<Class<?>, Map<String, String>> declaredNames = new ConcurrentHashMap<>();

	JsonMerge(DeserializationConfig config) {
		this.config = config;
	}

	/**
	 * Returns the JSON to store. Both versions come from {@link JsonTree#of}.
	 * @param rewrite reads JSON with the class, and writes it again
	 * @throws IllegalArgumentException if unknown properties cannot be placed, or if the
	 * value would lose them with its id
	 */
	ByteString apply(ByteString stored, Object before, Object after, UnaryOperator<ByteString> rewrite) {
		Place root = (json) -> {
			try {
				return JsonTree.parse(rewrite.apply(JsonTree.write(json)));
			}
			catch (RuntimeException ex) {
				// A constructor can reject a part of a value.
				return null;
			}
		};
		Object old = JsonTree.parse(stored);
		if (before instanceof Map<?, ?> known && getsAnotherId(old, known, after)) {
			// This can be a draft that gets its id, or another object under the same key.
			unknown(old, known, root).findFirst().ifPresent((property) -> {
				throw new IllegalArgumentException("The update changes the 'id' of a value with the stored property "
						+ Text.quote(property.name()) + ", which " + property.owner().getName() + " does not know, "
						+ "so that property would be lost. Add it to the class, or name it in @JsonIgnoreProperties if "
						+ "it is obsolete. To replace the whole value, use put");
			});
		}
		return JsonTree.write(merge(old, before, after, root));
	}

	private static boolean getsAnotherId(Object stored, Map<?, ?> before, Object after) {
		return !isMap(before) && id(stored) != null && !Objects.equals(id(before), id(after));
	}

	private Object merge(@Nullable Object stored, @Nullable Object before, Object after, Place place) {
		if (stored == null || before == null || stored.equals(before)) {
			return after;
		}
		// Only the text shows the order of a map, and the class of an object.
		if (before.equals(after) && before.toString().equals(after.toString())) {
			return stored;
		}
		if (stored instanceof Map<?, ?> old && before instanceof Map<?, ?> known && after instanceof Map<?, ?> next) {
			boolean replaced = !JsonTree.classOf(known).equals(JsonTree.classOf(next))
					|| getsAnotherId(old, known, next);
			return replaced ? after : mergeObjects(old, known, next, place);
		}
		if (stored instanceof List<?> old && before instanceof List<?> known && after instanceof List<?> next) {
			return next.isEmpty() ? after : mergeLists(inKnownOrder(old, known, place), known, next, place);
		}
		return after;
	}

	private Object mergeObjects(Map<?, ?> stored, Map<?, ?> before, Map<?, ?> after, Place place) {
		Map<Object, Object> knownNames = knownNames(stored, before, place);
		Map<Object, Object> storedNames = new HashMap<>();
		knownNames.forEach((storedName, name) -> storedNames.put(name, storedName));
		Map<Object, Object> merged = new LinkedHashMap<>();
		after.forEach((name, value) -> {
			Object storedName = storedNames.getOrDefault(name, name);
			merged.put(isMap(before) ? storedName : name,
					merge(stored.get(storedName), before.get(name), value, place.property(before, name)));
		});
		stored.forEach((name, value) -> {
			Object known = knownNames.getOrDefault(name, name);
			if (!before.containsKey(known) && !after.containsKey(known)) {
				merged.put(name, value);
			}
		});
		return merged;
	}

	/**
	 * Maps the stored names that the class knows to the names that it writes. They differ
	 * for an alias, and for the key of a map that has another spelling.
	 */
	private Map<Object, Object> knownNames(Map<?, ?> stored, Map<?, ?> before, Place place) {
		Map<Object, Object> names = new LinkedHashMap<>();
		stored.forEach((name, value) -> {
			if (before.containsKey(name)) {
				names.put(name, name);
			}
			else if (isMap(before)) {
				properties(place.read(Map.of(name, value))).keySet().forEach((key) -> names.put(name, key));
			}
			else {
				names.compute(name, (_, _) -> declaredNames(JsonTree.classOf(before)).get(name));
			}
		});
		return names;
	}

	private Map<String, String> declaredNames(Class<?> type) {
		return this.declaredNames.computeIfAbsent(type, (_) -> findNames(this.config.constructType(type)));
	}

	private Map<String, String> findNames(JavaType type) {
		ClassIntrospector classes = this.config.classIntrospectorInstance();
		AnnotationIntrospector annotations = this.config.getAnnotationIntrospector();
		BeanDescription bean = classes.introspectForDeserialization(type, classes.introspectClassAnnotations(type));
		Set<String> ignored = new HashSet<>(ignoredNames(bean));
		Class<?> builder = annotations.findPOJOBuilder(this.config, bean.getClassInfo());
		if (builder != null) {
			bean = classes.introspectForDeserializationWithBuilder(this.config.constructType(builder), bean);
			ignored.addAll(ignoredNames(bean));
		}
		Map<String, String> names = new HashMap<>();
		for (BeanPropertyDefinition property : bean.findProperties()) {
			AnnotatedMember member = property.getPrimaryMember();
			if (member == null) {
				continue;
			}
			NameTransformer outer = annotations.findUnwrappingNameTransformer(this.config, member);
			if (outer != null) {
				findNames(property.getPrimaryType())
					.forEach((alias, name) -> names.put(outer.transform(alias), outer.transform(name)));
				continue;
			}
			names.put(property.getName(), property.getName());
			List<PropertyName> aliases = annotations.findPropertyAliases(this.config, member);
			if (aliases != null) {
				aliases.forEach((alias) -> names.putIfAbsent(alias.getSimpleName(), property.getName()));
			}
		}
		ignored.forEach((name) -> names.putIfAbsent(name, name));
		return names;
	}

	private Set<String> ignoredNames(BeanDescription bean) {
		JsonIgnoreProperties.Value ignored = this.config.getDefaultPropertyIgnorals(bean.getBeanClass(),
				bean.getClassInfo());
		return (ignored != null) ? ignored.getIgnored() : Set.of();
	}

	private Object mergeLists(List<?> stored, List<?> before, List<?> after, Place place) {
		// An id that was never stored is only the default of a new property.
		boolean hasIds = stored.stream().anyMatch((element) -> id(element) != null);
		ListPairing pairing = new ListPairing(before, after, (element) -> hasIds ? id(element) : null);
		Function<Integer, Stream<Unknown>> unknown = (index) -> unknown(stored.get(index), before.get(index),
				place.element());
		refuseAny(pairing.editedOrRemoved().boxed().flatMap(unknown),
				"whether the update changes or replaces that element", "remove and add in separate updates");
		for (List<Integer> equal : indexes(before).boxed().collect(Collectors.groupingBy(before::get)).values()) {
			if (equal.stream().map(pairing::isKept).distinct().count() > 1
					&& equal.stream().map(stored::get).distinct().count() > 1) {
				refuseAny(equal.stream().flatMap(unknown), "which of several equal elements the update removes",
						"remove all of them");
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
			if (!before.isEmpty() && before.stream()
				.allMatch((other) -> unknown(element, other, place.element()).findAny().isPresent())) {
				refuseAny(unknown(element, before.getFirst(), place.element()),
						"which element the class has made of it", "keep all stored elements when you read them");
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

	/** An empty property does not count, since it holds nothing that could be lost. */
	private Stream<Unknown> unknown(Object stored, @Nullable Object known, Place place) {
		if (stored instanceof Map<?, ?> old && known instanceof Map<?, ?> object) {
			Map<Object, Object> names = knownNames(old, object, place);
			return old.entrySet().stream().flatMap((entry) -> {
				Object name = names.get(entry.getKey());
				if (name != null) {
					return unknown(entry.getValue(), object.get(name), place.property(object, name));
				}
				boolean empty = JsonTree.NULL.equals(entry.getValue()) || ObjectUtils.isEmpty(entry.getValue());
				return empty ? Stream.empty()
						: Stream.of(new Unknown(entry.getKey().toString(), JsonTree.classOf(object)));
			});
		}
		if (stored instanceof List<?> old && known instanceof List<?> list) {
			List<?> ordered = inKnownOrder(old, list, place);
			return indexes(list).boxed()
				.flatMap((index) -> unknown(ordered.get(index), list.get(index), place.element()));
		}
		return Stream.empty();
	}

	private static void refuseAny(Stream<Unknown> endangered, String doubt, String remedy) {
		endangered.findFirst().ifPresent((property) -> {
			throw new IllegalArgumentException("An element of a list has the stored property "
					+ Text.quote(property.name()) + ", which " + property.owner().getName()
					+ " does not know, and it is unclear " + doubt + ". If the property is obsolete, name it in "
					+ "@JsonIgnoreProperties on that class. Otherwise, store an 'id' in each element, " + remedy
					+ ", or drop the property with put");
		});
	}

	private static IntStream indexes(List<?> list) {
		return IntStream.range(0, list.size());
	}

	private static @Nullable Object id(@Nullable Object element) {
		Object id = properties(element).get("id");
		return JsonTree.NULL.equals(id) ? null : id;
	}

	private static Map<?, ?> properties(@Nullable Object element) {
		return (element instanceof Map<?, ?> map) ? map : Map.of();
	}

	private static boolean isMap(Map<?, ?> object) {
		return JsonTree.classOf(object).equals(Map.class);
	}

	/** Returns a copy in which long lists, maps and strings are cut short. */
	private static Object outline(Object json) {
		return switch (json) {
			case Map<?, ?> object -> {
				Map<Object, Object> copy = new LinkedHashMap<>();
				object.entrySet()
					.stream()
					.limit(isMap(object) ? MAX_OUTLINE_ENTRIES : object.size())
					.forEach((entry) -> copy.put(entry.getKey(), outline(entry.getValue())));
				yield copy;
			}
			case List<?> list -> list.stream().limit(MAX_OUTLINE_ENTRIES).map(JsonMerge::outline).toList();
			case String text -> text.substring(0, Math.min(text.length(), MAX_OUTLINE_CHARS));
			default -> json;
		};
	}

	/** A stored property, and the class that does not know it. */
	private record Unknown(String name, Class<?> owner) {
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

		default Place property(Map<?, ?> owner, Object name) {
			return (json) -> {
				Map<Object, Object> object = new LinkedHashMap<>(properties(outline(owner)));
				object.put(name, json);
				return properties(read(object)).get(name);
			};
		}

	}

}
