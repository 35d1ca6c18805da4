package dev.kvserver.spring.boot.data;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvStm;
import dev.kvserver.client.value.KvTxn;
import dev.kvserver.client.value.KvValues;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Typed values and transactions. Values are plain JSON without class names, so {@code
 * etcdctl} and clients in other languages can read and write them. A {@code String} is
 * stored as its text, and {@code byte[]} and {@link ByteString} as they are. Writing a
 * value that would not come back whole from its JSON throws an
 * {@link IllegalArgumentException}. Thread-safe.
 */
public final class KvTemplate {

	private final KvClient client;

	private final Function<Type, KvCodec<?>> codecs;

	/**
	 * Creates a template.
	 * @param client the client
	 * @param codecs returns the codec for a type that is neither text nor bytes
	 */
	public KvTemplate(KvClient client, Function<Type, KvCodec<?>> codecs) {
		this.client = client;
		this.codecs = codecs;
	}

	/**
	 * The keys with a prefix, as values of a class. Sends no request.
	 * @param <T> the type of the values
	 * @param prefix the prefix, such as {@code orders/}
	 * @param type their class
	 * @return the view
	 * @throws IllegalStateException if the class needs Jackson, which is missing
	 */
	public <T> KvValues<T> values(String prefix, Class<T> type) {
		return KvValues.of(this.client, prefix, codec(type));
	}

	/**
	 * The keys with a prefix, as values of a generic type. Sends no request.
	 * @param <T> the type of the values
	 * @param prefix the prefix, such as {@code carts/}
	 * @param type their type
	 * @return the view
	 * @throws IllegalStateException if Jackson is missing
	 */
	public <T> KvValues<T> values(String prefix, ParameterizedTypeReference<T> type) {
		return KvValues.of(this.client, prefix, codec(type));
	}

	/**
	 * Returns the codec for a class.
	 * @param <T> the type of the values
	 * @param type their class
	 * @return the codec
	 * @throws IllegalStateException if the class needs Jackson, which is missing
	 */
	public <T> KvCodec<T> codec(Class<T> type) {
		return codecOf(type);
	}

	/**
	 * Returns the codec for a generic type.
	 * @param <T> the type of the values
	 * @param type their type
	 * @return the codec
	 * @throws IllegalStateException if Jackson is missing
	 */
	public <T> KvCodec<T> codec(ParameterizedTypeReference<T> type) {
		return codecOf(type.getType());
	}

	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" })
	private <T> KvCodec<T> codecOf(Type type) {
		if (type == String.class) {
			return (KvCodec<T>) KvCodec.text();
		}
		if (type == ByteString.class) {
			return (KvCodec<T>) KvCodec.bytes();
		}
		if (type == byte[].class) {
			return (KvCodec<T>) KvCodec.<byte[]>of(ByteString::copyFrom, ByteString::toByteArray);
		}
		return (KvCodec<T>) this.codecs.apply(type);
	}

	/**
	 * Begins a transaction with conditions and two branches.
	 * @return the transaction
	 */
	public KvTxn txn() {
		return KvTxn.begin(this.client);
	}

	/**
	 * Runs a function over several keys as one transaction, and again after a conflict.
	 * @param <R> the type of the result
	 * @param function reads and writes through its argument
	 * @return the result of its last call
	 * @see KvStm#atomically(KvClient, Function)
	 */
	public <R extends @Nullable Object> R atomically(Function<KvStm, R> function) {
		return KvStm.atomically(this.client, function);
	}

	/**
	 * Runs a function like {@link #atomically(Function)}, with a custom timeout.
	 * @param <R> the type of the result
	 * @param timeout how long conflicts are retried; 0 for a single attempt
	 * @param function reads and writes through its argument
	 * @return the result of its last call
	 */
	public <R extends @Nullable Object> R atomically(Duration timeout, Function<KvStm, R> function) {
		return KvStm.atomically(this.client, timeout, function);
	}

	/**
	 * The client, for leases, raw keys and asynchronous calls.
	 * @return the client
	 */
	public KvClient client() {
		return this.client;
	}

}
