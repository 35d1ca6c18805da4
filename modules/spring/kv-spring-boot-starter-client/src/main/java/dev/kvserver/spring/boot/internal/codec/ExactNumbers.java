package dev.kvserver.spring.boot.internal.codec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.NumberDeserializers;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.util.ClassUtil;

/**
 * Keeps Jackson from reading a number as another one: it would drop a fraction, read 200
 * as the byte -56, and 1e40 as an infinite float. Its own switch for fractions would also
 * reject {@code 2.0}, which is how some languages write a whole number.
 */
@SuppressWarnings("serial")
final class ExactNumbers extends ValueDeserializerModifier {

	private static final Set<Class<?>> INTEGERS = Set.of(byte.class, short.class, int.class, long.class, Byte.class,
			Short.class, Integer.class, Long.class, BigInteger.class, AtomicInteger.class, AtomicLong.class,
			OptionalInt.class, OptionalLong.class, byte[].class, short[].class, int[].class, long[].class);

	private static final Set<Class<?>> BYTES = Set.of(byte.class, Byte.class, byte[].class);

	private static final Set<Class<?>> FLOATS = Set.of(float.class, Float.class, float[].class);

	private static final Set<Class<?>> DOUBLES = Set.of(double.class, Double.class, OptionalDouble.class,
			double[].class);

	private ExactNumbers() {
	}

	static JacksonModule module() {
		return new SimpleModule(ExactNumbers.class.getName()).setDeserializerModifier(new ExactNumbers())
			.addDeserializer(Number.class, new Undeclared());
	}

	@Override
	public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config, BeanDescription.Supplier bean,
			ValueDeserializer<?> deserializer) {
		Class<?> type = bean.getBeanClass();
		return ((INTEGERS.contains(type) || hasRange(type)) && ClassUtil.isJacksonStdImpl(deserializer))
				? new Exact(deserializer, type) : deserializer;
	}

	@Override
	public ValueDeserializer<?> modifyArrayDeserializer(DeserializationConfig config, ArrayType type,
			BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
		return modifyDeserializer(config, bean, deserializer);
	}

	@Override
	public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer keys) {
		return (hasRange(type.getRawClass()) && ClassUtil.isJacksonStdImpl(keys)) ? new KeyDeserializer() {

			@Override
			public Object deserializeKey(String key, DeserializationContext context) {
				checkRange(context.getParser(), type.getRawClass(), key);
				return keys.deserializeKey(key, context);
			}

		} : keys;
	}

	/** Jackson checks the range of the other types itself. */
	private static boolean hasRange(Class<?> type) {
		return BYTES.contains(type) || FLOATS.contains(type) || DOUBLES.contains(type);
	}

	private static void checkRange(JsonParser parser, Class<?> type, String text) {
		double number;
		try {
			number = FLOATS.contains(type) ? Float.parseFloat(text) : Double.parseDouble(text);
		}
		catch (NumberFormatException ex) {
			// Jackson decides about a text that is no number.
			return;
		}
		if (BYTES.contains(type) ? number > Byte.MAX_VALUE : Double.isInfinite(number) && !text.contains("Infinity")) {
			throw MismatchedInputException.from(parser, type, "The number is too large. Declare a larger type");
		}
	}

	/** Rejects a number that does not fit into its type. */
	private static final class Exact extends DelegatingDeserializer {

		private final Class<?> type;

		Exact(ValueDeserializer<?> delegate, Class<?> type) {
			super(delegate);
			this.type = type;
		}

		@Override
		protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
			return new Exact(delegate, this.type);
		}

		@Override
		public Object deserialize(JsonParser parser, DeserializationContext context) {
			// A text in the place of an array is Base64.
			if (!this.type.isArray()) {
				check(parser);
			}
			return super.deserialize(parser.isExpectedStartArrayToken() ? new JsonParserDelegate(parser) {

				@Override
				public JsonToken nextToken() {
					JsonToken token = super.nextToken();
					check(parser);
					return token;
				}

			} : parser, context);
		}

		private void check(JsonParser parser) {
			if (hasRange(this.type) && (parser.hasToken(JsonToken.VALUE_STRING)
					|| parser.hasToken(JsonToken.VALUE_NUMBER_INT) || parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT))) {
				checkRange(parser, this.type, parser.getString());
			}
			if (INTEGERS.contains(this.type) && parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
					&& new BigDecimal(parser.getString()).stripTrailingZeros().scale() > 0) {
				throw MismatchedInputException.from(parser, handledType(),
						"The number has a fraction, which would be lost. Declare a BigDecimal or a double");
			}
		}

	}

	/** Returns a {@code BigDecimal} for an undeclared number that no double holds. */
	private static final class Undeclared extends StdScalarDeserializer<Number> {

		Undeclared() {
			super(Number.class);
		}

		@Override
		public Object deserializeWithType(JsonParser parser, DeserializationContext context, TypeDeserializer ids) {
			return parser.currentToken().isScalarValue() ? deserialize(parser, context)
					: super.deserializeWithType(parser, context, ids);
		}

		@Override
		public Number deserialize(JsonParser parser, DeserializationContext context) {
			if (!parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
				return (Number) NumberDeserializers.NumberDeserializer.instance.deserialize(parser, context);
			}
			String text = parser.getString();
			double rounded = Double.parseDouble(text);
			if (Double.toString(rounded).equals(text)) {
				return rounded;
			}
			BigDecimal exact = new BigDecimal(text);
			boolean fits = Double.isFinite(rounded) && (BigDecimal.valueOf(rounded).compareTo(exact) == 0
					|| new BigDecimal(rounded).round(new MathContext(exact.precision())).compareTo(exact) == 0);
			return fits ? Double.valueOf(rounded) : exact;
		}

	}

}
