package dev.kvserver.spring.boot.internal.settings;

import java.beans.PropertyDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * The names of all configuration properties of the starter, read from the
 * {@linkplain KvPropertyGroup classes that they are bound to}. Immutable.
 */
public final class KnownProperties {

	/** Properties that are only read by conditions. */
	private static final List<String> CONDITION_PROPERTIES = List.of("kv.registration.enabled",
			"kv.server.devtools.keep-store", ServerMode.PROPERTY, "kv.server.grpc.expose-on-application-server");

	/** The prefixes of the groups. */
	private final List<String> groups = new ArrayList<>();

	private final Map<ConfigurationPropertyName, String> names = new HashMap<>();

	/** Properties with map values, below which any name is valid. */
	private final Set<ConfigurationPropertyName> maps = new HashSet<>();

	/** Maps and lists of objects, with the names of the properties of an object. */
	private final Map<ConfigurationPropertyName, List<String>> containers = new HashMap<>();

	/** All maps, whose keys are names that users choose. */
	private final Set<ConfigurationPropertyName> keyed = new HashSet<>();

	public KnownProperties() {
		groups().forEach((prefix, group) -> {
			this.groups.add(prefix);
			addAll(prefix, group);
		});
		CONDITION_PROPERTIES.stream().filter(this::isInGroup).forEach(this::add);
	}

	/** Returns the properties classes on the class path, by their prefixes. */
	static Map<String, Class<?>> groups() {
		Map<String, Class<?>> groups = new LinkedHashMap<>();
		for (KvPropertyGroup group : SpringFactoriesLoader.loadFactories(KvPropertyGroup.class,
				KnownProperties.class.getClassLoader())) {
			groups.put(MergedAnnotations.from(group.getClass()).get(ConfigurationProperties.class).getString("prefix"),
					group.getClass());
		}
		return groups;
	}

	private void addAll(String prefix, Class<?> type) {
		for (PropertyDescriptor property : BeanUtils.getPropertyDescriptors(type)) {
			String name = prefix + "." + DataObjectPropertyName.toDashedForm(property.getName());
			if (property.getWriteMethod() != null) {
				add(name);
				addElements(ConfigurationPropertyName.of(name),
						ResolvableType.forMethodParameter(property.getWriteMethod(), 0));
			}
			else if (!property.getName().equals("class")) {
				addAll(name, property.getPropertyType());
			}
		}
	}

	private void addElements(ConfigurationPropertyName name, ResolvableType type) {
		boolean map = type.toClass() == Map.class;
		Class<?> element = (map ? type.getGeneric(1) : type.asCollection().getGeneric(0)).toClass();
		List<String> properties = Stream.of(BeanUtils.getPropertyDescriptors(element))
			.filter((property) -> property.getWriteMethod() != null)
			.map((property) -> DataObjectPropertyName.toDashedForm(property.getName()))
			.toList();
		if (map) {
			this.keyed.add(name);
		}
		if (!properties.isEmpty()) {
			this.containers.put(name, properties);
		}
		else if (map) {
			this.maps.add(name);
		}
	}

	private void add(String name) {
		this.names.put(ConfigurationPropertyName.of(name), plain(name));
	}

	public Set<ConfigurationPropertyName> names() {
		return this.names.keySet();
	}

	/** Whether a property or an environment variable is in one of the groups. */
	boolean isInGroup(String name) {
		String dotted = name.toLowerCase(Locale.ROOT).replace('_', '.');
		return this.groups.stream().anyMatch((group) -> dotted.startsWith(group + "."));
	}

	/** Whether a name has properties below it, as {@code kv.server.store} does. */
	boolean isSection(ConfigurationPropertyName name) {
		return Objects.equals(object(name), name) || names().stream().anyMatch(name::isAncestorOf);
	}

	/**
	 * Returns the spelling that a property needs if Spring would drop characters from its
	 * map key, such as the colon of {@code system:node}. Otherwise returns {@code null}.
	 * @param written the name as it is in a file
	 */
	@Nullable String withKeyInBrackets(String written) {
		ConfigurationPropertyName name = ConfigurationPropertyName.adapt(written, '.');
		for (ConfigurationPropertyName map : Stream.concat(this.maps.stream(), this.containers.keySet().stream())
			.filter((each) -> each.isAncestorOf(name))
			.toList()) {
			Matcher parts = Pattern
				.compile("(?:[^.\\[]+\\.){" + map.getNumberOfElements() + "}(?<key>[^\\[].*?)(?<rest>"
						+ (this.maps.contains(map) ? "" : "\\.[^.]+") + ")")
				.matcher(written);
			if (parts.matches() && !isKept(parts.group("key"))) {
				return map + "[" + parts.group("key") + "]" + parts.group("rest");
			}
		}
		return null;
	}

	/**
	 * Whether the key of a map is a number or a boolean in brackets, as Spring writes it
	 * if YAML has not read it as text.
	 */
	boolean hasConvertedKey(ConfigurationPropertyName name) {
		return this.keyed.stream()
			.filter((map) -> map.isAncestorOf(name))
			.map((map) -> name.chop(map.getNumberOfElements() + 1))
			.anyMatch((entry) -> entry.isLastElementIndexed()
					&& entry.getLastElement(Form.ORIGINAL).matches("0|-?[1-9]\\d*|true|false"));
	}

