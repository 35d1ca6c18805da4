package dev.kvserver.server.internal.store.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.api.internal.FileChecks;
import dev.kvserver.api.internal.Reasons;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.authpb.Role;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.replicapb.EpochState;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.bolt.BoltFormatException;
import dev.kvserver.server.internal.store.bolt.BoltReader;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.StoredEpochs;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.proto.UnknownFields;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports etcd's database into an empty store. The file is either a snapshot that was
 * saved by {@code etcdctl snapshot save}, which ends with a checksum, or the file
 * {@code member/snap/db} of a stopped member, which has no checksum. If that member's
 * log, {@code member/wal}, exists, it is read as well: after etcd was killed, the log
 * contains writes that the database lacks.
 * <p>
 * Keys, history, compaction, leases, users, roles, alarms and the format level are
 * imported unchanged. As with {@code etcdutl snapshot restore}, the result is a new
 * cluster with a new log and without the members of the old one.
 * <p>
 * The file is read twice, so that it is fully checked before anything is written.
 */
public final class DatabaseImport implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(DatabaseImport.class);

	private static final int DIGEST_BYTES = 32;

	/**
	 * The size of a file without a checksum is a multiple of this value, which is how
	 * etcd's tools recognize such a file.
	 */
	private static final int SECTOR_BYTES = 512;

	private static final int BATCH_ENTRIES = 1_000;

	private static final int BATCH_BYTES = 1 << 20;

	private static final int PROGRESS_LINES = 10;

	private static final int MIN_PROGRESS_ENTRIES = 10_000;

	/**
	 * Fields that do not represent an operation, and reads that etcd sends through its
	 * log.
	 */
	private static final Set<String> READ_FIELDS = Set.of("header", "ID", "v2", "range", "auth_status", "auth_user_get",
			"auth_user_list", "auth_role_get", "auth_role_list", "downgrade_version_test");

	private final Path path;

	private final BoltReader reader;

	private final long bumpRevision;

	private final int formatLevel;

	/** Only set if the file was restored from backups. */
	private @Nullable EpochHistory history;

	private final DatabaseCheck check;

	private List<InternalRaftRequest> unsaved = List.of();

	private @Nullable RestoredCluster cluster;

	/** The hash of all imported entries. */
	private final Hasher content = Hashing.murmur3_128().newHasher();

	private long written;

	private DatabaseImport(Path path, BoltReader reader, long bumpRevision, int formatLevel) {
		this.formatLevel = formatLevel;
		this.path = path;
		this.reader = reader;
		this.bumpRevision = bumpRevision;
		this.check = new DatabaseCheck(path);
	}

	/**
	 * Opens a file and checks all of it. Blocks.
	 * @param path the file
	 * @param bumpRevision by how much to increase the revision, at least 0
	 * @param build the build that has to support the format level of the file
	 * @return the import, to be closed
	 * @throws RestoreException if the file cannot be read, is damaged or not a database
	 * of etcd, or if the revision would be too large
	 */
	public static DatabaseImport open(Path path, long bumpRevision, Build build) {
		if (Files.isDirectory(path)) {
			throw DatabaseCheck.refusal(path,
					"it is a directory. The database of etcd is the file member/snap/db in its data directory");
		}
		if (!Files.isReadable(path)) {
			throw DatabaseCheck.refusal(path, "the file does not exist or is not readable");
		}
		try {
			logger.info("Checking {}", path);
			return openChecked(path, bumpRevision, build);
		}
		catch (BoltFormatException ex) {
			throw new RestoreException("Cannot restore: " + ex.getMessage(), ex);
		}
		catch (IOException | UncheckedIOException ex) {
			throw new RestoreException("%s cannot be restored: %s".formatted(path, Reasons.of(ex)), ex);
		}
	}

	/**
	 * Counts the voting members of the cluster to which an etcd belongs. Blocks.
	 * @param path the database of the etcd
	 * @return the number, at least 1; also 1 if the file cannot be read
	 */
	public static int voters(Path path) {
		return Math.max(1, members(path).voters());
	}

	/**
	 * Whether {@link #cluster()} would return a cluster. Blocks.
	 * @param path the database of an etcd
	 * @return whether there is a restored cluster; {@code false} if the file cannot be
	 * read
	 */
	public static boolean belongsToRestoredCluster(Path path) {
		return members(path).belongsToRestoredCluster();
	}

	private static DatabaseCheck members(Path path) {
		DatabaseCheck members = new DatabaseCheck(path);
		try (BoltReader reader = BoltReader.open(path, Files.size(path) / SECTOR_BYTES * SECTOR_BYTES)) {
			for (DatabaseBucket bucket : List.of(DatabaseBucket.MEMBERS, DatabaseBucket.META)) {
				reader.read(bucket.bytes(), (key, value) -> members.entry(bucket, key, value));
			}
		}
		catch (IOException | UncheckedIOException | BoltFormatException | RestoreException ex) {
			logger.debug("The members in {} cannot be read", path, ex);
		}
		return members;
	}

	private static DatabaseImport openChecked(Path path, long bumpRevision, Build build) throws IOException {
		long size = Files.size(path);
		boolean hasDigest = size % SECTOR_BYTES == DIGEST_BYTES;
		BoltReader reader = BoltReader.open(path, hasDigest ? size - DIGEST_BYTES : size);
		try {
			if (hasDigest) {
				checkDigest(path, size - DIGEST_BYTES);
			}
			DatabaseImport result = new DatabaseImport(path, reader, bumpRevision,
					SnapshotFormat.require(reader, path, build));
			result.check();
			Path log = log(path);
			if (!hasDigest && FileChecks.isDirectory(log)) {
				result.readLog(log);
			}
			else if (!hasDigest) {
				logger.warn("There is no log of etcd at {}. If etcd was killed, its last writes are missing", log);
			}
			return result;
		}
		catch (Throwable ex) {
			reader.close();
			throw ex;
		}
	}

	private static Path log(Path database) {
		return database.toAbsolutePath().resolveSibling("..").resolve("wal").normalize();
	}

	private void readLog(Path log) throws IOException {
		EtcdLog read = EtcdLog.read(log, this.check.consistentIndex());
		MemberIdentity identity = read.identity();
		if (identity != null && this.check.belongsToRestoredCluster()) {
			this.cluster = new RestoredCluster(identity, this.check.members());
		}
		this.unsaved = read.requests(this.check.voters() <= 1)
			.stream()
			.flatMap((entry) -> Stream.ofNullable(request(entry, log)))
			.toList();
		logger.info("Found {} writes in the log of etcd that its database does not contain", this.unsaved.size());
	}

	/**
	 * Returns null for reads, and for changes of the old cluster's members. These changes
	 * include all v2 API requests, since the supported etcd versions use such requests
	 * for nothing else.
	 */
	private static @Nullable InternalRaftRequest request(ByteString entry, Path log) {
		try {
			InternalRaftRequest request = InternalRaftRequest.parseFrom(entry);
			if (!UnknownFields.hasNone(request)) {
				throw new RestoreException(
						"Cannot restore: the log of etcd, %s, contains unknown requests".formatted(log), null);
			}
			boolean concernsMembers = request.hasClusterVersionSet() || request.hasClusterMemberAttrSet()
					|| request.hasDowngradeInfoSet();
			boolean read = request.getAllFields()
				.keySet()
				.stream()
				.allMatch((field) -> READ_FIELDS.contains(field.getName()));
			return (concernsMembers || read) ? null : UnknownFields.without(request);
		}
		catch (InvalidProtocolBufferException ex) {
			return null;
		}
	}

	/**
	 * The writes that an etcd had acknowledged when it was killed, but not yet committed
	 * to its database. They have to be applied after {@link #into}.
	 * @return the requests, in order
	 */
	public List<InternalRaftRequest> unsaved() {
		return this.unsaved;
	}

	/**
	 * The cluster for which {@code etcdutl snapshot restore} has prepared the database
	 * and its log.
	 * @return the cluster, {@code null} for a single member and for all other databases
	 */
	public @Nullable RestoredCluster cluster() {
		return this.cluster;
	}

	/** Whether the file was restored from backups, which has raised its revision. */
	public boolean hasSafeRevision() {
		return this.history != null;
	}

	private static void checkDigest(Path path, long length) throws IOException {
		try (InputStream in = Files.newInputStream(path)) {
			HashingInputStream content = new HashingInputStream(Hashing.sha256(), ByteStreams.limit(in, length));
			content.transferTo(OutputStream.nullOutputStream());
			if (!Arrays.equals(content.hash().asBytes(), in.readNBytes(DIGEST_BYTES))) {
				throw new RestoreException("Cannot restore: %s is damaged: the checksum at offset %d does not match"
					.formatted(path, length), null);
			}
		}
	}

	private void check() {
		require(DatabaseBucket.KEY);
		require(DatabaseBucket.META);
		for (DatabaseBucket bucket : DatabaseBucket.values()) {
			this.reader.read(bucket.bytes(), (key, value) -> this.check.entry(bucket, key, value));
		}
		this.reader.read(DatabaseBucket.META.bytes(), (key, value) -> {
			if (MetaNames.REPLACED.equals(new String(key, StandardCharsets.ISO_8859_1))) {
				this.history = EpochHistory.decode(new String(value, StandardCharsets.ISO_8859_1));
			}
		});
		if (this.check.revision() > Long.MAX_VALUE - this.bumpRevision) {
			throw DatabaseCheck.refusal(this.path,
					"its revision %d cannot be increased by %d".formatted(this.check.revision(), this.bumpRevision));
		}
	}

	private void require(DatabaseBucket bucket) {
		byte[] name = bucket.bytes();
		if (this.reader.buckets().stream().noneMatch((each) -> Arrays.equals(each, name))) {
			throw DatabaseCheck.refusal(this.path,
					"it is a bbolt file, but not one of etcd: it has no bucket '%s'".formatted(bucket.text()));
		}
	}

	/**
	 * Writes all entries to a store and makes them durable. Blocks, and logs the
	 * progress. After a failure, the store must not be used.
	 * @param storage the store, which must be empty
	 * @param recovering whether the revision has to be raised before the data is served
	 * @return a hash of the imported data, never 0
	 * @throws RestoreException if the file has changed since it was checked
	 */
	public long into(Storage storage, boolean recovering) {
		long origin;
		logger.info("Restoring {}: {} entries, {}", this.path, this.check.entries(), this.check.summary());
		try (WriteBatch batch = storage.newBatch()) {
			for (DatabaseBucket bucket : DatabaseBucket.values()) {
				this.reader.read(bucket.bytes(), (key, value) -> {
					add(batch, bucket, key, value);
					writeIfLarge(storage, batch);
				});
			}
			if (this.bumpRevision > 0) {
				bump(batch, this.check.revision() + this.bumpRevision);
			}
			origin = this.content.putLong(this.bumpRevision).hash().asLong() | 1;
			FormatLevel.put(batch, this.formatLevel);
			// Restored data counts as a write, even if it only has users.
			StoredEpochs.putOtherWrites(batch, 1);
			StoredEpochs.put(batch,
					EpochState.newBuilder()
						.setEnded(((this.history != null) ? this.history : EpochHistory.BLANK).epochs())
						.setOpenId(origin)
						.setRecoveryDue(recovering)
						.build());
			storage.write(batch);
		}
		catch (BoltFormatException ex) {
			throw new RestoreException(
					"Cannot restore: " + ex.getMessage() + ". The file has changed since it was checked", ex);
		}
		storage.flush();
		return origin;
	}

	/**
	 * Does the same as {@code etcdutl snapshot restore --bump-revision --mark-compacted}:
	 * adds an empty change at the new revision, and schedules a compaction at it.
	 */
	private static void bump(WriteBatch batch, long revision) {
		byte[] key = Revision.encode(revision, 0, false);
		batch.put(Bucket.KEY, key, new byte[0]);
		batch.put(Bucket.META, MetaNames.SCHEDULED_COMPACT_REV.getBytes(StandardCharsets.ISO_8859_1), key);
		logger.info("Increased the revision to {} and marked older ones as compacted", revision);
	}

	private void add(WriteBatch batch, DatabaseBucket bucket, byte[] key, byte[] value) {
		Bucket stored = (bucket == DatabaseBucket.META && isCompaction(key)) ? Bucket.META : bucket.copyOf();
		if (stored != null) {
			batch.put(stored, key, withoutUnknownFields(bucket, value));
			this.content.putInt(key.length).putBytes(key).putInt(value.length).putBytes(value);
		}
		this.written++;
		logProgress();
	}

	/**
	 * Needed because etcd stores user options and permissions exactly as clients sent
	 * them, including unknown fields.
	 */
	private byte[] withoutUnknownFields(DatabaseBucket bucket, byte[] value) {
		try {
			return switch (bucket) {
				case AUTH_USERS -> UnknownFields.without(User.parseFrom(value)).toByteArray();
				case AUTH_ROLES -> UnknownFields.without(Role.parseFrom(value)).toByteArray();
				default -> value;
			};
		}
		catch (InvalidProtocolBufferException ex) {
			throw new RestoreException("Cannot restore: %s has changed since it was checked".formatted(this.path), ex);
		}
	}

	private static boolean isCompaction(byte[] key) {
		String name = new String(key, StandardCharsets.ISO_8859_1);
		return name.equals(MetaNames.SCHEDULED_COMPACT_REV) || name.equals(MetaNames.FINISHED_COMPACT_REV);
	}

	private void writeIfLarge(Storage storage, WriteBatch batch) {
		if (batch.count() >= BATCH_ENTRIES || batch.sizeBytes() >= BATCH_BYTES) {
			storage.write(batch);
			batch.clear();
		}
	}

	private void logProgress() {
		long line = Math.max(MIN_PROGRESS_ENTRIES, this.check.entries() / PROGRESS_LINES);
		if (this.written % line == 0 || this.written == this.check.entries()) {
			logger.info("Restored {} of {} entries", this.written, this.check.entries());
		}
	}

	@Override
	public void close() {
		this.reader.close();
	}

}
