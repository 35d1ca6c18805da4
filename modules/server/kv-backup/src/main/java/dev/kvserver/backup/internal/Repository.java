package dev.kvserver.backup.internal;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.github.luben.zstd.util.Native;
import dev.kvserver.api.internal.Reasons;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupStore;
import org.jspecify.annotations.Nullable;

/**
 * The objects and manifests at a location. An object is compressed with Zstandard, then
 * encrypted, and its name contains the checksum of the result. Thread-safe; all methods
 * block.
 */
final class Repository implements AutoCloseable {

	/** A fast Zstandard level, since backups compete with the server for CPU time. */
	private static final int COMPRESSION_LEVEL = -1;

	private static final int BUFFER_BYTES = 128 << 10;

	private static final int MAX_MANIFEST_BYTES = 16 << 20;

	private static final String PROBE = "probe";

	private final BackupLocation location;

	private final BackupStore store;

	private final BackupKeys keys;

	private final Patience patience;

	Repository(BackupLocation location, BackupKeys keys) {
		this(location, keys, Patience.NONE);
	}

	/** Creates a repository that repeats the downloads of objects. */
	Repository(BackupLocation location, BackupKeys keys, Patience patience) {
		this.patience = patience;
		this.location = location;
		this.store = location.open();
		this.keys = keys;
	}

	BackupLocation location() {
		return this.location;
	}

	BackupStore store() {
		return this.store;
	}

	BackupKeys keys() {
		return this.keys;
	}

	Patience patience() {
		return this.patience;
	}

	/** Visits the snapshots and segments in a folder with their sizes, in any order. */
	void forEachObject(String folder, ObjLongConsumer<BackupObject> visitor) {
		this.store.forEach(folder, (name, bytes) -> {
			BackupObject object = BackupObject.parse(name);
			if (object != null) {
				visitor.accept(object, bytes);
			}
		});
	}

	/** Writes an object into a file. The checksum of the description is ignored. */
	Packed pack(BackupObject description, Workspace workspace, Content content) throws IOException {
		loadZstandard();
		Path file = workspace.newFile();
		MessageDigest digest = digest(description);
		try (OutputStream stored = new DigestOutputStream(workspace.create(file), digest);
				OutputStream out = new BufferedOutputStream(
						new ZstdOutputStreamNoFinalizer(
								BackupEncryption.encrypting(this.keys, stored, description.label()), COMPRESSION_LEVEL),
						BUFFER_BYTES)) {
			content.writeTo(out);
		}
		catch (GeneralSecurityException ex) {
			throw new IOException(ex);
		}
		return new Packed(description.withChecksum(checksum(digest)), file, Files.size(file));
	}

	void upload(Packed packed) {
		this.store.put(packed.object().name(), packed.file());
	}

	/** Copies an object into a file, and checks it. Reports the bytes so far. */
	Packed download(BackupObject object, Workspace workspace, LongConsumer progress) throws IOException {
		BackupEncryption.requireKey(this.keys, object);
		Path file = workspace.newFile();
		return this.patience.retry((attempt) -> download(object, file, workspace, attempt.andThen(progress)));
	}

	private Packed download(BackupObject object, Path file, Workspace workspace, LongConsumer progress)
			throws IOException {
		MessageDigest digest = digest(object);
		try (InputStream in = this.store.get(object.name());
				OutputStream out = new DigestOutputStream(workspace.create(file), digest)) {
			if (in == null) {
				throw BackupException.damaged(object.name() + " is missing");
			}
			byte[] buffer = new byte[BUFFER_BYTES];
			long doneBytes = 0;
			for (int length = read(in, buffer); length > 0; length = read(in, buffer)) {
				out.write(buffer, 0, length);
				doneBytes += length;
				progress.accept(doneBytes);
			}
		}
		if (!checksum(digest).equals(object.checksum())) {
			Files.delete(file);
			throw BackupException.damaged(object.name() + " is damaged: it does not have the content that was written");
		}
		return new Packed(object, file, Files.size(file));
	}

	private int read(InputStream in, byte[] buffer) {
		try {
			return in.readNBytes(buffer, 0, buffer.length);
		}
		catch (IOException ex) {
			throw unreadable(ex);
		}
	}

