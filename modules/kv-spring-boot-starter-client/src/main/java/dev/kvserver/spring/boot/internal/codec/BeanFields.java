package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

import org.springframework.util.ReflectionUtils;

/**
 * Learns from Jackson which classes it writes property by property, and knows which
 * fields make up the state of a class, whatever its JSON looks like. That includes the
 * fields that Jackson does not see, but not those that are left out on purpose. It
 * changes no serializer. Thread-safe.
 * <p>
 * Jackson's own properties do not tell these two apart, so the annotations are read here.
 * A field, its methods and its parameters belong together if they have the same
 * {@link #stem}.
 */
@SuppressWarnings("serial") // the mapper is never serialized
final class BeanFields extends ValueSerializerModifier {

	private static final Pattern DECORATION = Pattern.compile("^(get|set|is|m)(?=\\p{Lu})|^is_|[_-]");

	private static final Pattern GETTER = Pattern.compile("(get|is)\\p{Lu}.*");

	private final Map<Class<?>, List<StateField>> beans = new ConcurrentHashMap<>();

	private final Map<Class<?>, List<StateField>> others = new ConcurrentHashMap<>();

	/** Tells whether the class was written property by property. */
	boolean isBean(Class<?> type) {
		return this.beans.containsKey(type);
	}

	/** Returns the state of a class, without the fields that are closed to us. */
	List<StateField> of(Class<?> type, SerializationConfig config) {
		if (isClosed(type)) {
			return List.of();
		}
		List<StateField> state = this.beans.get(type);
		return (state != null) ? state : this.others.computeIfAbsent(type,
				(any) -> state(config,
						config.classIntrospectorInstance().introspectClassAnnotations(config.constructType(type)),
						(method) -> GETTER.matcher(method.getName()).matches() && isAccessor(method)
								&& method.getAnnotated().trySetAccessible()));
	}

	/** The fields of the JDK are no state, even if an option of the JVM opens them. */
	static boolean isClosed(Class<?> type) {
		ClassLoader loader = type.getClassLoader();
		return loader == null || loader.equals(ClassLoader.getPlatformClassLoader()) || type.isArray()
				|| !type.getModule().isOpen(type.getPackageName(), BeanFields.class.getModule());
	}

	@Override
	public List<BeanPropertyWriter> changeProperties(SerializationConfig config, BeanDescription.Supplier bean,
			List<BeanPropertyWriter> properties) {
		if (!isClosed(bean.getBeanClass())) {
			this.beans.put(bean.getBeanClass(), state(config, bean.getClassInfo(),
					(method) -> properties.stream().anyMatch((property) -> method.equals(property.getMember()))));
		}
		return properties;
	}

