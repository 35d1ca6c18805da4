package dev.kvserver.server.internal.engine.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

import dev.kvserver.api.KvStore;
import dev.kvserver.server.internal.engine.serving.AdminCalls;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.engine.supervision.CurrentKvStore;
import dev.kvserver.server.internal.engine.supervision.LiveDataWarning;
import dev.kvserver.server.internal.engine.supervision.MajorityMonitor;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.CallbackThreads;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.internal.support.loop.LoopThread;
import dev.kvserver.server.internal.support.metrics.FormatMetrics;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the parts of a server, and closes them in the right order. Thread-safe. */
public final class ServerRuntime implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(ServerRuntime.class);

	/** Held while the engine or a port changes. */
	private final Object lock = new Object();

	/** Closes the resources that outlive the engines. */
	private final Closer closer = new Closer();

	private final AtomicBoolean closed = new AtomicBoolean();

	/** Unbounded, since any number of the application's callbacks may block. */
	private final CallbackThreads callbacks = new CallbackThreads("kv-callback", Integer.MAX_VALUE);

	private final CurrentEngine engine;

	private final ServerPorts ports;

	private final StartedServer started;

	private final KvStore store;

	/** Written under the lock. */
	private volatile KvServerOptions options;

	/**
	 * The supervisor thread, {@code null} during startup. No wake-up is lost, since its
	 * first iteration detects everything that has happened before.
	 */
	private volatile @Nullable LoopThread supervision;

	/** Starts the server, without opening the client port. Blocks. */
	public ServerRuntime(KvServerOptions options, DiskOptions disk) {
		Function<ServerContext, StartedServer> starter = ServerProvider.select(options);
		this.options = options;
		this.engine = new CurrentEngine(() -> this.options, disk, this.lock, this::wakeUp);
		this.ports = new ServerPorts(this.engine, this::server, this.lock);
		this.closer.add(this.callbacks);
		this.closer.add(this.engine.opener());
		try {
			this.started = starter.apply(new ServerContext(this.engine, this.ports, this.closer));
			this.engine.addListener(this.ports);
			FormatMetrics.register(this.ports.metricsWithoutEngine(), status()::formats);
			List<Agent> agents = new ArrayList<>(this.started.supervision());
			if (options.store().database() != null || options.cluster().hasPeers()) {
				MajorityMonitor majority = new MajorityMonitor(status()::hasLeader, status()::outage,
						electionTimeout(options.cluster()));
				agents.add(majority);
				this.store = new CurrentKvStore(() -> storeGuardedBy(majority), this.callbacks);
			}
			else {
				this.store = new CurrentKvStore(server()::store, this.callbacks);
			}
			agents.add(new LiveDataWarning(this::liveRatio));
			agents.add(new SettingNotices(this.engine, status()));
			supervise(agents);
		}
		catch (Throwable ex) {
			if (ex instanceof HistoryConflictException conflict) {
				new SettingNotices(this.engine, new LocalStatus(this.engine)).compareBranches(null,
						String.valueOf(conflict.getMessage()));
			}
			this.engine.close();
			this.closer.close();
			throw ex;
		}
	}

	private double liveRatio() {
		return this.engine.read((current) -> current.quota().liveRatio(current.store()), 0.0);
	}

	private static Duration electionTimeout(ClusterOptions cluster) {
		PeerOptions growth = cluster.growth();
		return (growth != null) ? growth.electionTimeout() : cluster.electionTimeout();
	}

	private @Nullable KvStore storeGuardedBy(MajorityMonitor majority) {
		KvStore target = server().store();
		return (target != null) ? majority.guard(target) : null;
	}

	private void supervise(List<Agent> agents) {
		Agent all = CompositeAgent.of(agents.stream().map(ServerRuntime::guarded).toList());
		LoopThread thread = new LoopThread("kv-supervisor", all, (failure) -> {
		});
		this.supervision = this.closer.add(thread);
		thread.start();
	}

	/**
	 * Logs an agent's failures and retries it, since the shared supervisor thread has to
	 * survive all failures.
	 */
	private static Agent guarded(Agent agent) {
		return agent.retrying(Throwable.class,
				(failure) -> logger.warn("The KV server could not be checked. This is tried again", failure));
	}

	private void wakeUp() {
		LoopThread thread = this.supervision;
		if (thread != null) {
			thread.wakeUp();
		}
	}

	private StoreServer server() {
		return this.started.server();
	}

	public StatusSource status() {
		return this.started.status();
	}

	public CurrentEngine engine() {
		return this.engine;
	}

	public ServerPorts ports() {
		return this.ports;
	}

	/** Returns the store of the application. */
	public KvStore store() {
		return this.store;
	}

	/** Returns the executor that runs the application's callbacks. */
	public Executor callbacks() {
		return this.callbacks;
	}

	/** Returns the means of sending an operator's calls to a member. */
	public AdminCalls admin() {
		return server().admin(this.ports::clientUrls);
	}

	/**
	 * Returns the engine's metrics, or an empty list if there is no engine. Can block on
	 * the disk.
	 */
	public List<MetricFamily> metrics() {
		return this.engine.read((current) -> current.metrics().registry().gather(), List.of());
	}

	/**
	 * Replaces the options with an equal instance, which may refer to different objects.
	 */
	public void replaceOptions(KvServerOptions same) {
		synchronized (this.lock) {
			if (!this.options.equals(same)) {
				throw new IllegalArgumentException("The options differ from those of the server");
			}
			this.options = same;
			this.ports.replacePeerTls();
		}
	}

	/** Closes the ports and stops the server. Blocks. Closing again has no effect. */
	@Override
	public void close() {
		this.ports.stopListening();
		server().close();
		if (!this.closed.getAndSet(true)) {
			this.closer.close();
		}
	}

}