	private BackupException unreadable(IOException cause) {
		return new BackupException(BackupException.Kind.UNAVAILABLE,
				"%s cannot be read: %s".formatted(this.location, Reasons.of(cause)), cause);
	}

	/** Opens the content of a downloaded object. Reading fails if it was forged. */
	InputStream unpack(Packed packed) throws IOException {
		loadZstandard();
		InputStream file = Files.newInputStream(packed.file());
		try {
			return new BufferedInputStream(new ZstdInputStreamNoFinalizer(
					BackupEncryption.decrypting(this.keys, file, packed.object().keyId(), packed.object().label())),
					BUFFER_BYTES);
		}
		catch (GeneralSecurityException ex) {
			file.close();
			throw new IOException(ex);
		}
	}

	/** Loads the native library unless it is loaded. */
	static void loadZstandard() {
		try {
			Native.load();
		}
		catch (LinkageError ex) {
			throw new BackupException(BackupException.Kind.INVALID, "Zstandard's native library could not be loaded. "
					+ "Set the system property ZstdTempFolder to a directory that is writable and allows execution. "
					+ "The reason is: " + ex.getMessage(), ex);
		}
	}

	private static MessageDigest digest(BackupObject object) {
		try {
			MessageDigest digest = MessageDigest.getInstance("SHA-256");
			digest.update(object.label().getBytes(StandardCharsets.UTF_8));
			return digest;
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private static String checksum(MessageDigest digest) {
		return HexFormat.of().formatHex(digest.digest(), 0, 16);
	}

	/** Returns the names of the timelines that have a manifest, in order. */
	NavigableSet<String> timelines() {
		return this.store.list(Manifest.FOLDER)
			.keySet()
			.stream()
			.filter((name) -> name.matches(Manifest.FOLDER + Manifest.NAME))
			.map((name) -> name.substring(Manifest.FOLDER.length()))
			.collect(Collectors.toCollection(TreeSet::new));
	}

	/** Returns {@code null} if the manifest is missing, damaged or in another format. */
	@Nullable Manifest read(String timeline) {
		try {
			return readSupported(timeline);
		}
		catch (UnsupportedFormatException ex) {
			return null;
		}
	}

	/**
	 * Like {@link #read}, but throws an {@link UnsupportedFormatException} for a manifest
	 * in another format.
	 */
	@Nullable Manifest readSupported(String timeline) {
		String text = readText(Manifest.FOLDER + timeline, MAX_MANIFEST_BYTES);
		return (text != null) ? Manifest.parse(timeline, text) : null;
	}

	void write(Manifest manifest, Workspace workspace) throws IOException {
		this.store.put(Manifest.FOLDER + manifest.name(), Files.writeString(workspace.newFile(), manifest.toText()));
	}

	/** Returns the last probe that a starting server has written; empty for none. */
	String readProbe() {
		return Objects.requireNonNullElse(readText(PROBE, BUFFER_BYTES), "");
	}

	private @Nullable String readText(String name, int maxBytes) {
		try (InputStream in = this.store.get(name)) {
			return (in != null) ? new String(in.readNBytes(maxBytes), StandardCharsets.UTF_8) : null;
		}
		catch (IOException ex) {
			throw unreadable(ex);
		}
	}

	void writeProbe(Workspace workspace) throws IOException {
		this.store.put(PROBE, Files.writeString(workspace.newFile(), UUID.randomUUID().toString()));
	}

	/** Returns a failure if it reports damage, and throws it otherwise. */
	static BackupException requireDamage(BackupException failure) {
		if (failure.kind() != BackupException.Kind.DAMAGED) {
			throw failure;
		}
		return failure;
	}

	@Override
	public void close() {
		this.store.close();
	}

	@FunctionalInterface
	interface Content {

		void writeTo(OutputStream out) throws IOException;

	}

	/**
	 * An object in a local file, as it is stored.
	 *
	 * @param object its description
	 * @param file the file
	 * @param sizeBytes the size of the file
	 */
	record Packed(BackupObject object, Path file, long sizeBytes) {

	}

}
