package dev.kvserver.spring.boot.internal.settings;

import java.util.function.BiFunction;
import java.util.function.Supplier;

import dev.kvserver.api.KvOptions;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Sets options of the server from properties. Options check their values, but do not know
 * the names of the properties. The options are therefore validated after each property is
 * set, so that a failure can be attributed to that property. Not thread-safe.
 *
 * @param <B> the builder of the options
 */
public final class OptionsMapper<B extends KvOptions.AbstractBuilder> {

	private final String prefix;

	private final B builder;

	private OptionsMapper(String prefix, B builder) {
		this.prefix = prefix;
		this.builder = builder;
	}

	/**
	 * Starts with a builder.
	 * @param prefix the prefix of the properties, without a final dot
	 * @throws IllegalArgumentException if the builder is invalid already
	 */
	public static <B extends KvOptions.AbstractBuilder> OptionsMapper<B> of(String prefix, B builder) {
		builder.build();
		return new OptionsMapper<>(prefix, builder);
	}

	/**
	 * Sets an option.
	 * @param property the name after the prefix
	 * @param value the value of the property; {@code null} leaves the option as it is
	 * @throws InvalidConfigurationPropertyValueException if the value is invalid
	 */
	public <T> OptionsMapper<B> set(String property, @Nullable T value, BiFunction<B, T, B> option) {
		if (value != null) {
			convert(this.prefix + "." + property, value, () -> option.apply(this.builder, value).build());
		}
		return this;
	}

	/** Returns the builder with all values that were set. */
	public B get() {
		return this.builder;
	}

	/**
	 * Converts the value of a property.
	 * @param property the full name
	 * @throws InvalidConfigurationPropertyValueException if the conversion throws an
	 * {@link IllegalArgumentException}
	 */
	public static <R> R convert(String property, Object value, Supplier<R> conversion) {
		try {
			return conversion.get();
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidConfigurationPropertyValueException(property, value, ex.getMessage() + ".");
		}
	}

}
