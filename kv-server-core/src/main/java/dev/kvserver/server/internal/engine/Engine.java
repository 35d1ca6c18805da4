package dev.kvserver.server.internal.engine;

import java.util.List;
import java.util.concurrent.CompletionException;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.engine.embedded.EmbeddedKvStore;
import dev.kvserver.server.internal.engine.embedded.EmbeddedWatches;
import dev.kvserver.server.internal.engine.embedded.GatedKvStore;
import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.backup.BackupJournal;
import dev.kvserver.server.internal.replication.compact.RevisionTimes;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.StartGate;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.coordination.Acquisitions;
import dev.kvserver.server.internal.service.kv.KvRequests;
import dev.kvserver.server.internal.service.lease.LeaseTimes;
import dev.kvserver.server.internal.service.maintenance.MaintenanceComponents;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.service.rpc.LargeResponses;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.service.watch.WatchAuthorizer;
import dev.kvserver.server.internal.service.watch.WatchLoop;
import dev.kvserver.server.internal.service.watch.WatchOptions;
import dev.kvserver.server.internal.service.watch.grpc.CallWatchAuthorizer;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.view.EventBatch;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.support.loop.AgentRunner;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvBackupStatus;
import org.jspecify.annotations.Nullable;

/**
 * All parts of a server except its ports. An engine is built from the bottom up, and each
 * part receives the parts that it needs:
 * <ol>
 * <li>the data: the database and the log, on disk or in memory;</li>
 * <li>the state that was last stored: keys, leases, alarms, members and users;</li>
 * <li>the replication, which orders writes and applies them to the state;</li>
 * <li>the parts that serve requests: watches, space limits, and the KV requests.</li>
 * </ol>
 * New entries are only applied when all parts exist. The parts are closed in reverse
 * order. If a part cannot be opened, the parts before it are closed, too.
 */
public final class Engine implements AutoCloseable {

	private final EngineResources resources;

	private final DataStart dataStart;

	private final OpenedData data;

	private final ReplicatedState state;

	private volatile BackupDriver.@Nullable Running backups;

	private final Replication replication;

	private final RevisionTimes revisionTimes;

	private final AgentRunner timesWriter;

	private final AuthComponents auth;

	private final ResponseHeaders headers;

	private final LeaseTimes leaseTimes;

	private final WatchLoop watches;

	private final AgentRunner watchThread;

	private final SpaceLimits space;

	private final KvRequests requests;

	private final EmbeddedKvStore embedded;

	private final EngineMetrics metrics;

	private final Acquisitions acquisitions = new Acquisitions();

	private Engine(KvServerOptions options, DataOpener opener, LogProvider log, EngineResources resources) {
		this.resources = resources;
		this.dataStart = opener.start(options);
		this.replication = new Replication(options, opener, this.dataStart, log, resources);
		OpenedLog opened = this.replication.log();
		this.data = opened.parts().data();
		this.state = opened.parts().state();
		this.revisionTimes = opened.parts().times();
		MvccStore store = this.state.store();

		Consensus consensus = this.replication.consensus();
		this.timesWriter = resources.scheduler().blocking("kv-revision-times", this.revisionTimes);
		this.timesWriter.start();
		this.auth = new AuthComponents(options.auth(), options.cluster(), this.state.auth(), resources.closer());
		this.headers = new ResponseHeaders(this.data.clusterId(), this.data.memberId(), () -> store.view().revision(),
				consensus.leadership()::term);
		this.leaseTimes = new LeaseTimes(this.state.lessor(), options.clock(), consensus);
		this.watches = openWatches(options, store, this.headers, this.data.memberId());
		resources.heap().countLocal(this.watches::heapBytes);
		this.watchThread = resources.scheduler().dedicated("kv-watch", this.watches);
		this.watches.onWork(this.watchThread::wakeUp);
		this.watches.onLockWaiters(consensus::setLockWaiters);
		this.state.auth().onChange(this.watches::permissionsChanged);
		this.watchThread.start();
		this.space = SpaceLimits.of(opened, opener.disk().segmentBytes());
		this.requests = new KvRequests(store, this.state.lessor(), consensus.proposer(), this.replication.barrier(),
				this.headers, options, this.space.quota(), opened.parts().apply().pacer(),
				resources.workers().readers(), resources.memory(), this.auth.authorizer(), this.state.receipts());
		if (options.earlyCompaction() || !(options.compactionPolicy() instanceof CompactionPolicy.None)) {
			// The store does not record who has started a compaction. A compaction that a
			// client has requested on another member, or before a restart, counts as
			// automatic.
			this.watches.compacted().reportIf((revision) -> revision != this.requests.requestedCompactRevision());
		}

		this.embedded = storeOf(Credentials.EMBEDDER, WatchAuthorizer.ALLOW_ALL, null);
		this.metrics = new EngineMetrics(this, options, this.replication.applyMetrics());
	}

