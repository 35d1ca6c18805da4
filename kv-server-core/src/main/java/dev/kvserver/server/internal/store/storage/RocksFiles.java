package dev.kvserver.server.internal.store.storage;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RateLimiter;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;

import dev.kvserver.server.internal.support.loop.Closer;

/**
 * An open database with its native resources, which are freed together in the right
 * order.
 * <p>
 * The options that determine the file format are set explicitly even where they match
 * RocksDB's defaults, because the defaults change between releases.
 * {@link RocksVersion#OLDEST} must be able to read the files that any later version
 * writes.
 */
final class RocksFiles implements AutoCloseable {

	private static final byte[] META_FAMILY = "meta".getBytes(StandardCharsets.US_ASCII);

	private static final int TABLE_FORMAT = 6;

	private static final int LEVELS = 7;

	/**
	 * Matches corruption errors that indicate real damage, as opposed to the file format
	 * of a later version.
	 */
	private static final Pattern DAMAGE = Pattern
		.compile("checksum mismatch|size mismatch|No such file|Bad table magic number|CURRENT file|entry in MANIFEST");

	private static final int MAX_WRITE_BUFFERS = 4;

	/**
	 * The block size. A scan's cost depends mostly on the number of blocks, and much less
	 * on their size.
	 */
	private static final int BLOCK_BYTES = 16 << 10;

	/**
	 * The rate limiter's refill period. With the default of 100 ms, a throttled merge
	 * would write megabytes at once.
	 */
	private static final int REFILL_MICROS = 10_000;

	/** Limits for RocksDB's own text log. */
	private static final int INFO_LOG_FILES = 2;

	private static final int MAX_INFO_LOG_BYTES = 1 << 20;

	private final Closer closer = new Closer();

	private final List<ColumnFamilyHandle> families = new ArrayList<>();

	private final RateLimiter limiter;

	private final RocksDB db;

