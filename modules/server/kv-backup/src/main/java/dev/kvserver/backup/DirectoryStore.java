package dev.kvserver.backup;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DirectorySync;
import dev.kvserver.api.internal.FileChecks;
import dev.kvserver.api.internal.Reasons;

import static java.util.Objects.requireNonNull;

/**
 * Stores objects as files. An upload is written to a temporary file next to its target,
 * and then renamed.
 * <p>
 * A directory is a backup location only if it has the manifest folder. The operator
 * creates that folder, and this class never creates or deletes it. Otherwise, the mount
 * point of a missing volume would look like a location without backups.
 */
final class DirectoryStore implements BackupStore {

	private static final String UNFINISHED = ".part";

	private static final Pattern UNFINISHED_NAME = Pattern.compile("\\.\\d+\\" + UNFINISHED);

	/** Syncs in small steps, so as not to delay a write-ahead log on the same disk. */
	private static final int SYNC_BYTES = 8 << 20;

	/** The directory with all objects. */
	private final Path root;

	/** The folder that makes the directory a backup location. */
	private final Path manifests;

	DirectoryStore(Path root) {
		this.root = root;
		this.manifests = root.resolve("timelines");
	}

	@Override
	public void put(String name, Path content) {
		requireLocation();
		Path target = this.root.resolve(name);
		try {
			createFolder(requireNonNull(target.getParent()));
			Path part = Files.createTempFile(target.getParent(), ".", UNFINISHED);
			try {
				try (FileChannel source = FileChannel.open(content);
						FileChannel file = FileChannel.open(part, StandardOpenOption.WRITE)) {
					for (long done = 0; done < source.size();) {
						done += source.transferTo(done, SYNC_BYTES, file);
						file.force(false);
					}
					file.force(true);
				}
				Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
			}
			finally {
				Files.deleteIfExists(part);
			}
			DirectorySync.sync(target.getParent());
		}
		catch (IOException ex) {
			throw failure("written", ex);
		}
	}

	/**
	 * Never creates the root or its parents, since the volume can disappear at any
	 * moment.
	 */
	private void createFolder(Path folder) throws IOException {
		if (isManaged(folder) && !Files.isDirectory(folder)) {
			createFolder(requireNonNull(folder.getParent()));
			try {
				Files.createDirectory(folder);
			}
			catch (FileAlreadyExistsException ex) {
				// Another upload has just created the folder.
			}
			DirectorySync.sync(folder.getParent());
		}
	}

	/** Returns whether this store may create and delete a folder. */
	private boolean isManaged(Path folder) {
		return !folder.equals(this.root) && !folder.equals(this.manifests);
	}

	@Override
	public @Nullable InputStream get(String name) {
		try {
			return Files.newInputStream(this.root.resolve(name));
		}
		catch (NoSuchFileException ex) {
			requireLocation();
			return null;
		}
		catch (IOException ex) {
			throw failure("read", ex);
		}
	}

	@Override
	public List<String> folders() {
		requireLocation();
		List<String> folders = new ArrayList<>();
		try (DirectoryStream<Path> entries = Files.newDirectoryStream(this.root)) {
			for (Path entry : entries) {
				if (FileChecks.isDirectory(entry)) {
					folders.add(entry.getFileName().toString());
				}
			}
			return folders;
		}
		catch (DirectoryIteratorException ex) {
			throw failure("read", requireNonNull(ex.getCause()));
		}
		catch (IOException ex) {
			throw failure("read", ex);
		}
	}

	@Override
	public Map<String, Long> list(String folder) {
		Map<String, Long> sizes = new HashMap<>();
		forEach(folder, sizes::put);
		return sizes;
	}

	@Override
	public void forEach(String folder, ObjLongConsumer<String> visitor) {
		walk(folder, (file, attributes) -> {
			if (!file.toString().endsWith(UNFINISHED)) {
				visitor.accept(this.root.relativize(file).toString().replace(File.separatorChar, '/'),
						attributes.size());
			}
		});
	}

	private void walk(String folder, BiConsumer<Path, BasicFileAttributes> visitor) {
		requireLocation();
		try {
			Files.walkFileTree(this.root.resolve(folder), Set.of(FileVisitOption.FOLLOW_LINKS), 3,
					new SimpleFileVisitor<>() {

						@Override
						public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
							if (attributes.isRegularFile()) {
								visitor.accept(file, attributes);
							}
							return FileVisitResult.CONTINUE;
						}

						@Override
						public FileVisitResult visitFileFailed(Path file, IOException ex) throws IOException {
							if (ex instanceof NoSuchFileException || file.endsWith("lost+found")) {
								return FileVisitResult.CONTINUE;
							}
							throw ex;
						}

					});
			// The listing is incomplete if the volume disappeared during the walk.
			requireLocation();
		}
		catch (IOException ex) {
			throw failure("read", ex);
		}
	}

	private void requireLocation() {
		if (!hasManifestFolder()) {
			throw new BackupException(BackupException.Kind.INVALID,
					("The directory %s is not a backup location, because it has no folder 'timelines'. "
							+ "If its volume is missing, mount it. If this is a new location, "
							+ "run \"mkdir -p '%s'\" as the user of the server")
						.formatted(this.root, this.manifests.toString().replace("'", "'\\''")),
					null);
		}
	}

	private boolean hasManifestFolder() {
		try {
			return FileChecks.isDirectory(this.manifests);
		}
		catch (AccessDeniedException ex) {
			throw new BackupException(BackupException.Kind.INVALID,
					("The directory %s cannot be read: permission denied. Let the user '%s' enter it and the "
							+ "directories above it, and read and write its content")
						.formatted(this.root, System.getProperty("user.name")),
					ex);
		}
		catch (IOException ex) {
			throw failure("read", ex);
		}
	}

	@Override
	public void delete(String name) {
		requireLocation();
		try {
			Path file = this.root.resolve(name);
			Files.deleteIfExists(file);
			for (Path folder = file.getParent(); folder != null && isManaged(folder); folder = folder.getParent()) {
				Files.deleteIfExists(folder);
			}
		}
		catch (DirectoryNotEmptyException ex) {
			// The folder is still in use.
		}
		catch (IOException ex) {
			throw failure("changed", ex);
		}
	}

	@Override
	public void deleteUnfinished(Instant before) {
		walk("", (file, attributes) -> {
			if (UNFINISHED_NAME.matcher(String.valueOf(file.getFileName())).matches()
					&& attributes.lastModifiedTime().toInstant().isBefore(before)) {
				delete(this.root.relativize(file).toString());
			}
		});
	}

	private BackupException failure(String action, IOException cause) {
		return new BackupException(BackupException.Kind.UNAVAILABLE,
				"The directory %s cannot be %s: %s".formatted(this.root, action, Reasons.of(cause)), cause);
	}

	@Override
	public void close() {
		// Nothing stays open.
	}

}
