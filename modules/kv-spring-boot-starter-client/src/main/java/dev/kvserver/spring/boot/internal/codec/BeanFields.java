package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Learns from Jackson which classes it writes property by property, and which fields make
 * up their state. That includes the fields that Jackson does not see, but not those that
 * are left out on purpose. It changes no serializer. Thread-safe.
 */
@SuppressWarnings("serial") // the mapper is never serialized
final class BeanFields extends ValueSerializerModifier {

	private final Map<Class<?>, List<Field>> fields = new ConcurrentHashMap<>();

	/**
	 * Returns accessible fields, or {@code null} if the class was not written as a bean.
	 */
	@Nullable List<Field> of(Class<?> type) {
		return this.fields.get(type);
	}

	@Override
	public List<BeanPropertyWriter> changeProperties(SerializationConfig config, BeanDescription.Supplier bean,
			List<BeanPropertyWriter> properties) {
		Set<String> ignored = ignoredNames(config, bean.getClassInfo());
		List<Field> state = new ArrayList<>();
		for (AnnotatedField field : bean.getClassInfo().fields()) {
			// Compilers and proxies have fields with a dollar sign, such as Kotlin's for
			// lazy properties.
			if (!field.isTransient() && !field.getName().contains("$") && !ignored.contains(field.getName())
					&& !config.getAnnotationIntrospector().hasIgnoreMarker(config, field)
					&& field.getAnnotated().trySetAccessible()) {
				state.add(field.getAnnotated());
			}
		}
		this.fields.put(bean.getBeanClass(), List.copyOf(state));
		return properties;
	}

	private static Set<String> ignoredNames(SerializationConfig config, AnnotatedClass type) {
		AnnotationIntrospector annotations = config.getAnnotationIntrospector();
		Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
		names.addAll(annotations.findPropertyIgnoralByName(config, type).getIgnored());
		for (AnnotatedMethod method : type.memberMethods()) {
			if (annotations.hasIgnoreMarker(config, method)) {
				names.add(method.getName());
				names.add(method.getName().replaceFirst("^(get|set|is)", ""));
			}
		}
		return names;
	}

}