	/**
	 * Opens an engine with the existing data, and starts it. Blocks on the disk.
	 * @param onFailure called after a failure, on the thread that failed; must not
	 * allocate memory. Another thread must then call {@link #shutDown}
	 */
	public static Engine open(KvServerOptions options, DataOpener opener, LogProvider log, Runnable onFailure) {
		EngineResources resources = new EngineResources(options, new EngineFailure(onFailure));
		try {
			Engine engine = new Engine(options, opener, log, resources);
			engine.replication.start(engine::published, engine.watches::sentRevision, engine.space,
					engine.revisionTimes);
			BackupJournal journal = engine.replication.log().parts().journal();
			if (journal != null) {
				engine.backups = resources.lastReaders().add(MemberBackup.start(options, engine, journal));
			}
			return engine;
		}
		catch (StorageException ex) {
			resources.close();
			throw opener.withRemedy(options, ex);
		}
		catch (Throwable ex) {
			resources.close();
			throw ex;
		}
	}

	private void published(StoreView view, List<EventBatch> batches) {
		this.watches.published(view, batches);
		if (this.revisionTimes.applied(view.revision(), hasCaughtUp())) {
			this.timesWriter.wakeUp();
		}
	}

	private static WatchLoop openWatches(KvServerOptions options, MvccStore store, ResponseHeaders headers,
			long memberId) {
		WatchOptions watchOptions = WatchOptions.of(MemoryPlan.of(options), options.port().maxRequestBytes(),
				options.watchProgressNotifyInterval().toNanos());
		return new WatchLoop(store::view, headers::withoutRevision, watchOptions, options.clock(), System::nanoTime,
				memberId);
	}

	/** Ends all watches on any failure, so that clients resume them on another server. */
	public void endWatchesOnFailure() {
		failure().onDown(this.watchThread::close);
	}

	/** Returns the disk alarm, or {@code null} if the data is in memory. */
	public @Nullable DiskAlarm diskAlarm() {
		return this.space.diskAlarm();
	}

	/** Rejects proposals after a failure, and notifies the listeners. */
	public void shutDown() {
		consensus().stop();
		this.replication.closeGates();
		failure().notifyDown();
	}

	public boolean isUp() {
		return failure().cause() == null;
	}

	/** Returns the failure state of this engine. */
	public EngineFailure failure() {
		return this.resources.failure();
	}

	public List<AgentRunner> loops() {
		return this.resources.scheduler().runners();
	}

	public Clock clock() {
		return this.resources.clock();
	}

	public EngineMetrics metrics() {
		return this.metrics;
	}

	/**
	 * Returns the state of the backups, {@code null} if there are none. Does not block.
	 */
	public @Nullable KvBackupStatus backupStatus() {
		BackupDriver.Running started = this.backups;
		return (started != null) ? started.status() : null;
	}

	/** Returns the backups, {@code null} if there are none. */
	public BackupDriver.@Nullable Running backups() {
		return this.backups;
	}

	/** Returns the history that identifies which writes this engine has applied. */
	public EpochHistory history() {
		return this.state.epochs().published().history();
	}

	/** Returns why this engine does not serve although it is up, or an empty string. */
	public String waitingReason() {
		if (!consensus().leadership().hasLeader()) {
			return tasks().missingLeader();
		}
		String held = heldBack();
		if (gate().isOpen()) {
			return "";
		}
		return held.isEmpty() ? StartGate.CATCHING_UP : held;
	}

	/** Why this engine has failed, stalls or waits; empty if it serves. */
	public String healthReason() {
		if (!isUp()) {
			return failure().toString();
		}
		String stallReason = consensus().stallReason();
		return stallReason.isEmpty() ? waitingReason() : stallReason;
	}

	/** Returns why the backup location check blocks serving, or an empty string. */
	public String heldBack() {
		return this.replication.check().reason();
	}

	/** Whether the backup location check has failed and the operator must decide. */
	public boolean isRefused() {
		return this.replication.check().isRefused();
	}

