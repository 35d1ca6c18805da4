package dev.kvserver.server.internal.engine;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BooleanSupplier;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import dev.kvserver.api.internal.OwnerOnly;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.snapshot.SnapshotFile;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.Storage;

import static java.util.Objects.requireNonNull;

/**
 * Saves a snapshot to a file as {@code etcdctl snapshot save} does, and verifies it as a
 * restore would.
 */
public final class SnapshotSave {

	private SnapshotSave() {
	}

	/**
	 * Saves a snapshot. Blocks on the disk.
	 * @param storage the storage
	 * @param member the description of the member
	 * @param target the file, which must not exist. It is readable by its owner only.
	 * Until it is complete, the data is in a file beside it with the extension
	 * {@code part}
	 * @param stopped called often; saving is cancelled when it returns {@code true}
	 * @throws IOException if the file cannot be written
	 * @throws dev.kvserver.server.failure.RestoreException if the verification fails
	 * @throws java.util.concurrent.CancellationException if saving was cancelled
	 */
	public static void save(Storage storage, SnapshotMember member, Path target, BooleanSupplier stopped)
			throws IOException {
		if (Files.exists(target)) {
			throw new FileAlreadyExistsException(target.toString());
		}
		// Use a unique name, since a killed process may have left a file behind.
		Path part = Files.createTempFile(target.toAbsolutePath().getParent(), target.getFileName() + ".", ".part",
				OwnerOnly.FILE.attributes(target));
		try {
			try (FileChannel file = FileChannel.open(part, StandardOpenOption.WRITE)) {
				write(storage.pin(), member, Channels.newOutputStream(file), stopped);
				file.force(true);
			}
			DatabaseImport.open(part, 0, member.build()).close();
			Files.move(part, target);
			new FileDisk().syncDirectory(requireNonNull(target.toAbsolutePath().getParent()));
		}
		finally {
			Files.deleteIfExists(part);
		}
	}

	/** Writes a pinned state with its checksum, and releases it. */
	static void write(Storage.Pinned pin, SnapshotMember member, OutputStream file, BooleanSupplier stopped)
			throws IOException {
		try (SnapshotFile snapshot = SnapshotFile.open(pin, member, stopped)) {
			HashingOutputStream hashed = new HashingOutputStream(Hashing.sha256(), file);
			for (byte[] part = snapshot.read(); part.length > 0; part = snapshot.read()) {
				hashed.write(part);
			}
			file.write(hashed.hash().asBytes());
		}
	}

}
