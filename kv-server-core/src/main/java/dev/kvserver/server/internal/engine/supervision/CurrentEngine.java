package dev.kvserver.server.internal.engine.supervision;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.internal.engine.DiskAlarm;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.EngineFailure;
import dev.kvserver.server.internal.engine.StatusReader;
import dev.kvserver.server.internal.engine.startup.ConfiguredStart;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.internal.support.loop.LoopThread;
import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.SyncPolicy;
import dev.kvserver.server.report.KvServerHealth;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The current engine of a server. It is replaced by a new one after a failure, and when
 * its {@link Topology} asks for that. Thread-safe.
 */
public final class CurrentEngine implements AutoCloseable {

	/** How long callers wait for a new engine. */
	private static final long OPENING_NANOS = TimeUnit.MINUTES.toNanos(1);

	private static final long POLL_MILLIS = 10;

	private final Supplier<KvServerOptions> options;

	private final Dependents dependents;

	private final Object lock;

	private final DataOpener opener;

	private final Topology topology;

	private final Liveness liveness;

	private final List<Runnable> leaderListeners = new CopyOnWriteArrayList<>();

	private final Supervisor supervisor;

	private final LoopThread supervision;

	/** Held while the engine is used by {@link #read}, and while it is removed. */
	private final Object reading = new Object();

	/** None while a new engine is being opened. Written under the lock. */
	private volatile @Nullable Engine engine;

