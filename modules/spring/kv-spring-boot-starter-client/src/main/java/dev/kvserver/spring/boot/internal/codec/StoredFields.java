package dev.kvserver.spring.boot.internal.codec;

import java.io.Writer;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.ser.bean.BeanSerializerBase;

import org.springframework.util.ReflectionUtils;

/**
 * The fields whose values must come back from JSON. Unlike in {@link ClassState}, these
 * include hidden fields, and properties that are only written or only read. Thread-safe.
 */
final class StoredFields {

	private final JsonMapper mapper;

	private final ClassState state;

	private final Map<Class<?>, Layout> layouts = new ConcurrentHashMap<>();

	@SuppressWarnings("serial")
	StoredFields(JsonMapper mapper) {
		this.mapper = mapper;
		this.state = new ClassState(
				mapper.rebuild()
					.annotationIntrospector(
							new AnnotationIntrospectorPair(mapper.serializationConfig().getAnnotationIntrospector(),
									NopAnnotationIntrospector.instance) {

								@Override
								public JsonProperty.Access findPropertyAccess(MapperConfig<?> config,
										Annotated annotated) {
									return JsonProperty.Access.AUTO;
								}

							})
					.build());
	}

	/** Whether Java keeps the fields of a class from us, as it does for the JDK. */
	static boolean isClosed(Class<?> type) {
		return !type.getModule().isOpen(type.getPackageName(), StoredFields.class.getModule());
	}

	Layout of(Class<?> type) {
		Layout layout = this.layouts.get(type);
		if (layout == null) {
			// No lock is held, since Jackson may create beans of the application.
			layout = describe(type);
			this.layouts.put(type, layout);
		}
		return layout;
	}

	private Layout describe(Class<?> type) {
		List<StoredField> fields = new ArrayList<>();
		for (BeanPropertyDefinition property : this.state.of(this.mapper.constructType(type), null)) {
			List<AnnotatedMember> members = Stream
				.of(property.getField(), property.getGetter(), property.getSetter(), property.getConstructorParameter())
				.filter(Objects::nonNull)
				.map(AnnotatedMember.class::cast)
				.toList();
			Field field = property.hasField() ? property.getField().getAnnotated()
					: ReflectionUtils.findField(type, property.getInternalName());
			Method getter = property.hasGetter() ? property.getGetter().getAnnotated() : null;
			if (field != null && isState(field) && members.stream().noneMatch(StoredFields::selectsProperties)) {
				fields.add(new StoredField(field, (getter != null && getter.trySetAccessible()) ? getter : null));
			}
		}
		Set<String> names = new HashSet<>();
		ReflectionUtils.doWithFields(type, (field) -> {
			if (!names.add(field.getName())) {
				fields.add(new StoredField(field, null));
			}
			else if (field.isAnnotationPresent(JsonValue.class) || field.isAnnotationPresent(JsonAnyGetter.class)) {
				// Jackson does not count these as properties.
				fields.removeIf((known) -> known.field().equals(field));
				fields.add(new StoredField(field, null));
			}
		}, StoredFields::isState);
		try (JsonGenerator generator = this.mapper.createGenerator(Writer.nullWriter())) {
			SerializationContext context = (SerializationContext) generator.objectWriteContext();
			return new Layout(List.copyOf(fields), context.findValueSerializer(type) instanceof BeanSerializerBase);
		}
	}

	private static boolean isState(Field field) {
		return !Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers())
				&& !field.isSynthetic() && field.trySetAccessible();
	}

	/** Such a property is declared to be stored in part. */
	private static boolean selectsProperties(Annotated member) {
		JsonIgnoreProperties ignored = member.getAnnotation(JsonIgnoreProperties.class);
		return (ignored != null && ignored.value().length > 0) || member.hasAnnotation(JsonIncludeProperties.class);
	}

	/**
	 * How a class is stored.
	 *
	 * @param byProperties whether Jackson writes it without a custom serializer
	 */
	record Layout(List<StoredField> fields, boolean byProperties) {

	}

	/** A field that is stored. */
	record StoredField(Field field, @Nullable Method getter) {

		@Nullable Object of(Object owner) {
			return ReflectionUtils.getField(this.field, owner);
		}

	}

}
