package dev.kvserver.server.internal.engine.supervision;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.failure.HistoryConflictException;
import dev.kvserver.server.failure.MembershipException;
import dev.kvserver.server.failure.MissingLibraryException;
import dev.kvserver.server.failure.PortException;
import dev.kvserver.server.internal.engine.DiskAlarm;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.EngineFailure;
import dev.kvserver.server.internal.engine.StatusReader;
import dev.kvserver.server.internal.engine.autopilot.Autopilot;
import dev.kvserver.server.internal.engine.serving.AttachedServices;
import dev.kvserver.server.internal.engine.serving.Services;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.engine.startup.StartParameters;
import dev.kvserver.server.internal.replication.consensus.ConsensusProvider;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.store.storage.DirectoryState;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.internal.support.loop.LoopThread;
import dev.kvserver.server.internal.transport.peer.PeerMember;
import dev.kvserver.server.internal.transport.peer.PeerPort;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MemoryPlan;
import dev.kvserver.server.options.SyncPolicy;
import dev.kvserver.server.report.KvFormatStatus;
import dev.kvserver.server.report.KvServerHealth;

import static java.util.Objects.requireNonNull;

/**
 * The current engine of a server. It is replaced by a new one after a failure, and when a
 * single server becomes a member of a cluster. Thread-safe.
 */