	/** Set under the lock. */
	private volatile boolean closed;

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
		TopologyProvider provider = TopologyProvider.of(first);
		this.opener = new DataOpener((first.sync() instanceof SyncPolicy.Never) ? disk.unsynced() : disk);
		this.opener.requireSupport(first);
		this.liveness = new Liveness(
				(first.onFailure() == FailurePolicy.REOPEN) ? first.recoveryTimeout() : Duration.ZERO,
				this::isWaitingForSpace);
		this.liveness.onChange((live) -> {
			Engine current = this.engine;
			if (current != null) {
				current.failure().setRestartNeeded(!live);
			}
		});
		this.topology = provider.create(this);
		this.supervisor = new Supervisor(this, this.topology, first.onFailure(), this.liveness, Clock.system());
		List<Agent> agents = new ArrayList<>(List.of(this.supervisor));
		agents.addAll(this.topology.monitors());
		agents.add(new MetricWarnings(() -> read((current) -> current.metrics().registry().gather(), List.of())));
		SettingNotices notices = new SettingNotices(this);
		agents.add(notices);
		agents.replaceAll(Supervisor::guarded);
		this.supervision = new LoopThread("kv-supervisor", CompositeAgent.of(agents), (failure) -> {
		});
		try {
			this.topology.start();
			this.supervision.start();
		}
		catch (Throwable ex) {
			if (ex instanceof HistoryConflictException conflict) {
				notices.compareBranches(null, String.valueOf(conflict.getMessage()));
			}
			synchronized (lock) {
				closeEngine();
			}
			this.topology.close();
			throw ex;
		}
	}

	/** Opens the first engine as the options and the own files say. Blocks. */
	public void openAsConfigured() {
		KvServerOptions first = options();
		MemberData files = this.opener.files(first);
		ConfiguredStart start = ConfiguredStart.of(first.store().backup() != null, first.store().restoresBackup(),
				(files != null) ? files.kind() : MemberData.Kind.EMPTY, files != null && files.hasOwnLog());
		boolean restoring = start == ConfiguredStart.RESTORE_BACKUP;
		if (restoring) {
			this.opener.location(first).await(StartAdmission::ofTakeOver);
		}
		PeerOptions peers = first.cluster().peers();
		if (start == ConfiguredStart.BEGIN_EMPTY && (peers == null || !peers.existing())) {
			// Before any file is written, or the next start would be one with data.
			this.opener.location(first).await(StartAdmission::withoutData);
		}
		try (BackupDriver.Fetched backup = restoring
				? BackupDriver.of(requireNonNull(first.store().backup())).fetch(DataOpener.backupOwner(first)) : null) {
			this.opener.setStart(restoring ? DataStart.restoring(backup) : DataStart.of(first));
			openEngine();
		}
		catch (HistoryConflictException ex) {
			if (start != ConfiguredStart.OPEN && files != null) {
				files.discard(first.clock().now());
			}
			throw ex;
		}
	}

	/** Returns the options as they were configured. */
	public KvServerOptions options() {
		return this.options.get();
	}

	public DataOpener opener() {
		return this.opener;
	}

	public Dependents dependents() {
		return this.dependents;
	}

	public Topology topology() {
		return this.topology;
	}

	/** Makes the supervisor check the server soon. */
	public void wakeUp() {
		this.supervision.wakeUp();
	}

	/** Tells the supervisor and the listeners that there may be another leader. */
	public void leaderChanged() {
		wakeUp();
		this.leaderListeners.forEach(Runnable::run);
	}

	/** Adds a listener for changes of the leader. Returns a function that removes it. */
	public Runnable onLeaderChange(Runnable listener) {
		this.leaderListeners.add(listener);
		return () -> this.leaderListeners.remove(listener);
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
		return this.topology.store(this.engine);
	}

	/** Returns why the engine has failed; null if it is up, or if there is none. */
	public @Nullable Throwable failure() {
		Engine current = this.engine;
		return (current != null) ? current.failure().cause() : null;
	}

	public boolean isClosed() {
		return this.closed;
	}

	/**
	 * Returns the engine, even if it has failed.
	 * @throws IllegalStateException if the server is closed or a new engine is being
	 * opened
	 */
	public Engine require() {
		Engine current = this.engine;
		if (current == null) {
			throw new IllegalStateException(this.closed ? "The server is closed" : !this.topology.needsEngine()
					? "This instance is not a member" : "The server is being reopened: " + this.supervisor.reason());
		}
		return current;
	}

	/**
	 * Like {@link #require()}, but waits while a new engine is being opened. Called under
	 * the lock, which other threads can use meanwhile.
	 * @return {@code null} if there is none, and calls are served without it
	 */
	public @Nullable Engine await() {
		if (this.topology.servesWithoutEngine() && !this.closed) {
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
		return this.topology.formats(new KvFormatStatus(0, StatusReader.report(this.opener.build()), Map.of()));
	}

	public KvServerHealth health() {
		Engine current = this.engine;
		return this.topology.health(current, health(current));
	}

	private KvServerHealth health(@Nullable Engine current) {
		if (current == null) {
			return KvServerHealth.down(this.liveness.isLive(), this.supervisor.reason());
		}
		if (current.isUp()) {
			String stallReason = current.consensus().stallReason();
			return stallReason.isEmpty() ? KvServerHealth.running(current.waitingReason())
					: KvServerHealth.readOnly(this.liveness.isLive(), stallReason);
		}
		EngineFailure failure = current.failure();
		return failure.isBroken() ? KvServerHealth.down(this.liveness.isLive(), failure.toString())
				: KvServerHealth.readOnly(this.liveness.isLive(), failure.toString());
	}

	public Liveness liveness() {
		return this.liveness;
	}

	/** Closes the engine and everything that uses it. Closing again has no effect. */
	@Override
	public void close() {
		try {
			this.topology.drain();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		synchronized (this.lock) {
			if (this.closed) {
				return;
			}
			this.closed = true;
			this.liveness.close();
			closeEngine();
		}
		this.supervision.close();
		this.topology.close();
		this.opener.close();
	}

	/** Closes the engine. Blocks. */
	public void removeEngine() {
		synchronized (this.lock) {
			if (this.closed) {
				return;
			}
			closeEngine();
			if (this.topology.servesWithoutEngine()) {
				this.dependents.attach(null);
			}
		}
		leaderChanged();
	}

	/** Opens an engine while there is none. After an exception there is still none. */
	public void openEngine() {
		if (this.closed) {
			return;
		}
		Engine next = Engine.open(this.topology.options(options()), this.opener, this.topology.log(), this::wakeUp);
		next.consensus().leadership().onChange(this::leaderChanged);
		synchronized (this.lock) {
			boolean attached = false;
			try {
				if (!this.closed) {
					this.dependents.detach();
					this.topology.attach(next);
					this.dependents.attach(next);
					this.engine = next;
					attached = true;
					leaderChanged();
				}
			}
			finally {
				if (!attached) {
					this.dependents.detach();
					this.topology.detach();
					next.close();
				}
			}
		}
	}

	/** Under the lock. */
	private void closeEngine() {
		this.dependents.detach();
		this.topology.detach();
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
		 * Opens everything with a new engine, or without one. After an exception,
		 * {@link #detach()} is called.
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

}
