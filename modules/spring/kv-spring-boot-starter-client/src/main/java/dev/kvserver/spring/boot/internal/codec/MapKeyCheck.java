package dev.kvserver.spring.boot.internal.codec;

import java.util.List;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.jdk.JDKKeyDeserializer;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.JDKKeySerializers;

/**
 * Refuses the keys of a map for which Jackson falls back to {@code toString()}, unless
 * the application has a deserializer for that text. It decides where Jackson chooses the
 * serializer of a key, and so also sees maps that no declared type shows. Thread-safe.
 */
@SuppressWarnings("serial") // the mapper is never serialized
final class MapKeyCheck extends ValueSerializerModifier {

	private final JsonMapper mapper;

	private final List<String> unchecked;

	MapKeyCheck(JsonMapper mapper, List<String> unchecked) {
		this.mapper = mapper;
		this.unchecked = unchecked;
	}

	/** Returns a copy of the mapper that throws a {@link RefusedKeyException}. */
	JsonMapper checkingMapper() {
		return this.mapper.rebuild()
			.addModule(new SimpleModule(MapKeyCheck.class.getName()).setSerializerModifier(this))
			.build();
	}

	@Override
	public ValueSerializer<?> modifyKeySerializer(SerializationConfig config, JavaType key,
			BeanDescription.Supplier description, ValueSerializer<?> serializer) {
		return refuses(key, serializer) ? new RefusingSerializer(key, serializer) : serializer;
	}

	boolean refuses(JavaType key, ValueSerializer<?> serializer) {
		Class<?> type = key.getRawClass();
		boolean ofJdk = type.getClassLoader() == null || type.getName().matches("javax?\\..*");
		return serializer instanceof JDKKeySerializers.Default && !ofJdk && !this.unchecked.contains(type.getName())
				&& !hasCustomDeserializer(key);
	}

	private boolean hasCustomDeserializer(JavaType key) {
		try (JsonParser parser = this.mapper.createParser("")) {
			DeserializationContext reading = (DeserializationContext) parser.objectReadContext();
			return !(reading.findKeyDeserializer(key, null) instanceof JDKKeyDeserializer);
		}
		catch (InvalidDefinitionException ex) {
			// There is no deserializer at all.
			return false;
		}
	}

	static String problem(JavaType key) {
		return "As the key of a map, a " + key.getRawClass().getName() + " is written with toString(). Annotate the "
				+ "field or the method that has its text with @JsonKey, which may be toString() itself";
	}

	/** One of Jackson's exceptions, since Jackson would wrap any other. */
	static final class RefusedKeyException extends DatabindException {

		RefusedKeyException(JavaType key) {
			super(problem(key));
		}

	}

	private static final class RefusingSerializer extends ValueSerializer<Object> {

		private final JavaType key;

		private final ValueSerializer<?> fallback;

		RefusingSerializer(JavaType key, ValueSerializer<?> fallback) {
			this.key = key;
			this.fallback = fallback;
		}

		/** The property that has the map can name a deserializer for its keys. */
		@Override
		public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
			AnnotatedMember holder = (property != null) ? property.getMember() : null;
			boolean custom = holder != null
					&& context.getAnnotationIntrospector().findKeyDeserializer(context.getConfig(), holder) != null;
			return custom ? this.fallback : this;
		}

		@Override
		public void serialize(Object value, JsonGenerator generator, SerializationContext context) {
			throw new RefusedKeyException(this.key);
		}

	}

}