	/**
	 * Proposes a recovery that continues above the revisions of another history, unless
	 * this cluster already contains that history after catching up. Blocks.
	 * @throws CompletionException if there is no majority
	 */
	public void recover(EpochHistory other, StartAdmission.Recovery recovery) {
		RecoveryProposer.catchUp(consensus());
		EpochHistory own = history();
		if (!own.contains(other)) {
			RecoveryProposer.propose(own, recovery, this.state, consensus(), clock());
		}
	}

	public AlarmStore alarms() {
		return this.state.alarms();
	}

	public Membership membership() {
		return this.state.membership();
	}

	public MaintenanceComponents maintenanceParts() {
		return new MaintenanceComponents(store(), this.data.storage(), consensus(), alarms(), membership(), quota(),
				gate(), largeResponses());
	}

	/** Returns the description of this member for a snapshot. */
	public SnapshotMember snapshotMember(KvServerOptions options, List<String> clientUrls) {
		return new SnapshotMember(this.data.memberId(), options.name(), membership().peerUrls(), clientUrls,
				membership().version().now().toString(), this.data.format().build());
	}

	/**
	 * Returns the store's size including its history. Alerts compare this size with the
	 * quota.
	 */
	long sizeBytes() {
		return (heap().quota() != null) ? heap().replicatedBytes(true) : this.data.storage().sizeBytes();
	}

	/** Returns the part of {@link #sizeBytes()} that defragmentation cannot free. */
	long sizeInUseBytes() {
		return (this.data instanceof OpenedData.OnDisk) ? store().sizeInUseBytes() : sizeBytes();
	}

	public SpaceQuota quota() {
		return this.space.quota();
	}

	/** Returns how the data was opened. */
	public DataStart dataStart() {
		return this.dataStart;
	}

	/** Returns the additional tasks that the log implementation provides. */
	public MemberTasks tasks() {
		return this.replication.log().tasks();
	}

	public OpenedData data() {
		return this.data;
	}

	public MvccStore store() {
		return this.state.store();
	}

	/** Returns when revisions were applied. */
	public RevisionTimes revisionTimes() {
		return this.revisionTimes;
	}

	public Lessor lessor() {
		return this.state.lessor();
	}

	public AuthComponents auth() {
		return this.auth;
	}

	public WatchLoop watches() {
		return this.watches;
	}

	public Consensus consensus() {
		return this.replication.consensus();
	}

	/** Returns the proposer for requests. */
	public Proposer proposer() {
		return consensus().proposer();
	}

	/** Returns the components that order writes and apply them to the state. */
	public Replication replication() {
		return this.replication;
	}

	public LeaseTimes leaseTimes() {
		return this.leaseTimes;
	}

	public ReadBarrier barrier() {
		return this.replication.barrier();
	}

	public StartGate gate() {
		return this.replication.gate();
	}

	public ResponseHeaders headers() {
		return this.headers;
	}

	public Workers workers() {
		return this.resources.workers();
	}

	/** Returns the budget for requests and responses. */
	public MemoryBudget memory() {
		return this.resources.memory();
	}

	/** Returns the limit for keys, leases and watchers. */
	public HeapQuota heap() {
		return this.resources.heap();
	}

	/**
	 * Returns a helper that makes large responses wait for the {@link #memory()} budget.
	 */
	public LargeResponses largeResponses() {
		return new LargeResponses(memory(), workers().readers());
	}

	public KvRequests requests() {
		return this.requests;
	}

	public Acquisitions acquisitions() {
		return this.acquisitions;
	}

	/** Returns a store with the permissions of the current gRPC call. */
	public KvStore callerStore() {
		Authorizer authorizer = this.auth.authorizer();
		return storeOf(authorizer.ofCall(), CallWatchAuthorizer.of(authorizer).get(), CallMemoryTracker.CURRENT.get());
	}

	private EmbeddedKvStore storeOf(Credentials caller, WatchAuthorizer authorizer, @Nullable CallMemoryTracker call) {
		return new EmbeddedKvStore(this.requests, new EmbeddedWatches(this.watches, authorizer, call), lessor(),
				this.leaseTimes, proposer(), this.headers, quota(), this.auth.authorizer(), caller, barrier());
	}

	/** Whether the embedded store takes calls without waiting for a leader first. */
	public boolean hasCaughtUp() {
		return this.replication.embeddedGate().isOpen();
	}

	public KvStore embedded() {
		StartGate gate = this.replication.embeddedGate();
		return gate.isOpen() ? this.embedded : new GatedKvStore(this.embedded, gate);
	}

	@Override
	public void close() {
		barrier().close();
		this.replication.closeGates();
		this.resources.close();
	}

}
