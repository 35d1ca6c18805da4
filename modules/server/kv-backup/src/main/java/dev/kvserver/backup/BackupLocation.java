package dev.kvserver.backup;

import java.util.ServiceLoader;

/**
 * The place where backups are stored. Implementations are immutable and compare by value.
 * {@code toString()} returns the location for messages, without secrets.
 */
public interface BackupLocation {

	/**
	 * Parses a location. Does not block.
	 * @param text {@code file:} and a path, in which escapes such as {@code %20} are
	 * decoded, or {@code s3://bucket/prefix}
	 * @return the location
	 * @throws IllegalArgumentException if it is invalid, or if its module is missing; the
	 * message says what is expected
	 */
	static BackupLocation of(String text) {
		if (text.startsWith("file:")) {
			return DirectoryLocation.parse(text.substring("file:".length()));
		}
		for (Provider provider : ServiceLoader.load(Provider.class, BackupLocation.class.getClassLoader())) {
			if (text.startsWith(provider.scheme() + ":")) {
				return provider.parse(text);
			}
		}
		throw new IllegalArgumentException(
				text.startsWith("s3:") ? "a location in S3 needs the dependency dev.kvserver:kv-backup-s3"
						: "expected file:/directory or s3://bucket/prefix");
	}

	/**
	 * Opens the location. Does not use the network, and creates nothing.
	 * @return the store, to be closed
	 * @throws BackupException if the configuration cannot be used
	 */
	BackupStore open();

	/**
	 * Provides an additional kind of location. Discovered through {@link ServiceLoader}.
	 */
	interface Provider {

		/**
		 * Returns the scheme of the locations that this provider handles.
		 * @return the text before the colon
		 */
		String scheme();

		/**
		 * Parses a location. Does not block.
		 * @param text the whole location
		 * @return the location
		 * @throws IllegalArgumentException if it is invalid
		 */
		BackupLocation parse(String text);

	}

}
