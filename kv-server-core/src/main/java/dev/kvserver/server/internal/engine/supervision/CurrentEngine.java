package dev.kvserver.server.internal.engine.supervision;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.engine.DiskAlarm;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.EngineListener;
import dev.kvserver.server.internal.engine.LogProvider;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.startup.ConfiguredStart;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.SyncPolicy;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The current engine of a server. The {@link Supervisor} replaces it with a new engine on
 * the same log after a failure, or when it is outdated. Thread-safe, but only one thread
 * at a time opens and removes engines: first the thread that starts the server, and later
 * the supervisor thread.
 */
public final class CurrentEngine implements AutoCloseable {

	/** How long callers wait for a new engine. */
	private static final long OPENING_NANOS = TimeUnit.MINUTES.toNanos(1);

	private static final long POLL_MILLIS = 10;

	private final Supplier<KvServerOptions> options;

	private final Object lock;

	private final DataOpener opener;

	private final Liveness liveness;

	private final List<Runnable> leaderListeners = new CopyOnWriteArrayList<>();

	private final List<EngineListener> listeners = new CopyOnWriteArrayList<>();

	private final Supervisor supervisor;

	private final Runnable wakeUp;

	/** The log of the next engine. */
	private LogProvider log = OwnLog.INSTANCE;

	/** Derives the options of the next engine from the configured options. */
	private UnaryOperator<KvServerOptions> adjustment = UnaryOperator.identity();

	/** Whether an engine was opened, and the server has not left its log since. */
	private volatile boolean member;

	/** Held while the engine is used by {@link #read}, and while it is removed. */
	private final Object reading = new Object();

	/**
	 * The engine, or {@code null} while a new engine is being opened. Written under the
	 * lock.
	 */
	private volatile @Nullable Engine engine;

	/** Set under the lock. */
	private volatile boolean closed;

	/**
	 * Checks the data directory, but opens no engine yet. Blocks on the disk.
	 * @param options returns the options, called for each engine
	 * @param disk the disk for the data directory
	 * @param lock held while the listeners are called
	 * @param wakeUp wakes up the thread of the supervisor; must not allocate memory
	 */
	public CurrentEngine(Supplier<KvServerOptions> options, DiskOptions disk, Object lock, Runnable wakeUp) {
		this.options = options;
		this.wakeUp = wakeUp;
		this.lock = lock;
		KvServerOptions first = options.get();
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
		this.supervisor = new Supervisor(this, first.onFailure(), this.liveness, Clock.system());
	}

	/** Adds a listener for later engines. Listeners are detached in reverse order. */
	public void addListener(EngineListener listener) {
		this.listeners.add(listener);
	}

	/** Opens the first engine as the options and the local files say. Blocks. */
	public void openAsConfigured(LogProvider provider) {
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
			// Check before any file is written. Otherwise the next startup would find
			// data and skip this check.
			this.opener.location(first).await(StartAdmission::withoutData);
		}
		try (BackupDriver.Fetched backup = restoring
				? BackupDriver.of(requireNonNull(first.store().backup())).fetch(DataOpener.backupOwner(first)) : null) {
			open(provider, restoring ? DataStart.restoring(backup) : DataStart.of(first));
		}
		catch (HistoryConflictException ex) {
			if (start != ConfiguredStart.OPEN && files != null) {
				files.discard(first.clock().now());
			}
			throw ex;
		}
	}

	/** Opens an engine while there is none. Blocks. After an exception there is none. */
	public void open(LogProvider provider, DataStart start) {
		this.log = provider;
		this.opener.setStart(start);
		openEngine();
	}

	/**
	 * Makes the supervisor replace the engine with one that uses another log.
	 * @param adjusted derives the options of later engines from the configured ones
	 * @param reason completes "The server is being reopened:"
	 */
	public void changeLog(LogProvider provider, UnaryOperator<KvServerOptions> adjusted, String reason) {
		this.log = provider;
		this.adjustment = adjusted;
		Engine current = this.engine;
		if (current != null) {
			current.failure().reportOutdated(reason);
		}
	}

	/** Closes the engine, if there is one, and continues without an engine. Blocks. */
	public void leave() {
		Engine current = this.engine;
		if (current != null) {
			current.shutDown();
		}
		this.member = false;
		removeEngine();
	}

	/** Returns the options as they were configured. */
	public KvServerOptions options() {
		return this.options.get();
	}

	public DataOpener opener() {
		return this.opener;
	}

	public Supervisor supervisor() {
		return this.supervisor;
	}

	/** Makes the supervisor check the server soon. */
	public void wakeUp() {
		this.wakeUp.run();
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
			throw new IllegalStateException(this.closed ? "The server is closed" : !this.member
					? "This instance is not a member" : "The server is being reopened: " + this.supervisor.reason());
		}
		return current;
	}

	/**
	 * Like {@link #require()}, but waits while a new engine is being opened. Must be
	 * called with the lock held, and releases the lock while it waits.
	 */
	public Engine await() {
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

	/**
	 * Calls a function with the engine. The engine is not closed while the function runs.
	 */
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

	public Liveness liveness() {
		return this.liveness;
	}

	/**
	 * Closes the engine, and prevents new engines from being opened. Closing again has no
	 * effect.
	 */
	@Override
	public void close() {
		synchronized (this.lock) {
			if (this.closed) {
				return;
			}
			this.closed = true;
			this.liveness.close();
			closeEngine();
		}
	}

	/** Closes the engine. Blocks. */
	void removeEngine() {
		synchronized (this.lock) {
			if (this.closed) {
				return;
			}
			closeEngine();
			this.listeners.forEach(EngineListener::removed);
		}
		leaderChanged();
	}

	/** Opens an engine while there is none. After an exception there is still none. */
	void openEngine() {
		if (this.closed) {
			return;
		}
		Engine next = Engine.open(this.adjustment.apply(options()), this.opener, this.log, this.wakeUp);
		next.consensus().leadership().onChange(this::leaderChanged);
		synchronized (this.lock) {
			boolean attached = false;
			try {
				if (!this.closed) {
					detach();
					this.listeners.forEach((listener) -> listener.attach(next));
					this.member = true;
					this.engine = next;
					attached = true;
					leaderChanged();
				}
			}
			finally {
				if (!attached) {
					detach();
					next.close();
				}
			}
		}
	}

	/** Must be called with the lock held. */
	private void closeEngine() {
		detach();
		Engine current;
		synchronized (this.reading) {
			current = this.engine;
			this.engine = null;
		}
		if (current != null) {
			current.close();
		}
	}

	/** Does not allocate memory, since the engine may have filled the heap. */
	private void detach() {
		for (int i = this.listeners.size() - 1; i >= 0; i--) {
			this.listeners.get(i).detach();
		}
	}

}
