package dev.kvserver.spring.boot.internal.support;

import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Sets options of the server from properties. Options check their values, but do not know
 * the names of the properties. So they are checked after each property: if that fails,
 * this property is invalid. Not thread-safe.
 *
 * @param <O> the options, or their builder
 */
public final class OptionsMapper<O> {

	private final String prefix;

	private final Consumer<O> check;

	private O options;

	private OptionsMapper(String prefix, O options, Consumer<O> check) {
		this.prefix = prefix;
		this.options = options;
		this.check = check;
	}

	/**
	 * Starts with a record, which checks each copy of itself.
	 * @param prefix the prefix of the properties, without a final dot
	 */
	public static <O> OptionsMapper<O> of(String prefix, O options) {
		return new OptionsMapper<>(prefix, options, (checked) -> {
		});
	}

	/**
	 * Starts with a builder.
	 * @param prefix the prefix of the properties, without a final dot
	 * @param build the method of the builder that checks the values
	 * @throws IllegalArgumentException if the builder is invalid already
	 */
	public static <O> OptionsMapper<O> of(String prefix, O builder, Consumer<O> build) {
		build.accept(builder);
		return new OptionsMapper<>(prefix, builder, build);
	}

	/**
	 * Sets an option.
	 * @param property the name after the prefix
	 * @param value the value of the property; {@code null} leaves the option as it is
	 * @throws InvalidConfigurationPropertyValueException if the value is invalid
	 */
	public <T> OptionsMapper<O> set(String property, @Nullable T value, BiFunction<O, T, O> option) {
		if (value != null) {
			this.options = convert(this.prefix + "." + property, value, () -> {
				O changed = option.apply(this.options, value);
				this.check.accept(changed);
				return changed;
			});
		}
		return this;
	}

	/** Returns the options with all values that were set. */
	public O get() {
		return this.options;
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
