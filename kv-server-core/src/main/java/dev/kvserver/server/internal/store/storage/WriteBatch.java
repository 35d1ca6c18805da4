package dev.kvserver.server.internal.store.storage;

/**
 * Changes that take effect together, in the order they were added. Used by one thread.
 */
public interface WriteBatch extends AutoCloseable {

	/**
	 * Sets a value.
	 * @param bucket the bucket
	 * @param key the key; must not be changed afterwards
	 * @param value the value, possibly empty; must not be changed afterwards
	 */
	void put(Bucket bucket, byte[] key, byte[] value);

	/**
	 * Deletes a key if it exists.
	 * @param bucket the bucket
	 * @param key the key; must not be changed afterwards
	 */
	void delete(Bucket bucket, byte[] key);

	/**
	 * The number of changes.
	 * @return the number of puts and deletes
	 */
	int count();

	/**
	 * The size of the changes.
	 * @return the number of bytes in their keys and values
	 */
	long sizeBytes();

	/**
	 * Removes all changes.
	 */
	void clear();

	@Override
	void close();

}
