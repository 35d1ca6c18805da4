package dev.kvserver.server.internal.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.internal.engine.embedded.EmbeddedKvStore;
import dev.kvserver.server.internal.engine.embedded.EmbeddedLeases;
import dev.kvserver.server.internal.engine.embedded.EmbeddedWatches;
import dev.kvserver.server.internal.engine.membership.CorruptionCheck;
import dev.kvserver.server.internal.engine.membership.LeaderDuties;
import dev.kvserver.server.internal.engine.startup.ConsensusOpener;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.CompactionPace;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.compact.AutoCompactor;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.ConsensusProvider;
import dev.kvserver.server.internal.replication.consensus.LeaderCallHandler;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.rpc.Access;
import dev.kvserver.server.internal.service.rpc.CallWatchAuthorizer;
import dev.kvserver.server.internal.service.rpc.HashComparison;
import dev.kvserver.server.internal.service.rpc.KvRequests;
import dev.kvserver.server.internal.service.rpc.LeaderCalls;
import dev.kvserver.server.internal.service.rpc.LeaderGate;
import dev.kvserver.server.internal.service.rpc.LeaseTimes;
import dev.kvserver.server.internal.service.rpc.MaintenanceParts;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.service.rpc.Snapshots;
import dev.kvserver.server.internal.service.watch.WatchAuthorizer;
import dev.kvserver.server.internal.service.watch.WatchLoop;
import dev.kvserver.server.internal.service.watch.WatchOptions;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.store.storage.FreeSpace;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.internal.support.loop.LoopThread;
import dev.kvserver.server.internal.support.loop.WorkerPool;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.gateway.GatewayJobs;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything of a server except its ports: storage, log, store, leases, watches, and
 * their threads. The parts are closed in the reverse order of opening, also if a later
 * part cannot be opened.
 */
