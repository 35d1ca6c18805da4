package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Proxy;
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
import com.google.protobuf.UnsafeByteOperations;
import dev.kvserver.client.value.KvCodec;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.jdk.JDKKeyDeserializer;
import tools.jackson.databind.ext.javatime.ser.ZonedDateTimeSerializer;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Encodes values as JSON with Jackson. Deserialization is lenient, so that other versions
 * of a class can read the values. This leniency would hide state that Jackson loses, so a
 * type must pass the {@link ClassCheck} before it is written, and a value must pass the
 * {@link ValueCheck}. An update keeps what only other versions of the class know.
 * Thread-safe.
 *
 * @param <T> the type of the values
 */
public final class JsonCodec<T> implements KvCodec<T> {

	private final ObjectReader reader;

	private final ObjectWriter writer;

	private final Storage storage;

	private final JavaType type;

	private JsonCodec(Storage storage, Type type) {
		JsonMapper mapper = storage.mapper();
		this.storage = storage;
		this.type = mapper.constructType(type);
		this.reader = mapper.readerFor(this.type);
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
			.addModule(ExactNumbers.module())
			.addModules(application.registeredModules())
			.addModule(
					new SimpleModule(JsonCodec.class.getName()).addAbstractTypeMapping(Set.class, LinkedHashSet.class)
						.setSerializerModifier(new Proxies()))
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
		List<String> names = unchecked.stream().map(Class::getName).toList();
		return new Storage(mapper, new ClassCheck(mapper, names), new ValueCheck(mapper, names),
				new JsonMerge(mapper.deserializationConfig()));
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
		this.storage.classCheck().require(this.type);
		ByteString json = write(value);
		check(value, json);
		return json;
	}

	@Override
	public Function<T, ByteString> encoderForUpdate(ByteString stored, T current) {
		ByteString before = write(current);
		if (before.equals(stored)) {
			return this::encode;
		}
		// The update may change the current value in place.
		Object known = tree(current);
		return (value) -> {
			ByteString after = encode(value);
			ByteString merged = before.equals(after) ? stored
					: this.storage.merge().apply(stored, known, tree(value), (json) -> write(decode(json)));
			if (!merged.equals(after)) {
				check(value, merged);
			}
			return merged;
		};
	}

	private void check(T value, ByteString json) {
		ValueCheck check = this.storage.valueCheck();
		if (check.isUnchecked(this.type.getRawClass())) {
			return;
		}
		String loss;
		try {
			loss = check.lossOf(value, decode(json));
		}
		catch (JacksonException ex) {
			throw refusal("Jackson cannot read it back: " + ex.getOriginalMessage(), ex);
		}
		if (loss != null) {
			throw refusal("The " + loss, null);
		}
	}

	private IllegalArgumentException refusal(String problem, @Nullable Throwable cause) {
		return new IllegalArgumentException("A value of " + this.type.toCanonical() + " is not stored as JSON. "
				+ problem + ". To store a class without this check, add it to 'kv.json.unchecked-classes'", cause);
	}

	private ByteString write(T value) {
		return UnsafeByteOperations.unsafeWrap(this.writer.writeValueAsBytes(withDeclaredType(value)));
	}

	private Object tree(T value) {
		return JsonTree.of(withDeclaredType(value), this.writer);
	}

	private Object withDeclaredType(T value) {
		return (this.type.isContainerType() || this.type.hasGenericTypes()) ? new GenericValue(this.type, value)
				: value;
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

	/** Leaves out the getters that a proxy adds to its class, such as its target. */
	@SuppressWarnings("serial")
	private static final class Proxies extends ValueSerializerModifier {

		@Override
		public List<BeanPropertyWriter> changeProperties(SerializationConfig config, BeanDescription.Supplier bean,
				List<BeanPropertyWriter> properties) {
			Class<?> type = bean.getBeanClass();
			if (ValueCheck.isProxy(type) && !Proxy.isProxyClass(type)) {
				properties.removeIf((property) -> property.getMember() instanceof AnnotatedMethod getter
						&& ReflectionUtils.findMethod(type.getSuperclass(), getter.getName()) == null);
			}
			return properties;
		}

	}

	/** What all codecs of an application share. */
	private record Storage(JsonMapper mapper, ClassCheck classCheck, ValueCheck valueCheck, JsonMerge merge) {
	}

}
