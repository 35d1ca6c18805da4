package dev.kvserver.server.internal.engine;

import java.util.concurrent.Executor;

import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.DirectoryOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.CompactionPacer;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.backup.BackupJournal;
import dev.kvserver.server.internal.replication.compact.RevisionTimes;
import dev.kvserver.server.internal.replication.compact.TimesFile;
import dev.kvserver.server.internal.replication.consensus.LeaderCallHandler;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.checkpoint.CheckpointFile;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;

/**
 * The options and resources that an engine passes to the {@link LogProvider} that opens
 * its log.
 */
public final class LogContext {

	private final KvServerOptions options;

	private final DataOpener opener;

	private final DataStart start;

	private final EngineResources resources;

	private final LeaderCallHandler leaderCalls;

	LogContext(KvServerOptions options, DataOpener opener, DataStart start, EngineResources resources,
			LeaderCallHandler leaderCalls) {
		this.options = options;
		this.opener = opener;
		this.start = start;
		this.resources = resources;
		this.leaderCalls = leaderCalls;
	}

	/** Returns the options of the engine. */
	public KvServerOptions options() {
		return this.options;
	}

	/** Returns how the engine starts from its data. */
	public DataStart start() {
		return this.start;
	}

	/** Returns the disk and the build. */
	public DiskOptions disk() {
		return this.opener.disk();
	}

	/**
	 * Returns the closer that closes the added resources in reverse order when the engine
	 * is closed or cannot be opened.
	 */
	public Closer closer() {
		return this.resources.closer();
	}

	/**
	 * Returns the context for opening the data directory. The options must specify a data
	 * directory.
	 */
	public DirectoryOpener.Context directory() {
		return new DirectoryOpener.Context(this.options, this.start, requireNonNull(this.opener.files(this.options)),
				disk(), closer());
	}

	/**
	 * Returns the in-memory storage, which is initially empty and is shared by all
	 * engines of the server.
	 */
	MemoryStorage memory() {
		return this.opener.memory();
	}

	/**
	 * Loads the state that was last stored. Must be called once. Blocks on the disk.
	 * @param data the opened data, into which a snapshot has been restored if the
	 * {@link #start()} has one
	 * @param members the members in that data
	 * @return the state, and the apply loop that applies later log entries to it
	 */
	public ConsensusParts load(OpenedData data, Membership members) {
		this.opener.restored(this.start);
		ReplicatedState state = new StateLoader(this.options, data, this.resources).load(members);
		BackupJournal journal = MemberBackup.openJournal(this.options, data, state.store());
		closer().add(this.resources.lastReaders());
		HeapQuota heap = this.resources.heap();
		ApplyLoop apply = new ApplyLoop(state, data.clusterId(), data.memberId(), journal, new CompactionPacer(
				state.store(), this.options.compactionPause(), this.options.clock(), journal, () -> isOverfull(heap)));
		return new ConsensusParts(this.options, data, state, apply, heap, this.resources.scheduler(),
				loadTimes(this.options, data, state.store()), journal);
	}

	/** Writes that were admitted together can exceed the limit a little. */
	private static boolean isOverfull(HeapQuota heap) {
		HeapQuota.Limit limit = heap.fullest();
		return heap.bytes(limit) - limit.maxBytes() > limit.maxBytes() / 16;
	}

	private static RevisionTimes loadTimes(KvServerOptions options, OpenedData data, MvccStore store) {
		CheckpointFile index = (data instanceof OpenedData.OnDisk files) ? files.checkpoint() : null;
		TimesFile file = (index != null) ? new TimesFile(index.disk(), index.directory(), DataFile.TIMES.fileName())
				: null;
		return new RevisionTimes(options.clock(), file, store.view().revision());
	}

	/**
	 * Returns the handler for calls to the leader. It can be used once the consensus has
	 * started.
	 */
	public LeaderCallHandler leaderCalls() {
		return this.leaderCalls;
	}

	/** Returns the executor for work that can take minutes. */
	public Executor jobs() {
		return this.resources.workers().maintenance();
	}

	/** Makes the engine fail. Any thread; neither blocks nor allocates memory. */
	public void fail(Throwable cause) {
		this.resources.failure().report("kv-consensus", cause);
	}

	/**
	 * Asks for a new engine although this one has not failed, so that the log is opened
	 * again. Any thread; does not block.
	 * @param reason the text that follows "The server is being reopened:" in messages
	 */
	public void reopen(String reason) {
		this.resources.failure().reportOutdated(reason);
	}

}
