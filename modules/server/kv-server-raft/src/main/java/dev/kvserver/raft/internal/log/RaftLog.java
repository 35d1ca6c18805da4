package dev.kvserver.raft.internal.log;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.LogEntryCodecFactory;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.proto.replicapb.RaftLogChange;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.log.RecordReader;
import dev.kvserver.server.internal.replication.log.SegmentLog;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.support.loop.StallDetector;
import dev.kvserver.server.internal.support.metrics.LogMetrics;

/**
 * Stores SOFAJRaft's log in a {@link SegmentLog}, and relies on that class's integrity
 * checks. An interrupted write is removed. Any other damage is an error, since a member
 * that loses acknowledged entries endangers the cluster. The files are never changed in
 * place: if SOFAJRaft truncates the tail of its log, a record of the truncation is
 * appended.
 * <p>
 * One thread at a time appends, and any thread can read.
 */
public final class RaftLog implements LogStorage {

	private static final Logger logger = LoggerFactory.getLogger(RaftLog.class);

	private static final LogEntryCodecFactory CODEC = LogEntryV2CodecFactory.getInstance();

	private final SegmentLog records;

	private final RecordReader<RaftLogChange> reader;

	private final Executor executor;

	private final AtomicBoolean preparing = new AtomicBoolean();

	private final StallDetector progress = new StallDetector("writing the log");

	/** Guarded by this. */
	private final LogPositions positions = new LogPositions();

	/** Guarded by this. */
	private final RecentEntries recent;

	/** The entries with configurations, until they are passed to SOFAJRaft. */
	private final TreeMap<Long, LogEntry> voters = new TreeMap<>();

	/**
	 * The first record that is kept by the last call of {@link #truncatePrefix}; guarded
	 * by this.
	 */
	private long firstKeptRecord;

	/**
	 * The ID of the owning data directory, and the last record that stores it; 0 for
	 * none.
	 */
	private long owner;

	private long ownerRecord;

	private LogListener listener = LogListener.NONE;

	private Consumer<LogEntry> admission = (entry) -> {
	};

	private Consumer<StorageException> damageListener = (damage) -> {
	};

	private boolean closed;

	private RaftLog(SegmentLog records, long cachedBytes, Executor executor) {
		this.recent = new RecentEntries(cachedBytes);
		this.records = records;
		this.reader = records.reader(RaftLogChange.parser());
		this.executor = executor;
		records.replayRecords(0, RaftLogChange.parser(), (record, term, content) -> found(record, content));
	}

	/**
	 * Creates the log of a new member. Blocks on the disk.
	 * @param disk the disk
	 * @param directory an existing directory, which is only used by the log
	 * @throws StorageException if there is a log with entries
	 */
	public static void create(Disk disk, Path directory) {
		open(disk, directory, true).close();
	}

	/**
	 * Opens the log of a member. Blocks on the disk.
	 * @param disk the disk
	 * @param directory the directory of the log
	 * @param cachedBytes the memory for recent entries
	 * @param executor prepares the next file, which blocks
	 * @return the log
	 * @throws StorageException if it is damaged or missing; the message names file and
	 * offset
	 */
	public static RaftLog open(Disk disk, Path directory, long cachedBytes, Executor executor) {
		SegmentLog records = open(disk, directory, false);
		try {
			return new RaftLog(records, cachedBytes, executor);
		}
		catch (Throwable ex) {
			records.close();
			throw ex;
		}
	}

	private static SegmentLog open(Disk disk, Path directory, boolean fresh) {
		try {
			return SegmentLog.open(disk, directory, SegmentLog.SEGMENT_BYTES_DEFAULT, fresh);
		}
		catch (StorageException ex) {
			throw CorruptionErrors.inMember(ex);
		}
	}

	/**
	 * Makes this the log of a data directory. Called before SOFAJRaft opens the log.
	 * Blocks on the disk.
	 * @param directory the number of the data directory
	 * @return {@code false} if it belongs to another one
	 */
	public boolean claim(long directory) {
		if (this.ownerRecord == 0) {
			this.owner = directory;
			appendOwner();
		}
		return this.owner == directory;
	}

	private void appendOwner() {
		this.records.appendRecords(mark(RaftLogChange.newBuilder().setOwner(this.owner)));
		this.ownerRecord = this.records.lastIndex();
	}

	/**
	 * Sets the listener. Called before SOFAJRaft opens the log.
	 * @param changes the listener
	 */
	public void onChange(LogListener changes) {
		this.listener = changes;
	}

