package dev.kvserver.spring.boot.internal.codec;

import java.io.Writer;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.jsontype.impl.SimpleNameIdResolver;
import tools.jackson.databind.jsontype.impl.TypeNameIdResolver;
import tools.jackson.databind.ser.AnyGetterWriter;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.PropertyWriter;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;

import org.springframework.util.ClassUtils;

/**
 * Rejects a type with state that Jackson does not write, or cannot read back. It follows
 * the declared types of properties and elements, and the subtypes that Jackson knows. It
 * fails with the first value of a type, even if that value would lose nothing. The rest,
 * such as map keys and custom serializers, is left to the {@link ValueCheck}.
 * Thread-safe.
 */
final class ClassCheck {

	private final JsonMapper mapper;

	private final ClassState state;

	/**
	 * The classes that are exempt from the check. They are kept by name, since a DevTools
	 * restart reloads classes.
	 */
	private final List<String> unchecked;

	private final Map<JavaType, List<String>> verdicts = new ConcurrentHashMap<>();

	ClassCheck(JsonMapper mapper, List<String> unchecked) {
		this.mapper = mapper;
		this.state = new ClassState(mapper);
		this.unchecked = unchecked;
	}

	/** Throws an {@link IllegalArgumentException} with all problems of a type, if any. */
	void require(JavaType type) {
		List<String> problems = this.verdicts.get(type);
		if (problems == null) {
			// No lock is held, since Jackson may create beans of the application.
			problems = problemsOf(type);
			this.verdicts.put(type, problems);
		}
		if (!problems.isEmpty()) {
			throw new IllegalArgumentException("Values of " + type.toCanonical() + " are not stored as JSON. "
					+ String.join(". ", problems) + ". If a field need not be stored, make it transient, or annotate "
					+ "it with @JsonIgnore. To store a class without this check, add it to "
					+ "'kv.json.unchecked-classes'");
		}
	}

	private List<String> problemsOf(JavaType type) {
		try (JsonGenerator generator = this.mapper.createGenerator(Writer.nullWriter());
				JsonParser parser = this.mapper.createParser("")) {
			Walk walk = new Walk((SerializationContext) generator.objectWriteContext(),
					(DeserializationContext) parser.objectReadContext());
			walk.visit(type, null);
			return List.copyOf(walk.problems);
		}
	}

	/**
	 * Whether the type inherits its element storage from a concrete JDK class such as
	 * {@code ArrayList}.
	 */
	private static boolean inheritsElements(Class<?> type) {
		Class<?> parent = type.getSuperclass();
		if (parent == null || parent == Object.class || isJdkClass(type)) {
			return false;
		}
		return isJdkClass(parent) ? !Modifier.isAbstract(parent.getModifiers()) : inheritsElements(parent);
	}

	private static boolean isJdkClass(Class<?> type) {
		return type.getModule().equals(Object.class.getModule());
	}

	/**
	 * A type and the property that declares it. The property's annotations apply to the
	 * type.
	 */
	private record Use(JavaType type, @Nullable AnnotatedMember holder) {
	}

	private final class Walk {

		private final SerializationContext writing;

		private final DeserializationContext reading;

		private final SerializationConfig config;

		private final AnnotationIntrospector annotations;

		private final Set<Use> visited = new HashSet<>();

		private final Set<String> problems = new LinkedHashSet<>();

		Walk(SerializationContext writing, DeserializationContext reading) {
			this.writing = writing;
			this.reading = reading;
			this.config = writing.getConfig();
			this.annotations = writing.getAnnotationIntrospector();
		}

		void visit(JavaType type, @Nullable AnnotatedMember holder) {
			String name = type.getRawClass().getName();
			if (ClassCheck.this.unchecked.contains(name) || !this.visited.add(new Use(type, holder))) {
				return;
			}
			try {
				ValueDeserializer<?> reader = this.reading.findContextualValueDeserializer(type, null);
				if (type.isContainerType() || type.isReferenceType()) {
					checkContainer(type, holder);
				}
				else if (type.hasRawClass(Map.Entry.class)) {
					visit(type.containedTypeOrUnknown(1), holder);
				}
				else if (!visitSubtypes(type, holder) || !type.isAbstract()) {
					checkObject((reader instanceof BeanDeserializerBase bean && type.isAbstract()
							&& bean.getValueType().isTypeOrSubTypeOf(type.getRawClass())) ? bean.getValueType() : type,
							reader, holder);
				}
			}
			catch (JacksonException ex) {
				this.problems.add("Jackson rejects " + name + ": " + ex.getOriginalMessage());
			}
		}

