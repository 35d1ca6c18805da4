package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.CRC32;

import org.jspecify.annotations.Nullable;

/**
 * A native library that is unpacked from its jar once for all processes of a user.
 * <p>
 * RocksDB unpacks its library of 17 MB into a new temporary file at each start. This
 * class keeps the file in a subdirectory of the directory for temporary files, and uses
 * it as long as it has the checksum of the jar's entry. The subdirectory is only used if
 * no other user can write to it. Processes that start at the same time unpack separate
 * files and move them atomically.
 */
final class UnpackedLibrary {

	private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

	private static final FileAttribute<Set<PosixFilePermission>> PRIVATE = PosixFilePermissions
		.asFileAttribute(OWNER_ONLY);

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
		if (!(resource.openConnection() instanceof JarURLConnection connection)
				|| !temporary.getFileSystem().supportedFileAttributeViews().contains("posix")) {
			return null;
		}
		connection.setUseCaches(false);
		try (JarFile jar = connection.getJarFile()) {
			JarEntry entry = connection.getJarEntry();
			String user = System.getProperty("user.name", "").replaceAll("\\W", "_");
			Path directory = temporary.resolve("kv-server-%s-%08x".formatted(user, entry.getCrc()));
			if (!isOwn(directory)) {
				return null;
			}
			Path file = directory.resolve(name);
			if (!isSame(file, entry)) {
				unpack(jar, entry, file);
			}
			return directory;
		}
	}

	/** Compares the owner with that of a new file, which is the current user. */
	private static boolean isOwn(Path directory) throws IOException {
		try {
			Files.createDirectory(directory, PRIVATE);
			return true;
		}
		catch (FileAlreadyExistsException ex) {
			PosixFileAttributes found = Files.readAttributes(directory, PosixFileAttributes.class,
					LinkOption.NOFOLLOW_LINKS);
			Path made = Files.createTempFile(directory.resolveSibling("."), "kv-server", null);
			try {
				return found.isDirectory() && found.permissions().equals(OWNER_ONLY)
						&& found.owner().equals(Files.getOwner(made));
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
		try (FileChannel channel = FileChannel.open(file)) {
			crc.update(channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size()));
		}
		return crc.getValue() == entry.getCrc();
	}

	private static void unpack(JarFile jar, JarEntry entry, Path file) throws IOException {
		Path unfinished = Files.createTempFile(file.resolveSibling("."), "unpacking", null, PRIVATE);
		try {
			try (InputStream in = jar.getInputStream(entry); OutputStream out = Files.newOutputStream(unfinished)) {
				in.transferTo(out);
			}
			Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
		}
		finally {
			Files.deleteIfExists(unfinished);
		}
	}

}