public final class CurrentEngine implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(CurrentEngine.class);

	/** How long callers wait for a new engine. */
	private static final long OPENING_NANOS = TimeUnit.MINUTES.toNanos(1);

	private static final long POLL_MILLIS = 10;

	private final Supplier<KvServerOptions> options;

	private final NoLeaderWarning missingLeader;

	private final MajorityMonitor majority;

	private final Dependents dependents;

	private final Object lock;

	private final DataOpener opener;

	private final PeerPort peers;

	private final Liveness liveness;

	private final List<Runnable> leaderListeners = new CopyOnWriteArrayList<>();

	private final Supervisor supervisor;

	private final LoopThread supervision;

	/** None for a single server, and for a cluster that only clients change. */
	private final @Nullable Autopilot autopilot;

	/** The services for the other replicas of a cluster with autopilot. */
	private final AttachedServices forReplicas;

	/** Held while the engine is used by {@link #read}, and while it is removed. */
	private final Object reading = new Object();

	/** None while a new engine is being opened. Written under the lock. */
	private volatile @Nullable Engine engine;

	/** Set under the lock. */
	private volatile boolean closed;

	/** Whether a single server can become a member of a cluster. */
	private final boolean growing;

	/** Whether a member wants to join a single server. */
	private volatile boolean joined;

	/** Whether a single server has become a member of a cluster. */
	private volatile boolean grown;

	/**
	 * Opens the first engine. Blocks on the disk.
	 * @param options returns the options, called for each engine
	 * @param disk the disk for the data directory
	 * @param dependents the ports and services that use the engine
	 * @param lock held while they are attached and detached
	 */
	public CurrentEngine(Supplier<KvServerOptions> options, DiskOptions disk, Dependents dependents, Object lock) {
		this.options = options;
		this.dependents = dependents;
		this.lock = lock;
		KvServerOptions first = options.get();
		this.missingLeader = new NoLeaderWarning(() -> this.engine, first.cluster().peers());
		ConsensusProvider consensus = provider(first.cluster());
		this.opener = new DataOpener((first.log().sync() instanceof SyncPolicy.Never) ? disk.unsynced() : disk,
				consensus);
		this.opener.requireSupport(first);
		this.autopilot = (consensus != null && first.cluster().autopilot() != null)
				? new Autopilot(new AutopilotServer(), this.opener, consensus) : null;
		this.forReplicas = Services.forReplicas(first, dependents::clientUrls,
				() -> (this.autopilot != null) ? this.autopilot.status() : null);
		this.peers = openPeerPort(first);
		this.growing = consensus != null && mayGrow(first, consensus);
		FailurePolicy policy = first.onFailure();
		this.liveness = new Liveness(
				(policy.action() == FailurePolicy.Action.REOPEN) ? policy.recoveryTimeout() : Duration.ZERO,
				this::isWaitingForSpace);
		this.liveness.onChange((live) -> {
			Engine current = this.engine;
			if (current != null) {
				current.failure().setRestartNeeded(!live);
			}
		});
		this.supervisor = new Supervisor(new SupervisedEngine(), policy.action(), this.liveness, Clock.system());
		TwoVotersWarning twoVoters = new TwoVotersWarning(() -> {
			Engine current = this.engine;
			return (current != null && first.cluster().autopilot() == null) ? current.membership().members()
					: List.of();
		}, first.cluster().peers(), System::nanoTime);
		CompositeAgent warnings = new CompositeAgent(new CompositeAgent(this.missingLeader, twoVoters),
				new MetricWarnings(() -> read((current) -> current.metrics().registry().gather(), List.of())));
		this.majority = new MajorityMonitor(() -> this.engine, this.autopilot, first.cluster());
		CompositeAgent monitors = new CompositeAgent(this.majority, warnings);
		this.supervision = new LoopThread("kv-supervisor", new CompositeAgent(this.supervisor, monitors), (failure) -> {
		});
		try {
			start((consensus != null) ? consensus.services() : List.of());
			this.supervision.start();
		}
		catch (Throwable ex) {
			Engine opened = this.engine;
			if (opened != null) {
				opened.close();
			}
			if (this.autopilot != null) {
				this.autopilot.close();
			}
			this.peers.close();
			throw ex;
		}
	}

	private void start(List<ServerServiceDefinition> ofConsensus) {
		if (this.autopilot == null) {
			this.engine = openAsConfigured(options());
			this.peers.serve(this::peerMember, ofConsensus);
			return;
		}
		List<ServerServiceDefinition> services = new ArrayList<>(ofConsensus);
		services.add(this.autopilot.service());
		services.addAll(KvPort.intercept(this.forReplicas.definitions(), List.of(this.autopilot.admission())));
		this.autopilot.start(() -> this.peers.serve(this::peerMember, services));
	}

	/** Opens the first engine of a server without autopilot. */
	private Engine openAsConfigured(KvServerOptions first) {
		MemberData files = this.opener.files(first);
		DirectoryState.Kind kind = ((files != null) ? files.read() : DirectoryState.NONE).kind();
		boolean empty = first.store().backup() != null && (kind == DirectoryState.Kind.RESTORING
				|| (kind == DirectoryState.Kind.EMPTY && (files == null || !files.hasOwnLog())));
		boolean restoring = empty && first.store().restoresBackup();
		if (restoring) {
			this.opener.location(first).await(StartAdmission::ofTakeOver);
		}
		try (KvBackup.Fetched backup = restoring
				? requireNonNull(first.store().backup()).fetch(DataOpener.backupOwner(first)) : null) {
			this.opener.setStartParameters(restoring ? StartParameters.restoring(backup) : StartParameters.of(first));
			return open(first);
		}
		catch (HistoryConflictException ex) {
			// Leave the directory empty again, as the advice in the error assumes.
			if (empty && files != null) {
				files.discard(first.clock().now());
			}
			throw ex;
		}
	}

	/** Returns {@code null} for a single server that remains one. */
	private static @Nullable ConsensusProvider provider(ClusterOptions cluster) {
		return (cluster.peers() != null || cluster.growth() != null)
				? ConsensusProvider.find().orElseThrow(MissingLibraryException::ofCluster) : null;
	}

	private static PeerPort openPeerPort(KvServerOptions options) {
		try {
			return PeerPort.open(options.cluster().port(), MemoryPlan.of(options));
		}
		catch (PortException ex) {
			throw PortException.forMembers(options.name(), ex);
		}
	}

	private static boolean mayGrow(KvServerOptions options, ConsensusProvider consensus) {
		if (options.cluster().peers() != null || options.cluster().growth() == null) {
			return false;
		}
		int limit = consensus.requestBytesMax();
		if (options.port().limits().maxRequestBytes() > limit) {
			logger.warn("Other members cannot join this server, since requests can be larger than {} bytes", limit);
			return false;
		}
		return true;
	}

	private KvServerOptions options() {
		KvServerOptions first = this.options.get();
		return this.grown ? first.withCluster(first.cluster().grown()) : first;
	}

	private Engine open(KvServerOptions used) {
		Engine opened = Engine.open(used, this.opener, this.supervision::wakeUp);
		opened.consensus().leadership().onChange(this::leaderChanged);
		if (this.autopilot != null) {
			this.autopilot.register(opened.metrics().registry());
		}
		return opened;
	}

	private void leaderChanged() {
		this.supervision.wakeUp();
		this.leaderListeners.forEach(Runnable::run);
	}

	/** Adds a listener for changes of the leader. Returns a function that removes it. */
	public Runnable onLeaderChange(Runnable listener) {
		this.leaderListeners.add(listener);
		return () -> this.leaderListeners.remove(listener);
	}

	private @Nullable PeerMember peerMember() {
		Engine current = this.engine;
		return (current != null) ? new PeerMember(current.data().clusterId(), this.options.get().version(),
				current.membership(), this.dependents.clientUrls(),
				isExpectingOthers(current) ? new ReadBarrier(this::join) : current.barrier()) : null;
	}

	/** Whether a client has added another member to a single server. */
	private boolean isExpectingOthers(Engine current) {
		return this.growing && !this.grown && !current.membership().others().isEmpty();
	}

	/**
	 * Before an added member joins, it requests the latest list of members. It gets none
	 * from a single server, and tries again. Until then, the server does not have to be
	 * reopened.
	 */
	private void join(ReadBarrier.Reader reader) {
		this.joined = true;
		this.supervision.wakeUp();
		reader.failed(EtcdError.NO_LEADER.exception());
	}

	/** The port for other members, which stays open while the engine is replaced. */
	public PeerPort peers() {
		return this.peers;
	}

	private boolean isWaitingForSpace() {
		Engine current = this.engine;
		DiskAlarm disk = (current != null && !current.failure().isBroken()) ? current.diskAlarm() : null;
		return disk != null && !disk.hasSpaceToOpen();
	}

	/**
	 * Returns the engine, even if it has failed; null if the server is closed or a new
	 * engine is being opened.
	 */
	public @Nullable Engine get() {
		return this.engine;
	}

	/** Returns the store for the next call of the application, null if there is none. */
	public @Nullable KvStore store() {
		if (this.autopilot != null) {
			return this.autopilot.store();
		}
		Engine current = this.engine;
		return (current != null) ? current.embedded() : null;
	}

	/** None for a single server, and for a cluster that only clients change. */
	public @Nullable Autopilot autopilot() {
		return this.autopilot;
	}

	MajorityMonitor majority() {
		return this.majority;
	}

	private boolean hasNoEngine() {
		return this.autopilot != null && !this.autopilot.isMember();
	}

	/**
	 * Returns the engine, even if it has failed.
	 * @throws IllegalStateException if the server is closed or a new engine is being
	 * opened
	 */
	public Engine require() {
		Engine current = this.engine;
		if (current == null) {
			throw new IllegalStateException(this.closed ? "The server is closed" : hasNoEngine()
					? "This replica is not a member" : "The server is being reopened: " + this.supervisor.reason());
		}
		return current;
	}

	/**
	 * Like {@link #require()}, but waits while a new engine is being opened. Called under
	 * the lock, which other threads can use meanwhile.
	 * @return {@code null} if there is none, and the autopilot serves instead
	 */
	public @Nullable Engine await() {
		if (this.autopilot != null && !this.closed) {
			return this.engine;
		}
		long begin = System.nanoTime();
		try {
			while (this.engine == null && !this.closed && System.nanoTime() - begin < OPENING_NANOS) {
				this.lock.wait(POLL_MILLIS);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		return require();
	}

	/** Calls a function with the engine, which is not closed meanwhile. */
	public <T> T read(Function<Engine, T> reader) {
		synchronized (this.reading) {
			return reader.apply(require());
		}
	}

	/**
	 * Like {@link #read(Function)}, but returns a default value if there is no engine.
	 */
	public <T> T read(Function<Engine, T> reader, T otherwise) {
		synchronized (this.reading) {
			return (this.engine != null) ? reader.apply(require()) : otherwise;
		}
	}

	public KvFormatStatus formats() {
		Engine current = this.engine;
		if (current != null) {
			return StatusReader.formats(current);
		}
		return (this.autopilot != null) ? this.autopilot.formats()
				: new KvFormatStatus(0, StatusReader.report(this.opener.build()), Map.of());
	}

	public KvServerHealth health() {
		Engine current = this.engine;
		if (current == null && this.autopilot != null && !this.closed && this.liveness.isUp()) {
			return KvServerHealth.running(this.autopilot.reason());
		}
		if (current == null) {
			return KvServerHealth.down(this.liveness.isLive(), this.supervisor.reason());
		}
		if (current.isUp()) {
			String stallReason = current.consensus().stallReason();
			return stallReason.isEmpty() ? KvServerHealth.running(reason(current))
					: KvServerHealth.readOnly(this.liveness.isLive(), stallReason);
		}
		EngineFailure failure = current.failure();
		return failure.isBroken() ? KvServerHealth.down(this.liveness.isLive(), failure.toString())
				: KvServerHealth.readOnly(this.liveness.isLive(), failure.toString());
	}

	private String reason(Engine current) {
		String reason = this.missingLeader.reason(current);
		return (this.autopilot != null && !reason.isEmpty()) ? this.autopilot.explain(reason) : reason;
	}

	/** Throws the exception of a member that had to leave its cluster. */
	public void requireMember() {
		Engine current = this.engine;
		if (current != null && current.failure().cause() instanceof MembershipException reason
				&& !(this.autopilot != null && reason.isReplaceable())) {
			throw reason;
		}
		if (current != null && current.failure().cause() instanceof UnsupportedFormatException reason) {
			throw reason;
		}
		if (this.autopilot != null) {
			this.autopilot.requireSupport();
		}
	}

	public Liveness liveness() {
		return this.liveness;
	}

	/** Closes the engine and everything that uses it. Closing again has no effect. */
	@Override
	public void close() {
		drainReplicas();
		synchronized (this.lock) {
			if (this.closed) {
				return;
			}
			this.closed = true;
			this.liveness.close();
			closeEngine();
		}
		this.supervision.close();
		if (this.autopilot != null) {
			this.autopilot.close();
		}
		this.peers.close();
		this.opener.close();
	}

	private void drainReplicas() {
		try {
			if (this.autopilot != null) {
				this.autopilot.drain(this.options.get().shutdownGrace());
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Closes the engine. With an autopilot, the port stays open for health probes. */
	private void removeEngine() {
		synchronized (this.lock) {
			if (this.closed) {
				return;
			}
			closeEngine();
			if (this.autopilot != null) {
				this.dependents.attach(null);
			}
		}
		leaderChanged();
	}

	/** Opens an engine while there is none. After an exception there is still none. */
	private void openEngine(KvServerOptions used) {
		if (this.closed) {
			return;
		}
		Engine next = open(used);
		synchronized (this.lock) {
			boolean attached = false;
			try {
				if (!this.closed) {
					this.dependents.detach();
					this.dependents.attach(next);
					if (this.autopilot != null) {
						this.forReplicas.attach(next);
					}
					this.engine = next;
					attached = true;
					leaderChanged();
				}
			}
			finally {
				if (!attached) {
					this.dependents.detach();
					next.close();
				}
			}
		}
	}

	/** Under the lock. */
	private void closeEngine() {
		this.dependents.detach();
		this.forReplicas.detach();
		Engine current;
		synchronized (this.reading) {
			current = this.engine;
			this.engine = null;
		}
		if (current != null) {
			current.close();
		}
	}

	/** The ports and services that use an engine. Called under the lock. */
	public interface Dependents {

		/**
		 * Opens everything with a new engine, or with the autopilot alone. After an
		 * exception, {@link #detach()} is called.
		 */
		void attach(@Nullable Engine next);

		/** Closes everything that is open. */
		void detach();

		/**
		 * Rejects new calls of clients, and waits for the active ones. Blocks.
		 */
		void drain() throws InterruptedException;

		/** Returns the client URLs. Any thread, also without an engine. */
		List<String> clientUrls();

	}

	/** The interface for the supervisor. */
	private final class SupervisedEngine implements Supervisor.Supervised {

		/** The leader that the autopilot has last seen. */
		private long polledLeaderId;

		@Override
		public boolean isClosed() {
			return CurrentEngine.this.closed;
		}

		@Override
		public @Nullable Engine engine() {
			return CurrentEngine.this.engine;
		}

		@Override
		public boolean reconcile() {
			Autopilot pilot = CurrentEngine.this.autopilot;
			if (pilot != null) {
				pilot.act();
				follow(pilot.status().leaderId());
			}
			return hasNoEngine();
		}

		/** Without an engine, nothing else reports the changes of the leader. */
		private void follow(long leaderId) {
			if (leaderId != this.polledLeaderId && CurrentEngine.this.engine == null) {
				CurrentEngine.this.leaderListeners.forEach(Runnable::run);
			}
			this.polledLeaderId = leaderId;
		}

		@Override
		public boolean handOver(@Nullable Throwable failure) {
			Autopilot pilot = CurrentEngine.this.autopilot;
			Engine current = CurrentEngine.this.engine;
			return pilot != null
					&& pilot.takes((failure == null && current != null) ? current.failure().cause() : failure);
		}

		@Override
		public boolean mustBecomeCluster() {
			return CurrentEngine.this.joined && !CurrentEngine.this.grown;
		}

		@Override
		public void grow() throws InterruptedException {
			CurrentEngine.this.dependents.drain();
			CurrentEngine.this.grown = true;
		}

		@Override
		public void reopen() {
			removeEngine();
			openEngine(options());
		}

	}

	/** The interface for the autopilot. */
	private final class AutopilotServer implements Autopilot.Server {

		@Override
		public KvServerOptions options() {
			return CurrentEngine.this.options.get();
		}

		@Override
		public @Nullable Engine engine() {
			return CurrentEngine.this.engine;
		}

		@Override
		public void open(StartParameters startParameters) {
			CurrentEngine.this.opener.setStartParameters(startParameters);
			openEngine(options());
		}

		@Override
		public void leave() {
			Engine current = CurrentEngine.this.engine;
			if (current != null) {
				current.shutDown();
			}
			removeEngine();
		}

		@Override
		public void wakeUp() {
			CurrentEngine.this.supervision.wakeUp();
		}

	}

}
