package dev.kvserver.spring.boot.internal.codec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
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
 * The elements of a list have no names, so they are recognized by their content. If that
 * leaves a doubt, the update fails. As a modifier of the mapper, this class learns the
 * aliases and the type ids of the classes that are read. Thread-safe.
 */
@SuppressWarnings("serial")
final class JsonMerge extends ValueDeserializerModifier {

	private static final Object NULL = new RawValue("null");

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
	 * @throws IllegalArgumentException if unknown properties cannot be placed
	 */
	ByteString merge(ByteString stored, ByteString before, ByteString after) {
		Object old = parse(stored);
		Object next = parse(after);
		Object merged = merge(old, parse(before), next);
		if (merged.equals(next)) {
			return after;
		}
		return merged.equals(old) ? stored : ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(merged));
	}

	private Object merge(@Nullable Object stored, @Nullable Object before, Object after) {
		if (stored == null || before == null || stored.equals(before)) {
			return after;
		}
		if (stored instanceof Map<?, ?> old && before instanceof Map<?, ?> known && after instanceof Map<?, ?> next) {
			return hasSameType(known, next) ? mergeObjects(old, known, next) : after;
		}
		if (stored instanceof List<?> old && before instanceof List<?> known && after instanceof List<?> next) {
			return mergeLists(old, known, next);
		}
		return before.equals(after) ? stored : after;
	}

	private boolean hasSameType(Map<?, ?> before, Map<?, ?> after) {
		return this.typeIds.stream()
			.allMatch((name) -> Objects.equals(before.get(name), after.get(name)) || !dropsProperties(before, after));
	}

	/** Another class may have an ordinary property with the name of a type id. */
	private static boolean dropsProperties(Map<?, ?> before, Map<?, ?> after) {
		return !before.keySet().equals(after.keySet());
	}

	private Object mergeObjects(Map<?, ?> stored, Map<?, ?> before, Map<?, ?> after) {
		Map<Object, Object> merged = new LinkedHashMap<>();
		after.forEach((name, value) -> merged.put(name, merge(stored.get(name), before.get(name), value)));
		stored.forEach((name, value) -> {
			if (isUnknown(name, before)) {
				merged.putIfAbsent(name, value);
			}
		});
		return merged;
	}

	private boolean isUnknown(Object name, Map<?, ?> known) {
		return !known.containsKey(name)
				&& this.aliases.getOrDefault(name, Set.of()).stream().noneMatch(known::containsKey);
	}

	private Object mergeLists(List<?> stored, List<?> before, List<?> after) {
		int[] sources = sources(stored, before);
		int[] origins = pair(before, after);
		List<Object> merged = new ArrayList<>();
		Set<Integer> removed = new HashSet<>(IntStream.range(0, before.size()).boxed().toList());
		boolean added = false;
		for (int index = 0; index < after.size(); index++) {
			int origin = origins[index];
			removed.remove(origin);
			added |= origin < 0 && id(after.get(index)) == null;
			merged.add((origin >= 0 && sources[origin] >= 0)
					? merge(stored.get(sources[origin]), before.get(origin), after.get(index)) : after.get(index));
		}
		for (int index = 0; index < before.size(); index++) {
			Object known = before.get(index);
			boolean lost = (sources[index] < 0) ? known instanceof Map
					: added && removed.contains(index) && hasUnknown(stored.get(sources[index]), known);
			if (lost) {
				throw new IllegalArgumentException("An element of a list has stored properties that its class does "
						+ "not know, and it is unclear whether the update changes or replaces that element. Give the "
						+ "elements a property 'id', remove and add in separate updates, or drop the properties "
						+ "with put");
			}
		}
		return merged;
	}

	private boolean hasUnknown(@Nullable Object stored, Object known) {
		if (stored instanceof Map<?, ?> old && known instanceof Map<?, ?> properties) {
			return old.keySet()
				.stream()
				.anyMatch((name) -> properties.containsKey(name) ? hasUnknown(old.get(name), properties.get(name))
						: isUnknown(name, properties));
		}
		return stored instanceof List<?> old && known instanceof List<?> elements
				&& IntStream.range(0, Math.min(old.size(), elements.size()))
					.anyMatch((index) -> hasUnknown(old.get(index), elements.get(index)));
	}

	/** Returns where each element was stored. A set may have changed their order. */
	private static int[] sources(List<?> stored, List<?> before) {
		Set<Object> names = new HashSet<>();
		before.forEach((element) -> names.addAll(properties(element).keySet()));
		List<Object> known = new ArrayList<>();
		for (Object element : stored) {
			Map<Object, Object> kept = new HashMap<>(properties(element));
			kept.keySet().retainAll(names);
			known.add((element instanceof Map) ? kept : element);
		}
		return pair(known, before);
	}

	/**
	 * Returns the index in the first list for each element of the second, or -1. The
	 * strongest evidence counts first: equal content, the id, all texts, the position.
	 */
	private static int[] pair(List<?> first, List<?> second) {
		int[] origins = new int[second.size()];
		Arrays.fill(origins, -1);
		boolean[] taken = new boolean[first.size()];
		List<Function<Object, @Nullable Object>> identities = List.of((element) -> element, JsonMerge::id,
				(element) -> (id(element) == null && !texts(element).isEmpty()) ? texts(element) : null);
		for (Function<Object, @Nullable Object> identity : identities) {
			for (int index = 0; first.size() == second.size() && index < origins.length; index++) {
				Object key = identity.apply(second.get(index));
				if (origins[index] < 0 && !taken[index] && key != null
						&& key.equals(identity.apply(first.get(index)))) {
					origins[index] = index;
					taken[index] = true;
				}
			}
			Map<@Nullable Object, List<Integer>> candidates = new HashMap<>();
			for (int index = first.size() - 1; index >= 0; index--) {
				Object key = taken[index] ? null : identity.apply(first.get(index));
				if (key != null) {
					candidates.computeIfAbsent(key, (absent) -> new ArrayList<>()).add(index);
				}
			}
			for (int index = 0; index < origins.length; index++) {
				List<Integer> same = (origins[index] < 0) ? candidates.get(identity.apply(second.get(index))) : null;
				if (same != null && !same.isEmpty()) {
					origins[index] = same.remove(same.size() - 1);
					taken[origins[index]] = true;
				}
			}
		}
		for (int index = 0; first.size() == second.size() && index < origins.length; index++) {
			if (origins[index] < 0 && !taken[index] && resembles(first.get(index), second.get(index))) {
				origins[index] = index;
			}
		}
		return origins;
	}

	private static boolean resembles(Object one, Object other) {
		Set<?> texts = texts(one).entrySet();
		return (id(one) == null || id(other) == null)
				&& (texts.isEmpty() || !Collections.disjoint(texts, texts(other).entrySet()));
	}

	private static @Nullable Object id(Object element) {
		Object id = properties(element).get("id");
		return NULL.equals(id) ? null : id;
	}

	private static Map<Object, Object> texts(Object element) {
		Map<Object, Object> texts = new HashMap<>(properties(element));
		texts.values().removeIf((value) -> !(value instanceof String));
		return texts;
	}

	private static Map<?, ?> properties(Object element) {
		return (element instanceof Map<?, ?> map) ? map : Map.of();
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

}