		private void checkContainer(JavaType type, @Nullable AnnotatedMember holder) {
			if (isCustom(this.writing.introspectClassAnnotations(type))) {
				return;
			}
			if (inheritsElements(type.getRawClass())) {
				for (BeanPropertyDefinition property : ClassCheck.this.state.of(type, holder)) {
					if (property.hasField() && !isJdkClass(property.getField().getDeclaringClass())) {
						report(property, "is not written, since a collection or a map only has its elements in "
								+ "JSON. Store a class that has both as fields");
					}
				}
			}
			visit(type.getContentType(), holder);
		}

		/** Visits the known subtypes, and returns whether the JSON contains a type id. */
		private boolean visitSubtypes(JavaType type, @Nullable AnnotatedMember holder) {
			if (this.reading.findTypeDeserializer(type) == null
					&& (holder == null || this.annotations.findPolymorphicTypeInfo(this.config, holder) == null)) {
				return false;
			}
			boolean concrete = type.isEnumType() || !type.isAbstract();
			for (NamedType subtype : this.config.getSubtypeResolver()
				.collectAndResolveSubtypesByClass(this.config, holder, type)) {
				// The constants of an enum can have bodies, which count as its subtypes.
				if (type.isTypeOrSuperTypeOf(subtype.getType()) && !subtype.getType().isAnonymousClass()) {
					visit(this.writing.constructSpecializedType(type, subtype.getType()), holder);
					concrete |= subtype.getType().isEnum() || !Modifier.isAbstract(subtype.getType().getModifiers());
				}
			}
			if (!concrete && needsKnownSubtypes(this.reading.findTypeDeserializer(type))) {
				this.problems.add("Jackson knows no subtype of " + type.getRawClass().getName()
						+ ". List them with @JsonSubTypes, or seal the type");
			}
			return true;
		}

		private static boolean needsKnownSubtypes(@Nullable TypeDeserializer ids) {
			return ids != null && !ids.hasDefaultImpl() && (ids.getTypeIdResolver() instanceof TypeNameIdResolver
					|| ids.getTypeIdResolver() instanceof SimpleNameIdResolver);
		}

		private void checkObject(JavaType type, ValueDeserializer<?> reader, @Nullable AnnotatedMember holder) {
			String name = type.getRawClass().getName();
			if (reader instanceof AbstractDeserializer) {
				this.problems.add("Jackson cannot create a " + name + ", which is abstract. Declare a class, or "
						+ "name the subtypes with @JsonTypeInfo and @JsonSubTypes");
				return;
			}
			ValueSerializer<?> writer = this.writing.findValueSerializer(type);
			boolean byProperties = writer instanceof BeanSerializerBase || writer instanceof UnknownSerializer;
			if (!(reader instanceof BeanDeserializerBase bean)) {
				return;
			}
			ValueInstantiator creator = bean.getValueInstantiator();
			if (creator.canCreateUsingDelegate() || creator.canCreateUsingArrayDelegate()) {
				return;
			}
			boolean scalar = creator.canInstantiate() || creator.canCreateFromBigDecimal()
					|| creator.canCreateFromBigInteger();
			if (!(byProperties ? creator.canCreateUsingDefault() || creator.canCreateFromObjectWith() : scalar)) {
				this.problems.add("Jackson cannot create a " + name + ". Give it a constructor without parameters, "
						+ "or annotate one with @JsonCreator. A nested class must be static");
			}
			else if (byProperties) {
				checkProperties(type, writer, bean, holder);
			}
		}