	/**
	 * Sets a callback that sees each entry before it is written, and can prevent the
	 * write by throwing a {@code StorageException}. Called before SOFAJRaft opens the
	 * log.
	 */
	public void beforeAppend(Consumer<LogEntry> action) {
		this.admission = action;
	}

	/**
	 * Sets a callback for entries that are damaged or cannot be read, which runs on the
	 * executor. SOFAJRaft takes such an entry for an absent one if it only needs its
	 * term. Called before SOFAJRaft opens the log.
	 */
	public void onDamage(Consumer<StorageException> action) {
		this.damageListener = action;
	}

	private void found(long record, RaftLogChange content) {
		switch (content.getKindCase()) {
			case CUT_AFTER -> {
				long lastKept = content.getCutAfter();
				this.positions.cut(lastKept);
				this.voters.tailMap(lastKept, false).clear();
			}
			case RESET_TO -> {
				this.positions.reset(content.getResetTo());
				this.voters.clear();
			}
			case OWNER -> {
				this.owner = content.getOwner();
				this.ownerRecord = record;
			}
			case KIND_NOT_SET ->
				throw new StorageException("the log of the cluster has a record that cannot be read", null);
			case ENTRY, VOTERS_ENTRY -> {
				boolean known = !this.positions.isEmpty() || this.positions.lastIndex() > 0;
				long index = known ? this.positions.lastIndex() + 1 : decode(content).getId().getIndex();
				this.positions.add(index, record);
				if (content.hasVotersEntry()) {
					this.voters.put(index, decode(content));
				}
			}
		}
	}

	private static LogEntry decode(RaftLogChange content) {
		LogEntry entry = CODEC.decoder()
			.decode((content.hasEntry() ? content.getEntry() : content.getVotersEntry()).toByteArray());
		if (entry == null) {
			throw new StorageException("the log of the cluster has an entry that cannot be read", null);
		}
		return entry;
	}

	/**
	 * The metrics of the disk.
	 * @return the metrics
	 */
	public LogMetrics metrics() {
		return this.records.metrics();
	}

	/**
	 * The progress of the thread that appends.
	 * @return the progress
	 */
	public StallDetector progress() {
		return this.progress;
	}

	/**
	 * The number of files, which have up to 64 MB each.
	 * @return the number
	 */
	public int fileCount() {
		return this.records.fileCount();
	}

	/** See {@link SegmentLog#appendedBytes()}. */
	public long appendedBytes() {
		return this.records.appendedBytes();
	}

	/**
	 * The entry with the voting members at an index. Must be called before SOFAJRaft
	 * opens the log.
	 * @param index the index
	 * @return the last such entry up to the index; {@code null} if the log has none
	 */
	public @Nullable LogEntry lastVoters(long index) {
		Map.Entry<Long, LogEntry> last = this.voters.floorEntry(index);
		return (last != null) ? last.getValue() : null;
	}

	@Override
	public boolean init(LogStorageOptions options) {
		this.voters.values().forEach((entry) -> {
			ConfigurationEntry configuration = new ConfigurationEntry();
			configuration.setId(new LogId(entry.getId().getIndex(), entry.getId().getTerm()));
			configuration.setConf(new Configuration(entry.getPeers(), entry.getLearners()));
			if (entry.getOldPeers() != null) {
				configuration.setOldConf(new Configuration(entry.getOldPeers(), entry.getOldLearners()));
			}
			options.getConfigurationManager().add(configuration);
		});
		this.voters.clear();
		return true;
	}

	@Override
	public synchronized long getFirstLogIndex() {
		return this.positions.firstIndex();
	}

	@Override
	public synchronized long getLastLogIndex() {
		return this.positions.lastIndex();
	}

	/** Returns the last index that is stored, or that a snapshot has replaced. */
	public synchronized long storedIndex() {
		return Math.max(getLastLogIndex(), getFirstLogIndex() - 1);
	}

	@Override
	public @Nullable LogEntry getEntry(long index) {
		long record;
		synchronized (this) {
			record = this.positions.record(index);
			LogEntry known = (record != LogPositions.NONE) ? this.recent.get(index) : null;
			if (known != null || record == LogPositions.NONE) {
				return known;
			}
		}
		try {
			return decode(this.reader.read(record));
		}
		catch (StorageException ex) {
			logger.error("Entry {} of the log cannot be read", index, ex);
			if (isStillAt(index, record)) {
				this.executor.execute(() -> this.damageListener.accept(CorruptionErrors.inMember(ex)));
			}
			return null;
		}
	}