	private static List<StateField> state(SerializationConfig config, AnnotatedClass type,
			Predicate<AnnotatedMethod> isGetter) {
		Map<String, List<AnnotatedMember>> members = membersByStem(config, type);
		Predicate<Set<String>> selected = selection(config, type);
		List<StateField> state = new ArrayList<>();
		for (AnnotatedField field : type.fields()) {
			List<AnnotatedMember> related = members.getOrDefault(stem(field.getName()), List.of());
			Set<String> names = names(config, field, related);
			// Compilers and proxies have fields with a dollar sign, such as Kotlin's for
			// lazy properties.
			if (field.isTransient() || field.getName().contains("$") || !selected.test(names)
					|| hasIgnoredType(config, field) || related.stream().anyMatch((each) -> isLeftOut(config, each))) {
				continue;
			}
			if (!isClosed(field.getDeclaringClass()) && field.getAnnotated().trySetAccessible()) {
				List<AnnotatedMethod> methods = related.stream()
					.filter(AnnotatedMethod.class::isInstance)
					.map(AnnotatedMethod.class::cast)
					.toList();
				boolean hidden = (field.getAnnotated().getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED)) != 0;
				state.add(new StateField(field.getAnnotated(), names,
						related.stream().map((each) -> selection(config, each)).reduce(StateField.ALL, Predicate::and),
						methods.stream().filter(isGetter).findFirst().orElse(null),
						!hidden || methods.stream().anyMatch(BeanFields::isAccessor)));
			}
		}
		return List.copyOf(state);
	}

	private static boolean isAccessor(AnnotatedMethod method) {
		return method.isPublic() && method.getParameterCount() == 0 && method.getRawReturnType() != void.class;
	}

	/** The same for {@code isLocked}, {@code setLocked} and {@code _locked}. */
	static String stem(String name) {
		return DECORATION.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
	}

	private static Map<String, List<AnnotatedMember>> membersByStem(SerializationConfig config, AnnotatedClass type) {
		List<AnnotatedMember> all = new ArrayList<>();
		type.fields().forEach(all::add);
		type.memberMethods().forEach(all::add);
		Stream.concat(type.getConstructors().stream(), type.getFactoryMethods().stream())
			.flatMap((creator) -> IntStream.range(0, creator.getParameterCount()).mapToObj(creator::getParameter))
			.forEach(all::add);
		Map<String, List<AnnotatedMember>> members = new HashMap<>();
		for (AnnotatedMember member : all) {
			String name = (member instanceof AnnotatedParameter) ? parameterName(config, member) : member.getName();
			if (name != null) {
				members.computeIfAbsent(stem(name), (any) -> new ArrayList<>()).add(member);
			}
		}
		return members;
	}

	private static @Nullable String parameterName(SerializationConfig config, AnnotatedMember parameter) {
		String implicit = config.getAnnotationIntrospector().findImplicitPropertyName(config, parameter);
		return (implicit != null) ? implicit : explicitName(config, parameter);
	}

	private static @Nullable String explicitName(SerializationConfig config, AnnotatedMember member) {
		PropertyName name = config.getAnnotationIntrospector().findNameForDeserialization(config, member);
		return (name != null && name.hasSimpleName()) ? name.getSimpleName() : null;
	}

	private static Set<String> names(SerializationConfig config, AnnotatedField field, List<AnnotatedMember> related) {
		Set<String> names = new HashSet<>(Set.of(stem(field.getName())));
		for (AnnotatedMember member : related) {
			String explicit = explicitName(config, member);
			if (explicit != null) {
				names.add(stem(explicit));
			}
		}
		return Set.copyOf(names);
	}

	/** Applies {@code @JsonIgnoreProperties} and {@code @JsonIncludeProperties}. */
	private static Predicate<Set<String>> selection(SerializationConfig config, Annotated annotated) {
		AnnotationIntrospector annotations = config.getAnnotationIntrospector();
		Set<String> ignored = stems(annotations.findPropertyIgnoralByName(config, annotated).getIgnored());
		Set<String> listed = annotations.findPropertyInclusionByName(config, annotated).getIncluded();
		Set<String> included = (listed != null) ? stems(listed) : null;
		return (names) -> Collections.disjoint(ignored, names)
				&& (included == null || !Collections.disjoint(included, names));
	}

	private static Set<String> stems(Set<String> names) {
		return names.stream().map(BeanFields::stem).collect(Collectors.toUnmodifiableSet());
	}

	private static boolean hasIgnoredType(SerializationConfig config, AnnotatedField field) {
		AnnotatedClass type = config.classIntrospectorInstance().introspectClassAnnotations(field.getType());
		return Boolean.TRUE.equals(config.getAnnotationIntrospector().isIgnorableType(config, type));
	}

	/**
	 * The access of a property is meant for the web, so it is no reason to lose a field.
	 */
	private static boolean isLeftOut(SerializationConfig config, AnnotatedMember member) {
		AnnotationIntrospector annotations = config.getAnnotationIntrospector();
		AnnotationIntrospector.ReferenceProperty reference = annotations.findReferenceType(config, member);
		return annotations.hasIgnoreMarker(config, member) || (reference != null && reference.isBackReference());
	}

	/**
	 * A field that has to come back.
	 *
	 * @param field the field, which is accessible
	 * @param names the stems of its names in Java and in JSON
	 * @param selection tells by their names which properties of its value are stored
	 * @param getter its getter, if there is one; in a bean, only one that Jackson uses
	 * @param visible whether other classes read it, directly or by a method
	 */
	record StateField(Field field, Set<String> names, Predicate<Set<String>> selection,
			@Nullable AnnotatedMember getter, boolean visible) {

		/** The selection of all properties. */
		static final Predicate<Set<String>> ALL = (names) -> true;

		@Nullable Object of(Object bean) {
			return ReflectionUtils.getField(this.field, bean);
		}

	}

}
