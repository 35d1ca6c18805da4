package dev.kvserver.server.internal.store.storage;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * An open database with its native resources, which are freed together in the right
 * order.
 */
final class RocksFiles implements AutoCloseable {

	private static final byte[] META_FAMILY = "meta".getBytes(StandardCharsets.US_ASCII);

	private static final int WRITE_BUFFERS_MAX = 4;

	private static final int META_WRITE_BUFFER_BYTES = 16 << 20;

	/** Most of the time of a scan is spent for each block, whatever its size. */
	private static final int BLOCK_BYTES = 16 << 10;

	/** With the default of 100 ms, a limited merge would write megabytes at once. */
	private static final int REFILL_MICROS = 10_000;

	/** Limits for RocksDB's own text log. */
	private static final int INFO_LOG_FILES = 2;

	private static final int INFO_LOG_BYTES_MAX = 1 << 20;

	private final List<AbstractNativeReference> closeables = new ArrayList<>();

	private final List<ColumnFamilyHandle> families = new ArrayList<>();

	private final RateLimiter limiter;

	private final RocksDB db;

	private RocksFiles(Path directory, RocksOptions options, boolean readOnly) throws RocksDBException {
		try {
			Cache cache = own(new LRUCache(options.blockCacheBytes()));
			this.limiter = own(new RateLimiter(RocksCompactionThrottle.UNLIMITED, REFILL_MICROS));
			DBOptions dbOptions = own(dbOptions(options)).setRateLimiter(this.limiter);
			ColumnFamilyOptions keyOptions = own(familyOptions(cache, options.writeBufferBytes()));
			ColumnFamilyOptions metaOptions = own(familyOptions(cache, META_WRITE_BUFFER_BYTES));
			List<ColumnFamilyDescriptor> descriptors = List.of(
					new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, keyOptions),
					new ColumnFamilyDescriptor(META_FAMILY, metaOptions));
			this.db = own(readOnly ? RocksDB.openReadOnly(dbOptions, directory.toString(), descriptors, this.families)
					: RocksDB.open(dbOptions, directory.toString(), descriptors, this.families));
			this.closeables.addAll(this.families);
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

	private static DBOptions dbOptions(RocksOptions options) {
		return new DBOptions().setCreateIfMissing(true)
			.setCreateMissingColumnFamilies(true)
			.setAtomicFlush(true)
			// There is one writer. This makes inserting ascending keys faster.
			.setAllowConcurrentMemtableWrite(false)
			.setMaxOpenFiles(options.openFilesMax())
			.setMaxBackgroundJobs(options.backgroundJobsMax())
			.setBytesPerSync(1 << 20)
			// Lets the kernel read ahead of a scan. It detects random reads by itself.
			.setAdviseRandomOnOpen(false)
			.setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
			.setKeepLogFileNum(INFO_LOG_FILES)
			.setMaxLogFileSize(INFO_LOG_BYTES_MAX)
			.setStatsDumpPeriodSec(0)
			.setStatsPersistPeriodSec(0);
	}

	/**
	 * A file with the deletions of a compaction spans all revisions. Without a filter,
	 * each read would load one of its blocks.
	 */
	private ColumnFamilyOptions familyOptions(Cache cache, long writeBufferBytes) {
		return new ColumnFamilyOptions().setWriteBufferSize(writeBufferBytes)
			.setMaxWriteBufferNumber(WRITE_BUFFERS_MAX)
			.setCompressionType(CompressionType.NO_COMPRESSION)
			.setTableFormatConfig(new BlockBasedTableConfig().setBlockSize(BLOCK_BYTES)
				.setBlockCache(cache)
				.setFilterPolicy(own(new BloomFilter())));
	}

	private <T extends AbstractNativeReference> T own(T reference) {
		this.closeables.add(reference);
		return reference;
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
		for (int i = this.closeables.size() - 1; i >= 0; i--) {
			this.closeables.get(i).close();
		}
	}

}
