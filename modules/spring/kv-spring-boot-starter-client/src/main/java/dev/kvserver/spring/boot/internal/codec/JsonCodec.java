package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Type;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.IllformedLocaleException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.client.value.KvCodec;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.jdk.JDKKeyDeserializer;
import tools.jackson.databind.ext.javatime.ser.ZonedDateTimeSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;

import org.springframework.util.function.SingletonSupplier;

/**
 * Encodes values as JSON with Jackson. Deserialization is lenient, so that other versions
 * of a class can read the values. This leniency would hide state that Jackson loses, so a
 * type must pass the {@link ClassCheck} before it is written. Values are not checked.
 * Thread-safe.
 *
 * @param <T> the type of the values
 */
public final class JsonCodec<T> implements KvCodec<T> {

	private final ObjectReader reader;

	private final ObjectWriter writer;

	private final ClassCheck check;

	private final JavaType type;

	private JsonCodec(Storage storage, Type type) {
		JsonMapper mapper = storage.mapper();
		this.check = storage.check();
		JavaType resolved = mapper.constructType(type);
		this.type = resolved;
		this.reader = mapper.readerFor(resolved);
		this.writer = mapper.writer();
	}

	/**
	 * Returns codecs whose format does not depend on the application's JSON settings for
	 * the web layer, and that accept added and removed properties.
	 * @param application provides the mapper whose modules, serializers and mix-ins are
	 * used; called for the first codec
	 * @param unchecked the classes that are exempt from the check
	 * @return the codec for each type
	 */
	public static Function<Type, KvCodec<?>> codecs(Supplier<JsonMapper> application, List<Class<?>> unchecked) {
		SingletonSupplier<Storage> storage = SingletonSupplier.of(() -> forStorage(application.get(), unchecked));
		return (type) -> new JsonCodec<>(storage.obtain(), type);
	}

	/**
	 * Starts from Jackson's defaults, and copies only the application's type support,
	 * such as modules and mix-ins. None of the application's feature settings apply,
	 * including any that a later Jackson version adds.
	 */
	private static Storage forStorage(JsonMapper application, List<Class<?>> unchecked) {
		JsonMapper.Builder source = application.rebuild();
		JsonMapper mapper = JsonMapper.builder()
			// The application's modules come later, and so take precedence.
			.addModule(jdkTypes())
			.addModules(application.registeredModules())
			.addModule(
					new SimpleModule(JsonCodec.class.getName()).addAbstractTypeMapping(Set.class, LinkedHashSet.class))
			.mixInHandler(source.mixInHandler())
			.subtypeResolver(source.subtypeResolver())
			.typeFactory(source.typeFactory())
			.annotationIntrospector(source.annotationIntrospector())
			.polymorphicTypeValidator(source.baseSettings().getPolymorphicTypeValidator())
			.handlerInstantiator(source.baseSettings().getHandlerInstantiator())
			.injectableValues(source.injectableValues())
			.filterProvider(source.filterProvider())
			.disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
					DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
			// An enum constant's toString() need not be unique, and can change.
			.disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
			.enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
			.disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE,
					DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
			.build();
		return new Storage(mapper, new ClassCheck(mapper, unchecked.stream().map(Class::getName).toList()));
	}

	/**
	 * Preserves time zone ids without enabling {@code WRITE_DATES_WITH_ZONE_ID}. With
	 * that feature, Jackson ignores a custom pattern when it writes, but still expects
	 * the pattern when it reads.
	 */
	private static SimpleModule jdkTypes() {
		return new SimpleModule(JsonCodec.class.getName() + ".jdkTypes")
			.addSerializer(ZonedDateTime.class, new ZonedDateTimeSerializer(DateTimeFormatter.ISO_ZONED_DATE_TIME))
			.addKeySerializer(ZonedDateTime.class, new ZonedKeys())
			.addKeyDeserializer(Locale.class, new LocaleKeys());
	}

	@Override
	public ByteString encode(T value) {
		this.check.require(this.type);
		boolean generic = this.type.isContainerType() || this.type.hasGenericTypes();
		return ByteString.copyFrom(this.writer.writeValueAsBytes(generic ? new GenericValue(this.type, value) : value));
	}

	@Override
	public T decode(ByteString bytes) {
		return this.reader.readValue(bytes.toByteArray());
	}

	/**
	 * Writes a value as Jackson writes a property. Only the declared type shows that the
	 * elements need type ids, but {@code writerFor} with that type would drop the
	 * properties that an implementation adds.
	 */
	private record GenericValue(JavaType declared, Object value) implements JacksonSerializable {

		@Override
		public void serialize(JsonGenerator generator, SerializationContext context) {
			JavaType actual = isContainer(this.declared) ? withStaticContainers(this.declared)
					: context.constructSpecializedType(this.declared, this.value.getClass());
			ValueSerializer<Object> serializer = context.findRootValueSerializer(actual);
			TypeSerializer ids = context.findTypeSerializer(this.declared);
			if (ids != null) {
				serializer.serializeWithType(this.value, generator, context, ids);
			}
			else {
				serializer.serialize(this.value, generator, context);
			}
		}

		@Override
		public void serializeWithType(JsonGenerator generator, SerializationContext context, TypeSerializer ids) {
			serialize(generator, context);
		}

		private static boolean isContainer(JavaType type) {
			return type.isContainerType() || type.hasRawClass(Iterable.class);
		}

		/**
		 * Uses the declared types for nested containers, since the runtime class of a
		 * view such as {@code Map.values()} has no element type.
		 */
		private static JavaType withStaticContainers(JavaType type) {
			return (type.isContainerType() && isContainer(type.getContentType()))
					? type.withStaticTyping().withContentType(withStaticContainers(type.getContentType())) : type;
		}

	}

	private static final class ZonedKeys extends ValueSerializer<ZonedDateTime> {

		@Override
		public void serialize(ZonedDateTime key, JsonGenerator generator, SerializationContext context) {
			generator.writeName(DateTimeFormatter.ISO_ZONED_DATE_TIME.format(key));
		}

	}

	/**
	 * Jackson writes keys such as {@code zh_TW_#Hant_u-nu-hanidec}, but would read the
	 * script and the extensions as a variant.
	 */
	private static final class LocaleKeys extends KeyDeserializer {

		@Override
		public Object deserializeKey(String key, DeserializationContext context) {
			String[] parts = key.split("_#", 2);
			Locale locale = (Locale) JDKKeyDeserializer.forType(Locale.class).deserializeKey(parts[0], context);
			// The variant of ja_JP_JP already implies its extension.
			if (parts.length == 1 || locale.hasExtensions()) {
				return locale;
			}
			try {
				for (String part : parts[1].split("_", 2)) {
					locale = part.contains("-") ? Locale.forLanguageTag(locale.toLanguageTag() + "-" + part)
							: new Locale.Builder().setLocale(locale).setScript(part).build();
				}
				return locale;
			}
			catch (IllformedLocaleException ex) {
				// A web request can supply an ill-formed locale, and the map must stay
				// readable.
				return JDKKeyDeserializer.forType(Locale.class).deserializeKey(key, context);
			}
		}

	}

	private record Storage(JsonMapper mapper, ClassCheck check) {
	}

}
