package dev.kvserver.spring.config;

import java.util.function.Consumer;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The current value of a {@link ConfigurationProperties @ConfigurationProperties} type.
 * Inject it with that type, as {@code KvConfig<Limits>}; the type does not have to be a
 * bean. When imported configuration changes, a new value is bound and validated. If that
 * fails, the change is rejected, and the last good value remains. Thread-safe.
 *
 * @param <T> a record, another class with constructor binding, or a JavaBean
 */
public interface KvConfig<T> {

	/**
	 * The current value. It is replaced as a whole, so keep it in a variable to read
	 * properties that belong together. Does not block.
	 * @return the value, which the caller must not modify
	 */
	T get();

	/**
	 * Adds a listener for later values. It is called on the thread that reloads the
	 * configuration, and may block. An exception is logged, and does not undo the change.
	 * @param listener receives each new value, once it is visible through {@link #get}
	 * @return a callback that removes the listener
	 */
	Runnable onChange(Consumer<? super T> listener);

	/**
	 * Creates a holder that never changes, for example for a unit test.
	 * @param <T> the type of the value
	 * @param value the value
	 * @return the holder
	 */
	static <T> KvConfig<T> of(T value) {
		return new KvConfig<>() {
			@Override
			public T get() {
				return value;
			}

			@Override
			public Runnable onChange(Consumer<? super T> listener) {
				return () -> {
				};
			}
		};
	}

}
