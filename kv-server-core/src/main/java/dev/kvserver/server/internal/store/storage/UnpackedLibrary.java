package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

import dev.kvserver.api.internal.OwnerOnly;
import org.jspecify.annotations.Nullable;

/**
 * A native library that is unpacked from its jar once for all processes of a user.
 * <p>
 * RocksDB unpacks its library of 17 MB into a new temporary file at each startup, and
 * cannot delete that file on Windows. This class keeps the library in a subdirectory of
 * the temporary directory, and reuses the file as long as its checksum matches the jar
 * entry. The subdirectory is only used if it belongs to the user, and has the permissions
 * of {@link OwnerOnly}. Processes that start at the same time unpack separate files and
 * move them atomically.
 */
final class UnpackedLibrary {

	private UnpackedLibrary() {
	}

	/**
	 * Finds the library, or unpacks it. Blocks on the disk.
	 * @param temporary the directory for temporary files
	 * @param resource the library in its jar
	 * @param name the name of the file
	 * @return the directory with the file; {@code null} if it cannot be trusted, or the
	 * resource is not in a jar
	 * @throws IOException if it cannot be read or written
	 */
	static @Nullable Path directory(Path temporary, URL resource, String name) throws IOException {
		if (!(resource.openConnection() instanceof JarURLConnection connection)) {
			return null;
		}
		connection.setUseCaches(false);
		try (JarFile jar = connection.getJarFile()) {
			JarEntry entry = connection.getJarEntry();
			String user = System.getProperty("user.name", "").replaceAll("\\W", "_");
			Path directory = temporary.resolve("kv-server-%s-%08x".formatted(user, entry.getCrc()));
			if (!isOwnedByCurrentUser(directory)) {
				return null;
			}
			Path file = directory.resolve(name);
			if (!isSame(file, entry)) {
				unpack(jar, entry, file);
			}
			return directory;
		}
	}

	/**
	 * Creates the directory, or checks that the existing directory is private to the
	 * current user. The current user is determined as the owner of a newly created file.
	 */
	private static boolean isOwnedByCurrentUser(Path directory) throws IOException {
		try {
			Files.createDirectory(directory, OwnerOnly.DIRECTORY.attributes(directory));
			return true;
		}
		catch (FileAlreadyExistsException ex) {
			Path made = Files.createTempFile(directory.resolveSibling("."), "kv-server", null);
			try {
				return Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS) && OwnerOnly.DIRECTORY.matches(directory)
						&& Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(made));
			}
			finally {
				Files.delete(made);
			}
		}
	}

	private static boolean isSame(Path file, JarEntry entry) throws IOException {
		if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || Files.size(file) != entry.getSize()) {
			return false;
		}
		CRC32 crc = new CRC32();
		// Read the file as a stream, since Windows cannot replace a memory-mapped file.
		try (InputStream in = new CheckedInputStream(Files.newInputStream(file), crc)) {
			in.transferTo(OutputStream.nullOutputStream());
		}
		return crc.getValue() == entry.getCrc();
	}

	private static void unpack(JarFile jar, JarEntry entry, Path file) throws IOException {
		Path unfinished = Files.createTempFile(file.resolveSibling("."), "unpacking", null);
		try {
			try (InputStream in = jar.getInputStream(entry); OutputStream out = Files.newOutputStream(unfinished)) {
				in.transferTo(out);
			}
			Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
		}
		catch (FileSystemException ex) {
			// Windows does not replace the file if another process already uses it.
			if (!isSame(file, entry)) {
				throw ex;
			}
		}
		finally {
			Files.deleteIfExists(unfinished);
		}
	}

}