	private RocksFiles(Path directory, RocksOptions options, boolean readOnly) throws RocksDBException {
		try {
			Cache cache = this.closer.add(new LRUCache(options.blockCacheBytes()));
			this.limiter = this.closer.add(new RateLimiter(RocksCompactionThrottle.UNLIMITED, REFILL_MICROS));
			DBOptions dbOptions = this.closer.add(dbOptions(options)).setRateLimiter(this.limiter);
			ColumnFamilyOptions familyOptions = this.closer.add(familyOptions(cache, options.writeBufferBytes()));
			List<ColumnFamilyDescriptor> descriptors = List.of(
					new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions),
					new ColumnFamilyDescriptor(META_FAMILY, familyOptions));
			this.db = this.closer
				.add(readOnly ? RocksDB.openReadOnly(dbOptions, directory.toString(), descriptors, this.families)
						: RocksDB.open(dbOptions, directory.toString(), descriptors, this.families));
			this.families.forEach(this.closer::add);
		}
		catch (Throwable ex) {
			close();
			throw ex;
		}
	}

	static RocksFiles open(Path directory, RocksOptions options) throws RocksDBException {
		return new RocksFiles(directory, options, false);
	}

	/**
	 * Opens an existing database without changing its files, and verifies all of them.
	 */
	static RocksFiles openVerified(Path directory) throws RocksDBException {
		RocksFiles files = new RocksFiles(directory, RocksOptions.DEFAULTS.withBlockCacheBytes(0), true);
		try {
			files.db.verifyChecksum();
			return files;
		}
		catch (Throwable ex) {
			files.close();
			throw ex;
		}
	}

	/**
	 * Checks for an unknown format by reading the manifest and the start of each table,
	 * without changing a file. RocksDB reports most unknown formats as corruption, so
	 * call this method only for files that a later version has written.
	 */
	static boolean hasUnknownFormat(Path directory) {
		try (RocksFiles files = new RocksFiles(directory, RocksOptions.DEFAULTS, true)) {
			for (LiveFileMetaData table : files.db.getLiveFilesMetaData()) {
				files.readStart(table);
			}
			return false;
		}
		catch (RocksDBException ex) {
			return hasCode(ex, Status.Code.NotSupported)
					|| (hasCode(ex, Status.Code.Corruption) && !DAMAGE.matcher(String.valueOf(ex.getMessage())).find());
		}
	}

	private void readStart(LiveFileMetaData table) throws RocksDBException {
		ColumnFamilyHandle family = Arrays.equals(table.columnFamilyName(), META_FAMILY) ? metaFamily() : keyFamily();
		try (ReadOptions options = new ReadOptions().setMaxSkippableInternalKeys(1);
				RocksIterator iterator = this.db.newIterator(family, options)) {
			iterator.seek(table.smallestKey());
			iterator.status();
		}
		catch (RocksDBException ex) {
			// The read is incomplete if the table begins with deleted keys.
			if (!hasCode(ex, Status.Code.Incomplete)) {
				throw ex;
			}
		}
	}

	private static boolean hasCode(RocksDBException ex, Status.Code code) {
		return ex.getStatus() != null && ex.getStatus().getCode() == code;
	}

	private static DBOptions dbOptions(RocksOptions options) {
		return new DBOptions().setCreateIfMissing(true)
			.setCreateMissingColumnFamilies(true)
			.setAtomicFlush(true)
			.setWriteDbidToManifest(true)
			.setPersistStatsToDisk(false)
			// There is one writer. This makes inserting ascending keys faster.
			.setAllowConcurrentMemtableWrite(false)
			.setMaxOpenFiles(options.maxOpenFiles())
			.setMaxBackgroundJobs(options.maxBackgroundJobs())
			.setBytesPerSync(1 << 20)
			// Lets the kernel read ahead of a scan. It detects random reads by itself.
			.setAdviseRandomOnOpen(false)
			.setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
			.setKeepLogFileNum(INFO_LOG_FILES)
			.setMaxLogFileSize(MAX_INFO_LOG_BYTES)
			.setStatsDumpPeriodSec(0)
			.setStatsPersistPeriodSec(0);
	}

	/**
	 * Creates the column family options, which include a Bloom filter. A file that holds
	 * a compaction's deletions spans all revisions, so without the filter every read
	 * would load one of that file's blocks.
	 */
	private ColumnFamilyOptions familyOptions(Cache cache, long writeBufferBytes) {
		return new ColumnFamilyOptions().setWriteBufferSize(writeBufferBytes)
			.setMaxWriteBufferNumber(MAX_WRITE_BUFFERS)
			.setCompressionType(CompressionType.NO_COMPRESSION)
			.setBottommostCompressionType(CompressionType.NO_COMPRESSION)
			.setEnableBlobFiles(false)
			.setCompactionStyle(CompactionStyle.LEVEL)
			.setNumLevels(LEVELS)
			.setTableFormatConfig(tableFormat().setBlockSize(BLOCK_BYTES)
				.setBlockCache(cache)
				.setFilterPolicy(this.closer.add(new BloomFilter())));
	}

	private static BlockBasedTableConfig tableFormat() {
		BlockBasedTableConfig table = new BlockBasedTableConfig().setFormatVersion(TABLE_FORMAT)
			.setChecksumType(ChecksumType.kXXH3)
			.setIndexType(IndexType.kBinarySearch)
			.setDataBlockIndexType(DataBlockIndexType.kDataBlockBinarySearch)
			.setPartitionFilters(false)
			.setWholeKeyFiltering(true);
		// Disable these two features. Regardless of the format version, RocksDB 11 sets
		// block flags for them that earlier versions report as corruption.
		setIfPresent(() -> table.setUniformCvThreshold(-1));
		setIfPresent(() -> table.setSeparateKeyValueInDataBlock(false));
		return table;
	}

	private static void setIfPresent(Runnable option) {
		try {
			option.run();
		}
		catch (NoSuchMethodError ex) {
			// This version does not have the feature.
		}
	}

	RocksDB db() {
		return this.db;
	}

	RateLimiter limiter() {
		return this.limiter;
	}

	ColumnFamilyHandle keyFamily() {
		return this.families.get(0);
	}

	ColumnFamilyHandle metaFamily() {
		return this.families.get(1);
	}

	@Override
	public void close() {
		this.closer.close();
	}

}