	/** The file of an entry can be deleted or closed while it is read. */
	private synchronized boolean isStillAt(long index, long record) {
		return !this.closed && index >= this.positions.firstIndex() && this.positions.record(index) == record;
	}

	@Override
	@SuppressWarnings("deprecation") // required by the interface
	public long getTerm(long index) {
		return termOf(index);
	}

	/**
	 * The term of an entry. Blocks on the disk unless the entry is a recent one.
	 * @param index the index of the entry
	 * @return the term, 0 if the log does not have the entry
	 */
	public long termOf(long index) {
		LogEntry entry = getEntry(index);
		return (entry != null) ? entry.getId().getTerm() : 0;
	}

	@Override
	public boolean appendEntry(LogEntry entry) {
		return appendEntries(List.of(entry)) == 1;
	}

	@Override
	public int appendEntries(List<LogEntry> entries) {
		List<RaftRecord> batch = new ArrayList<>(entries.size());
		long first = this.records.lastIndex() + 1;
		for (LogEntry entry : entries) {
			batch.add(new RaftRecord(first + batch.size(), this.records.term(),
					RaftRecord.entry(entry, CODEC.encoder().encode(entry))));
		}
		if (!write(() -> entries.forEach(this.admission)) || !write(this.listener::appending) || !append(batch)) {
			return 0;
		}
		synchronized (this) {
			for (int i = 0; i < entries.size(); i++) {
				this.positions.add(entries.get(i).getId().getIndex(), first + i);
				this.recent.add(entries.get(i));
			}
		}
		return write(() -> this.listener.appended(entries.get(entries.size() - 1).getId())) ? entries.size() : 0;
	}

	private boolean write(Runnable step) {
		this.progress.begin();
		try {
			step.run();
			return true;
		}
		catch (StorageException ex) {
			logger.error("The log of the cluster cannot be written", ex);
			return false;
		}
		finally {
			this.progress.end();
		}
	}

	private boolean append(List<RaftRecord> batch) {
		if (!write(() -> this.records.appendRecords(batch))) {
			return false;
		}
		if (this.records.isUnprepared() && this.preparing.compareAndSet(false, true)) {
			this.executor.execute(this::prepare);
		}
		return true;
	}

	/** If this fails, the log creates the file when it is needed. */
	private void prepare() {
		try {
			this.records.prepare();
		}
		catch (StorageException ex) {
			logger.warn("The next file of the log could not be prepared", ex);
		}
		finally {
			this.preparing.set(false);
		}
	}

	private boolean cut(RaftLogChange.Builder change) {
		return write(this.listener::beforeTruncate) && append(mark(change));
	}

	private List<RaftRecord> mark(RaftLogChange.Builder change) {
		return List.of(new RaftRecord(this.records.lastIndex() + 1, this.records.term(), change.build()));
	}

	/**
	 * Removes the entries before an index. Their files are only deleted by the next call,
	 * since another thread may still be reading them.
	 */
	@Override
	public boolean truncatePrefix(long firstIndexKept) {
		if (firstIndexKept > getLastLogIndex() + 1) {
			return reset(firstIndexKept);
		}
		long obsolete;
		synchronized (this) {
			obsolete = this.firstKeptRecord;
			long next = this.positions.record(firstIndexKept);
			this.firstKeptRecord = (next != LogPositions.NONE) ? next : this.records.lastIndex() + 1;
			this.positions.forget(firstIndexKept);
		}
		return write(() -> deleteBefore(obsolete));
	}

	private void deleteBefore(long firstRecordKept) {
		if (this.ownerRecord > 0 && this.ownerRecord < firstRecordKept && fileCount() > 1) {
			appendOwner();
		}
		this.reader.truncateBefore(firstRecordKept);
		this.records.truncateBefore(firstRecordKept);
	}

	@Override
	public boolean truncateSuffix(long lastIndexKept) {
		if (!cut(RaftLogChange.newBuilder().setCutAfter(lastIndexKept))) {
			return false;
		}
		synchronized (this) {
			this.positions.cut(lastIndexKept);
			this.recent.clear();
		}
		return true;
	}

	@Override
	public boolean reset(long nextLogIndex) {
		if (!cut(RaftLogChange.newBuilder().setResetTo(nextLogIndex))) {
			return false;
		}
		synchronized (this) {
			this.positions.reset(nextLogIndex);
			this.recent.clear();
			this.firstKeptRecord = this.records.lastIndex();
		}
		return true;
	}

	/** Closing again does nothing. */
	@Override
	public synchronized void shutdown() {
		if (!this.closed) {
			this.closed = true;
			this.reader.close();
			this.records.close();
		}
	}

}