	private static boolean isKept(String key) {
		ConfigurationPropertyName bound = ConfigurationPropertyName.adapt(key, '.');
		return IntStream.range(0, bound.getNumberOfElements())
			.mapToObj((index) -> bound.getElement(index, Form.ORIGINAL))
			.collect(Collectors.joining("."))
			.equals(key);
	}

	boolean contains(ConfigurationPropertyName name) {
		return this.names.containsKey(name) || this.maps.stream().anyMatch((map) -> map.isAncestorOf(name))
				|| ofObject(name).anyMatch(name::equals);
	}

	/**
	 * Returns the map entry or list element that contains a property, such as {@code
	 * kv.server.auth.users.app}, or {@code null}.
	 */
	@Nullable ConfigurationPropertyName object(ConfigurationPropertyName name) {
		return this.containers.keySet()
			.stream()
			.filter((map) -> map.isAncestorOf(name))
			.map((map) -> name.chop(map.getNumberOfElements() + 1))
			.findFirst()
			.orElse(null);
	}

	/** Returns the properties of the {@link #object} that a name is in. */
	private Stream<ConfigurationPropertyName> ofObject(ConfigurationPropertyName name) {
		ConfigurationPropertyName object = object(name);
		return (object != null)
				? this.containers.getOrDefault(object.getParent(), List.of()).stream().map(object::append)
				: Stream.empty();
	}

	/**
	 * Whether an environment variable corresponds to one of the properties.
	 * @param objects the map entries that other property sources define. A variable can
	 * only refer to a multi-word map key if the key is among them
	 */
	boolean containsVariable(String name, Collection<ConfigurationPropertyName> objects) {
		boolean ofObject = Stream
			.concat(objects.stream().filter((object) -> !object.isLastElementIndexed()),
					Stream.of(ConfigurationPropertyName.adapt(name, '_')))
			.flatMap(this::ofObject)
			.anyMatch((property) -> plain(property.toString()).equals(plain(name)));
		return ofObject || this.names.containsValue(plain(name))
				|| this.maps.stream().anyMatch((map) -> plain(name).startsWith(plain(map.toString())));
	}

	/** Whether a name only lacks {@code server}, as {@code kv.store.data-dir} does. */
	boolean lacksServer(String name) {
		return name.matches("(?i)kv[._].*") && this.names.containsValue(withServer(name));
	}

	private static String withServer(String name) {
		return plain("kv.server" + name.substring(2));
	}

	/** Returns the property with the most similar name, also within an object. */
	String nearest(ConfigurationPropertyName name) {
		ConfigurationPropertyName object = object(name);
		if (object == null) {
			// A value or a list in place of a group is meant for a property of that
			// group.
			ConfigurationPropertyName group = name.isLastElementIndexed() ? name.getParent() : name;
			return names().stream()
				.filter(group::isAncestorOf)
				.min(Comparator.comparingInt((each) -> each.toString().length()))
				.orElseGet(() -> nearest(name.toString()))
				.toString();
		}
		if (name.isNumericIndex(name.getNumberOfElements() - 1) && !name.equals(object)) {
			return nearest(name.getParent());
		}
		String last = name.getLastElement(Form.UNIFORM);
		String property = ofObject(name).map((each) -> each.getLastElement(Form.DASHED))
			.min(Comparator.comparingInt((each) -> distance(last, plain(each))))
			.orElseThrow();
		// A name with dots has to be in brackets.
		int first = object.getNumberOfElements() - 1;
		List<String> key = IntStream.range(first, Math.max(first + 1, name.getNumberOfElements() - 1))
			.mapToObj((index) -> name.getElement(index, Form.ORIGINAL))
			.toList();
		String dotted = String.join(".", key);
		return object.getParent()
				+ ((dotted.contains(".") || object.isLastElementIndexed()) ? "[" + dotted + "]." : "." + dotted + ".")
				+ property;
	}

	/** Returns the property with the most similar name. */
	ConfigurationPropertyName nearest(String name) {
		if (plain(name).equals("kvserverenabled")) {
			// Users guess this name, and 'kv.server.v2.enabled' would mislead them.
			return ConfigurationPropertyName.of(ServerMode.PROPERTY);
		}
		if (plain(name).equals("kvserverport")) {
			return ConfigurationPropertyName.of("kv.server.listen.addresses");
		}
		String plain = lacksServer(name) ? withServer(name) : plain(name);
		return this.names.entrySet()
			.stream()
			.min(Comparator.comparingInt((entry) -> distance(plain, entry.getValue())))
			.map(Map.Entry::getKey)
			.orElseThrow();
	}

	/** Returns the Levenshtein distance. */
	static int distance(String one, String other) {
		int[] distances = new int[other.length() + 1];
		for (int j = 0; j <= other.length(); j++) {
			distances[j] = j;
		}
		for (int i = 1; i <= one.length(); i++) {
			int diagonal = distances[0];
			distances[0] = i;
			for (int j = 1; j <= other.length(); j++) {
				int changed = diagonal + ((one.charAt(i - 1) == other.charAt(j - 1)) ? 0 : 1);
				diagonal = distances[j];
				distances[j] = Math.min(changed, 1 + Math.min(distances[j], distances[j - 1]));
			}
		}
		return distances[other.length()];
	}

	/** Removes the separators, which can be written in several ways. */
	public static String plain(String name) {
		return name.replaceAll("[^\\p{L}0-9]", "").toLowerCase(Locale.ROOT);
	}

}
