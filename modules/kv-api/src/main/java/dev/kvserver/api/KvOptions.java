package dev.kvserver.api;

import java.util.Iterator;
import java.util.List;
import java.util.StringJoiner;

import org.jspecify.annotations.Nullable;

/**
 * Base class for immutable options. Options are created with a builder, so that later
 * releases can add settings. Options are equal if all their settings are. Applications do
 * not extend this class.
 *
 * @param <B> the type of the builder
 */
public abstract class KvOptions<B extends KvOptions.AbstractBuilder> {

	/**
	 * A copy of the builder. The copy must not change after the constructor has returned.
	 */
	protected final B values;

	/** Copies the values of a builder. */
	protected KvOptions(B builder) {
		this.values = copy(builder);
	}

	/** Returns a new builder that starts with these options. */
	public final B toBuilder() {
		return copy(this.values);
	}

	@SuppressWarnings("unchecked") // A clone has the class of its original.
	private static <B extends AbstractBuilder> B copy(B builder) {
		return (B) ((AbstractBuilder) builder).copy();
	}

	/** Returns the name of each setting, followed by its value. */
	protected abstract List<?> namesAndValues();

	@Override
	@SuppressWarnings("EqualsGetClass") // All subclasses are final.
	public final boolean equals(@Nullable Object other) {
		return other != null && other.getClass() == getClass()
				&& namesAndValues().equals(((KvOptions<?>) other).namesAndValues());
	}

	@Override
	public final int hashCode() {
		return namesAndValues().hashCode();
	}

	@Override
	public final String toString() {
		StringJoiner text = new StringJoiner(", ", getClass().getSimpleName() + "[", "]");
		for (Iterator<?> all = namesAndValues().iterator(); all.hasNext();) {
			text.add(all.next() + "=" + all.next());
		}
		return text.toString();
	}

	/** Base class for builders. A builder's fields hold only immutable values. */
	public abstract static class AbstractBuilder implements Cloneable {

		/** Creates a builder. */
		protected AbstractBuilder() {
		}

		/**
		 * Creates the options. The builder can be reused afterwards.
		 * @return the options
		 * @throws IllegalArgumentException if a setting is invalid; the message names the
		 * setting and its value
		 */
		public abstract KvOptions<?> build();

		private Object copy() {
			try {
				return clone();
			}
			catch (CloneNotSupportedException ex) {
				throw new IllegalStateException(ex);
			}
		}

	}

}