public final class Engine implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(Engine.class);

	private static final Pattern BEFORE_3_6 = Pattern.compile("([0-2]|3\\.[0-5])\\..*");

	private static final int READERS = 2;

	/** Waiting reads use less than a tenth of the heap. */
	private static final int READERS_WAITING_MAX = (int) Math.min(1 << 20, Runtime.getRuntime().maxMemory() >> 14);

	private static final int JOBS_WAITING_MAX = 16;

	/**
	 * One snapshot at a time, since each reads as fast as the disk and the client allow.
	 */
	private static final int SNAPSHOT_THREADS = 1;

	private final EngineFailure failure = new EngineFailure();

	private final List<Runnable> onDown = new CopyOnWriteArrayList<>();

	/** Wakes up the supervisor. */
	private final Runnable onFailure;

	private final Closer closer;

	private final OpenedData data;

	private final MvccStore store;

	private final Lessor lessor;

	private final AlarmStore alarms;

	private final Membership membership;

	private final SpaceQuota quota;

	/** None for data in memory. */
	private final @Nullable DiskAlarm diskAlarm;

	private final AuthParts auth;

	private final WatchLoop watches;

	private final ReplicatedState state;

	private final Consensus consensus;

	private final LeaderCalls leaderCalls;

	private final LeaseTimes leaseTimes;

	private final LeaderGate leaderGate;

	private final LeaderDuties leaderWork;

	private final LoopThread leaderThread;

	private final ReadBarrier barrier = new ReadBarrier(this::readIndex);

	private final ResponseHeaders headers;

	private final Executor readers;

	private final Executor snapshots;

	private final Executor maintenance;

	private final GatewayJobs gateway;

	private final KvRequests requests;

	private final MemoryBudget memory;

	private final Clock clock;

	private final EmbeddedKvStore embedded;

	private final EngineMetrics metrics;

	/** All threads that process work in turns. */
	private final List<LoopThread> loops = new ArrayList<>();

	private Engine(KvServerOptions options, DataOpener home, Runnable onFailure, Closer closer) {
		this.onFailure = onFailure;
		this.closer = closer;
		this.clock = options.clock();
		this.memory = KvPort.memory(options.port());
		this.data = home.open(options, closer);
		this.store = openStore(options);
		HeapQuota heap = new HeapQuota();
		heap.count(this.store::heapBytes);
		this.store.limitValues(heap::free);
		this.lessor = new Lessor(options.cluster().leaseTtlMinSeconds(), keepsCheckpoints(options));
		heap.count(this.lessor::heapBytes);
		this.lessor.load(this.data.storage());
		this.store.forEachAttached(this::attach);
		this.lessor.publish();
		this.alarms = AlarmStore.load(this.data.storage());
		this.membership = this.data.members(options);
		this.auth = AuthParts.open(options.auth(), this.data.storage(), closer);
		this.state = new ReplicatedState(this.store, this.lessor, this.alarms, this.membership, this.auth.store());
		ApplyLoop apply = new ApplyLoop(this.state, this.data.clusterId(), this.data.memberId());
		apply.compactAt(new CompactionPace(options.compaction().pause(), options.clock()));
		ConsensusOpener opener = new ConsensusOpener(options, this.data, this.state, apply, this.memory);
		this.consensus = openConsensus(opener, home.consensus(options), home);
		this.leaderCalls = new LeaderCalls(this.consensus, this.lessor, this.membership,
				options.cluster().strictReconfigCheck(), options.cluster().maxLearners(),
				new HashComparison(this.store, this.alarms, proposer(), (job) -> maintenance().execute(job)),
				options.clock());
		this.leaseTimes = new LeaseTimes(this.lessor, options.clock(), this.consensus);
		// The replay repeats logins, but tokens do not survive a restart.
		this.auth.store().tokens().invalidateAll();
		this.headers = new ResponseHeaders(this.data.clusterId(), this.data.memberId(),
				() -> this.store.view().revision(), this.consensus.leadership()::term);
		this.watches = startWatches(options);
		heap.count(this.watches::heapBytes);
		apply.publishTo(this.watches);
		this.leaderGate = new LeaderGate(this.consensus.leadership(), this.membership, options.clock(),
				options.cluster().electionTimeout().toNanos());
		this.leaderWork = new LeaderDuties(options, this.consensus, this.state, this.leaderGate);
		this.leaderThread = newThread("kv-lease", this.leaderWork);
		start(options, opener);
		QuotaAlarm alarm = new QuotaAlarm(this.alarms, proposer(), this.data.memberId());
		this.quota = new SpaceQuota(options.store().quotaBytes(), this.data.storage()::sizeBytes, alarm, heap);
		boolean alone = this.consensus.leadership().isAlone();
		this.alarms.setTemporary(() -> (alone && this.quota.isOutOfRoom()) ? alarm.member() : null);
		FreeSpace freeSpace = this.data.freeSpace();
		this.diskAlarm = (freeSpace != null) ? new DiskAlarm(freeSpace, home.segmentBytes(), this.quota, alone ? () -> {
		} : alarm) : null;
		this.readers = closer.add(new WorkerPool("kv-reader", READERS, READERS_WAITING_MAX).slowingCallers())
			.executor();
		this.gateway = new GatewayJobs(
				closer.add(new WorkerPool("kv-gateway", READERS, GatewayJobs.WAITING_MAX)).executor(), this.memory);
		this.maintenance = closer.add(new WorkerPool("kv-maintenance", 1, JOBS_WAITING_MAX)).executor();
		this.snapshots = closer.add(new WorkerPool("kv-snapshot", SNAPSHOT_THREADS, Snapshots.CALLS_MAX)).executor();
		this.requests = new KvRequests(this.store, proposer(), this.barrier, this.headers, options.maxTxnOps(),
				this.quota, this.readers, this.memory, this.auth.access());
		this.embedded = storeOf(Credentials.EMBEDDER, WatchAuthorizer.ALLOW_ALL);
		apply.metrics().slow().limit(options.requestLog().slowApply());
		this.store.metrics().slowReads().limit(options.requestLog().slowApply());
		this.metrics = new EngineMetrics(this, options, apply.metrics());
	}

	/**
	 * Opens an engine with the existing data. Blocks on the disk.
	 * @param onFailure called after a failure, on the thread that failed; must not
	 * allocate memory. Another thread has to call {@link #shutDown} then
	 */
	public static Engine open(KvServerOptions options, DataOpener home, Runnable onFailure) {
		Closer closer = new Closer();
		try {
			return new Engine(options, home, onFailure, closer);
		}
		catch (Throwable ex) {
			closer.close();
			throw ex;
		}
	}

	private Consensus openConsensus(ConsensusOpener opener, @Nullable ConsensusProvider provider, DataOpener home) {
		LeaderCallHandler handler = (call, request, response) -> this.leaderCalls.handle(call, request, response);
		return this.closer
			.add((provider == null) ? opener.standalone(home.segmentBytes(), handler, this::newThread) : opener
				.clustered(provider, home.disk(), handler, this::newThread, (cause) -> failed("kv-consensus", cause)));
	}

	/** Starts the consensus. This member can become the leader from now on. */
	private void start(KvServerOptions options, ConsensusOpener opener) {
		LeaderDuties.wake(this.leaderThread::wakeUp, this.consensus, this.state);
		opener.start(this.consensus);
		// Closed before everything that receives entries and events.
		this.closer.add(this.consensus);
		this.leaderThread.start();
		PeerOptions peers = options.cluster().peers();
		if (peers != null && CorruptionCheck.isEnabled(peers)) {
			LoopThread check = newThread("kv-corrupt-check",
					new CorruptionCheck(peers, this.consensus, this.store, this.data.memberId(), options.clock()));
			this.consensus.leadership().onChange(check::wakeUp);
			check.start();
		}
		if (!(options.compaction().policy() instanceof CompactionPolicy.None)) {
			newThread("kv-compactor",
					new AutoCompactor(options.compaction().policy(), () -> this.store.view().revision(), proposer(),
							this.consensus.leadership()::isLeading, options.clock()))
				.start();
		}
	}

	private void readIndex(ReadBarrier.Reader reader) {
		this.consensus.readIndex(reader);
	}

	private MvccStore openStore(KvServerOptions options) {
		Executor background = this.closer.add(new WorkerPool("kv-background", 1, JOBS_WAITING_MAX)).executor();
		MvccStore opened = MvccStore.open(this.data.storage(), mvccOptions(options), background,
				this.data.checkpoint());
		this.closer.add(() -> {
			if (this.failure.isBroken()) {
				opened.abandon();
			}
			else {
				opened.close();
			}
		});
		return opened;
	}

	/** etcd always does so since version 3.6. */
	private static boolean keepsCheckpoints(KvServerOptions options) {
		return options.lease().checkpointPersist() || !BEFORE_3_6.matcher(options.version()).matches();
	}

	/**
	 * Restored data can refer to leases that do not exist. As in etcd, they are ignored.
	 */
	private void attach(byte[] key, long lease) {
		if (this.lessor.exists(lease)) {
			this.lessor.attach(lease, key);
		}
		else {
			logger.warn("A key of {} bytes is attached to lease {}, which does not exist", key.length,
					Long.toHexString(lease));
		}
	}

	private static MvccOptions mvccOptions(KvServerOptions options) {
		long wanted = options.store().valueCacheBytes();
		return new MvccOptions((wanted >= 0) ? wanted : MvccOptions.defaults().valueCacheBytes(),
				options.compaction().batchLimit());
	}

	private WatchLoop startWatches(KvServerOptions options) {
		WatchOptions watchOptions = WatchOptions.defaults()
			.withRequestBytesMax(options.port().limits().maxRequestBytes())
			.withProgressInterval(options.watchProgressNotifyInterval().toNanos());
		WatchLoop loop = new WatchLoop(this.store::view, this.headers::withoutRevision, watchOptions, options.clock(),
				this.data.memberId());
		LoopThread thread = newThread("kv-watch", loop);
		loop.onWork(thread::wakeUp);
		thread.start();
		return loop;
	}

	private LoopThread newThread(String name, Agent agent) {
		LoopThread thread = new LoopThread(name, agent, (cause) -> failed(name, cause));
		Runnable unregister = this.clock.onMove(thread::wakeUp);
		this.closer.add(unregister::run);
		this.loops.add(thread);
		return this.closer.add(thread);
	}

	/**
	 * Reports the failure of a thread. Does not allocate memory, since the failure can be
	 * a lack of memory.
	 */
	public void failed(String name, Throwable cause) {
		this.failure.set(name, cause);
		if (this.failure.isBroken()) {
			this.barrier.close();
		}
		this.onFailure.run();
	}

	/** None for data in memory. */
	public @Nullable DiskAlarm diskAlarm() {
		return this.diskAlarm;
	}

	/** Rejects proposals after a failure, and notifies the listeners. */
	public void shutDown() {
		this.consensus.stop();
		this.onDown.forEach(Runnable::run);
	}

	/**
	 * Adds a listener for the failure of the engine, which is called on any thread. If
	 * the engine has already failed, it is called at once.
	 * @return removes the listener
	 */
	public Runnable onDown(Runnable listener) {
		this.onDown.add(listener);
		if (!isUp()) {
			listener.run();
		}
		return () -> this.onDown.remove(listener);
	}

	public boolean isUp() {
		return this.failure.cause() == null;
	}

	/** Returns the state of failure. */
	public EngineFailure failure() {
		return this.failure;
	}

	public List<LoopThread> loops() {
		return this.loops;
	}

	public Clock clock() {
		return this.clock;
	}

	public EngineMetrics metrics() {
		return this.metrics;
	}

	public AlarmStore alarms() {
		return this.alarms;
	}

	public Membership membership() {
		return this.membership;
	}

	public MaintenanceParts memberState() {
		return new MaintenanceParts(this.store, this.data.storage(), this.consensus, this.alarms, this.membership,
				this.quota);
	}

	/** Returns the description of this member for a snapshot. */
	public SnapshotMember snapshotMember(KvServerOptions options, List<String> clientUrls) {
		return new SnapshotMember(this.data.memberId(), options.name(), this.membership.peerUrls(), clientUrls,
				this.membership.version().now().toString());
	}

	public SpaceQuota quota() {
		return this.quota;
	}

	public OpenedData data() {
		return this.data;
	}

	public MvccStore store() {
		return this.store;
	}

	public Lessor lessor() {
		return this.lessor;
	}

	public AuthParts auth() {
		return this.auth;
	}

	public WatchLoop watches() {
		return this.watches;
	}

	public Consensus consensus() {
		return this.consensus;
	}

	/** Returns the proposer for requests. */
	public Proposer proposer() {
		return this.consensus.proposer();
	}

	/** Returns the interceptor of a member of a cluster. */
	public LeaderGate leaderGate() {
		return this.leaderGate;
	}

	/** Sets the client URLs, which are written to the log for the other members. */
	public void advertise(List<String> clientUrls) {
		this.leaderWork.advertise(clientUrls);
		this.leaderThread.wakeUp();
	}

	public LeaseTimes leaseTimes() {
		return this.leaseTimes;
	}

	public ReadBarrier barrier() {
		return this.barrier;
	}

	public ResponseHeaders headers() {
		return this.headers;
	}

	public Executor readers() {
		return this.readers;
	}

	/** Converts streams and large messages of the gateway from and to JSON. */
	public GatewayJobs gateway() {
		return this.gateway;
	}

	/** Runs jobs that can take minutes, one at a time. */
	public Executor maintenance() {
		return this.maintenance;
	}

	public Executor snapshots() {
		return this.snapshots;
	}

	/** Returns the budget for requests and responses. */
	public MemoryBudget memory() {
		return this.memory;
	}

	public KvRequests requests() {
		return this.requests;
	}

	/** Returns a store with the permissions of the current gRPC call. */
	public KvStore callerStore() {
		Access access = this.auth.access();
		return storeOf(access.ofCall(), CallWatchAuthorizer.of(access).get());
	}

	private EmbeddedKvStore storeOf(Credentials caller, WatchAuthorizer authorizer) {
		return new EmbeddedKvStore(
				this.requests.as(caller), new EmbeddedLeases(this.lessor, this.leaseTimes, proposer(), this.headers,
						this.quota, this.auth.access(), caller, this.barrier),
				new EmbeddedWatches(this.watches, authorizer));
	}

	public KvStore embedded() {
		return this.embedded;
	}

	@Override
	public void close() {
		this.barrier.close();
		this.closer.close();
	}

}
