package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Type;
import java.time.temporal.TemporalAmount;

import com.google.protobuf.ByteString;
import dev.kvserver.spring.boot.listener.KvValueConverter;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.util.Assert;
import org.springframework.util.unit.DataSize;

import static java.util.Objects.requireNonNull;

/** Converts values with the conversion service and the JSON mapper of the application. */
public final class ApplicationValueConverter implements KvValueConverter {

	private static final TypeDescriptor TEXT = TypeDescriptor.valueOf(String.class);

	/**
	 * Limits simple values, since the time to parse a number grows with the square of its
	 * length.
	 */
	private static final int MAX_SIMPLE_BYTES = 10_000;

	private final ConversionService conversions;

	private final @Nullable JsonValues json;

	public ApplicationValueConverter(ConversionService conversions, @Nullable JsonValues json) {
		this.conversions = conversions;
		this.json = json;
	}

	@Override
	public boolean supports(Type type) {
		return isBytes(type) || isConverted(type) || this.json != null;
	}

	private static boolean isBytes(Type type) {
		return type == ByteString.class || type == byte[].class;
	}

	/**
	 * Only includes simple types, since the conversion service would call the constructor
	 * of any class that accepts a string.
	 */
	private boolean isConverted(Type type) {
		Class<?> plain = ResolvableType.forType(type).resolve();
		boolean simple = plain != null && (BeanUtils.isSimpleValueType(plain)
				|| TemporalAmount.class.isAssignableFrom(plain) || plain == DataSize.class);
		return simple && this.conversions.canConvert(TEXT, TypeDescriptor.valueOf(plain));
	}

	@Override
	public Object convert(ByteString value, Type type) {
		if (isBytes(type)) {
			return (type == ByteString.class) ? value : value.toByteArray();
		}
		// KvTemplate writes enums, times and other simple types as JSON strings.
		boolean quoted = this.json != null && type != String.class && value.size() > 1 && value.byteAt(0) == '"';
		if (isConverted(type) && !quoted) {
			Class<?> plain = requireNonNull(ResolvableType.forType(type).resolve());
			Assert.isTrue(value.size() <= MAX_SIMPLE_BYTES || CharSequence.class.isAssignableFrom(plain),
					() -> "The value is too long for a " + plain.getName());
			String text = value.toStringUtf8();
			try {
				Object converted = this.conversions.convert(text, plain);
				Assert.notNull(converted, "The value is empty");
				return converted;
			}
			catch (ConversionFailedException ex) {
				// KvTemplate writes some enums as numbers, such as Month.
				if (this.json == null || !plain.isEnum() || !text.matches("-?[0-9.]+")) {
					throw ex;
				}
			}
		}
		return requireNonNull(this.json).read(value, type);
	}

	/** Reads JSON. */
	@FunctionalInterface
	public interface JsonValues {

		Object read(ByteString value, Type type);

	}

}
