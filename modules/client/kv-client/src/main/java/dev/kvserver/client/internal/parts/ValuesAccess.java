package dev.kvserver.client.internal.parts;

/**
 * The base of {@code KvValues}, with the view that is only for queues.
 *
 * @param <V> the type of the view
 */
public abstract class ValuesAccess<V> {

	/** Returns a view that first deletes the same key below another prefix. */
	protected abstract V alsoDeleting(String otherPrefix);

}
