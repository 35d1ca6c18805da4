package dev.kvserver.backup;

import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

import org.jspecify.annotations.Nullable;

/**
 * Named objects at a location, such as a directory or a prefix in a bucket. Names are
 * relative to the location, and consist of ASCII letters, digits and {@code -_./}. An
 * object can be listed and read as soon as it has been written.
 * <p>
 * Thread-safe. All methods block, within a time limit if they use the network, and fail
 * with a {@link BackupException}.
 */
public interface BackupStore extends AutoCloseable {

	/**
	 * Creates or replaces an object, durably. Readers see all of it or nothing.
	 * @param name the name
	 * @param content the file with the content, of any size
	 */
	void put(String name, Path content);

	/**
	 * Opens an object.
	 * @param name the name
	 * @return the content, to be closed; {@code null} if the object does not exist. If
	 * the transfer breaks, reading fails instead of ending early
	 */
	@Nullable InputStream get(String name);

	/**
	 * Lists the objects in a folder and below it. Fails if the location does not exist.
	 * @param folder empty for all objects, or a name that ends with a slash
	 * @return the object sizes in bytes, keyed by full name
	 */
	Map<String, Long> list(String folder);

	/**
	 * Passes the objects that {@link #list} returns to a visitor, in any order. A year of
	 * backups has millions of objects, so an implementation should not collect them, as
	 * this default does.
	 * @param folder empty for all objects, or a name that ends with a slash
	 * @param visitor receives each full name and the size in bytes, on the calling
	 * thread. It may read objects, and delete the one that it has received. A
	 * {@link BackupException} that it throws ends the listing
	 */
	default void forEach(String folder, ObjLongConsumer<String> visitor) {
		list(folder).forEach(visitor::accept);
	}

	/**
	 * Lists the top-level folders, without visiting all of their objects.
	 * @return their names, without a slash. Some folders may be empty
	 */
	List<String> folders();

	/**
	 * Deletes an object if it exists.
	 * @param name the name
	 */
	void delete(String name);

	/**
	 * Deletes the leftovers of interrupted uploads.
	 * @param before only uploads that began before this time
	 */
	void deleteUnfinished(Instant before);

	@Override
	void close();

}