		private void checkProperties(JavaType type, ValueSerializer<?> writer, BeanDeserializerBase reader,
				@Nullable AnnotatedMember holder) {
			Map<String, PropertyWriter> written = new HashMap<>();
			writer.properties().forEachRemaining((property) -> written.put(property.getName(), property));
			Map<String, JavaType> read = readTypes(reader, written.values());
			Set<String> typeIds = typeIds(type, written.values());
			List<BeanPropertyDefinition> missing = new ArrayList<>();
			// A field's name may differ from its accessors, such as a field isLocked with
			// a setter setLocked.
			List<Class<?>> withoutField = new ArrayList<>();
			for (PropertyWriter output : written.values()) {
				if (output instanceof AnyGetterWriter && reader.hasAnySetter()) {
					withoutField.add(output.getType().getRawClass());
				}
			}
			for (BeanPropertyDefinition property : ClassCheck.this.state.of(type, holder)) {
				PropertyWriter output = written.get(property.getName());
				JavaType input = read.get(property.getName());
				if (output != null && input != null) {
					if (!property.hasField() && !(output instanceof AnyGetterWriter)) {
						withoutField.add(input.getRawClass());
					}
					if (!isCustom(output.getMember())) {
						visit(input, output.getMember());
					}
				}
				else if (property.hasField() && !typeIds.contains(property.getName())) {
					missing.add(property);
				}
			}
			for (BeanPropertyDefinition property : missing) {
				Class<?> field = property.getField().getRawType();
				Optional<Class<?>> accessor = withoutField.stream()
					.filter((each) -> each != Object.class && ClassUtils.isAssignable(each, field))
					.findFirst();
				if (!withoutField.remove(field) && !accessor.map(withoutField::remove).orElse(false)) {
					report(property,
							(written.containsKey(property.getName()) ? "cannot be read back" : "is not written")
									+ ". Annotate it with @JsonProperty");
				}
			}
		}

		/** Maps each JSON property name to the type that it is deserialized to. */
		private Map<String, JavaType> readTypes(BeanDeserializerBase reader, Collection<PropertyWriter> written) {
			Map<String, JavaType> types = new HashMap<>();
			List<SettableBeanProperty> properties = new ArrayList<>();
			reader.properties().forEachRemaining(properties::add);
			reader.creatorProperties().forEachRemaining(properties::add);
			for (SettableBeanProperty property : properties) {
				types.put(property.getName(), property.getType());
				property.findAliases(this.reading.getConfig())
					.forEach((alias) -> types.put(alias.getSimpleName(), property.getType()));
			}
			// The deserializer does not list properties that span several JSON names.
			for (PropertyWriter property : written) {
				if ((property instanceof AnyGetterWriter && reader.hasAnySetter())
						|| (property instanceof BeanPropertyWriter output
								&& (output.isUnwrapping() || hasExternalTypeId(output)))) {
					types.putIfAbsent(property.getName(), property.getType());
				}
			}
			return types;
		}

		private static boolean hasExternalTypeId(BeanPropertyWriter property) {
			TypeSerializer ids = property.getTypeSerializer();
			return ids != null && ids.getTypeInclusion() == JsonTypeInfo.As.EXTERNAL_PROPERTY;
		}

		/** Returns the names of the properties that hold a type id. */
		private Set<String> typeIds(JavaType type, Collection<PropertyWriter> written) {
			Set<String> names = new HashSet<>();
			TypeDeserializer own = this.reading.findTypeDeserializer(type);
			if (own != null) {
				names.add(own.getPropertyName());
			}
			for (PropertyWriter property : written) {
				if (property instanceof BeanPropertyWriter output && hasExternalTypeId(output)) {
					names.add(output.getTypeSerializer().getPropertyName());
				}
			}
			return names;
		}

		private boolean isCustom(Annotated annotated) {
			return this.annotations.findSerializer(this.config, annotated) != null
					|| this.annotations.findContentSerializer(this.config, annotated) != null
					|| this.annotations.findDeserializer(this.config, annotated) != null
					|| this.annotations.findContentDeserializer(this.config, annotated) != null
					|| this.annotations.findDeserializationConverter(this.config, annotated) != null
					|| (annotated instanceof AnnotatedMember member
							&& this.annotations.findDeserializationContentConverter(this.config, member) != null);
		}

		private void report(BeanPropertyDefinition property, String problem) {
			AnnotatedField field = property.getField();
			this.problems
				.add("The field '" + field.getName() + "' of " + field.getDeclaringClass().getName() + " " + problem);
		}

	}

}
