package dev.kvserver.server.internal.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

import com.google.protobuf.Message;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.engine.membership.FormatMonitor;
import dev.kvserver.server.internal.engine.membership.LeaderAgent;
import dev.kvserver.server.internal.engine.membership.LeaderTerm;
import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.CompactionPacer;
import dev.kvserver.server.internal.replication.apply.EventSink;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.compact.AutoCompactor;
import dev.kvserver.server.internal.replication.compact.EarlyCompactor;
import dev.kvserver.server.internal.replication.compact.RevisionTimes;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.consensus.StartGate;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.cluster.CatchUpInterceptor;
import dev.kvserver.server.internal.service.cluster.LeaderCalls;
import dev.kvserver.server.internal.service.cluster.LeaderInterceptor;
import dev.kvserver.server.internal.service.cluster.MemberChecks;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.AgentRunner;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.internal.support.metrics.ApplyMetrics;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;

/**
 * How writes reach the state of an engine: the consensus orders them, and the apply loop
 * applies them. Includes the agents that propose writes by themselves.
 */
public final class Replication {

	private final KvServerOptions options;

	private final ReplicatedState state;

	private final OpenedLog log;

	private final EngineResources resources;

	private final ApplyLoop apply;

	private final Consensus consensus;

	private final ReadBarrier barrier;

	private final DeclaredAuth declared;

	/** {@code null} for a single server. */
	private final @Nullable AgentRunner declaredRunner;

	private final StartCheck check;

	private final StartGate gate;

	/**
	 * The gate for the embedded store. It does not wait for the declared users, since the
	 * application does not need them.
	 */
	private final StartGate embeddedGate;

	private final MemberTasks tasks;

	/** {@code null} for a single server. */
	private @Nullable LeaderInterceptor leader;

	private final LeaderCalls leaderCalls;

	private final AgentRunner leaderRunner;

	/**
	 * Opens the log, which may replay its entries. Nothing else is applied before
	 * {@link #start}. Blocks on the disk.
	 */
	Replication(KvServerOptions options, DataOpener source, DataStart start, LogProvider provider,
			EngineResources resources) {
		if (start.restore() != null && !provider.supportsRestore()) {
			throw new RestoreException("The log of this server cannot restore a snapshot. Start without one", null);
		}
		ClusterOptions cluster = options.cluster();
		this.options = options;
		this.resources = resources;
		this.log = provider.open(new LogContext(options, source, start, resources, this::handle));
		this.consensus = resources.closer().add(this.log.consensus());
		this.tasks = this.log.tasks();
		this.apply = this.log.parts().apply();
		ReplicatedState state = this.log.parts().state();
		this.state = state;
		recordReplay(this.log);
		this.barrier = new ReadBarrier(this.consensus::readIndex, this.consensus::readDurable);
		this.declared = new DeclaredAuth(options.auth(), state, this.consensus, options.clock());
		this.declaredRunner = this.consensus.leadership().isStandalone() ? null
				: resources.scheduler().blocking("kv-auth", this.declared);
		this.check = new StartCheck(options, source, start, state, this.consensus, this.log.parts().times());
		this.gate = new StartGate(this.consensus.leadership(), this.check.before(this.declared::catchUp));
		this.embeddedGate = options.auth().requiresAuth()
				? new StartGate(this.consensus.leadership(), this.check.before(this.consensus::readIndex)) : this.gate;
		LeaderTerm term = new LeaderTerm(this.consensus);
		this.leaderCalls = new LeaderCalls(this.consensus, state.lessor(), new MemberChecks(state.membership(),
				this.consensus, cluster.strictReconfigCheck(), cluster.maxLearners()), this.tasks, options.clock());
		List<Agent> work = new ArrayList<>(this.tasks.agents());
		if (!this.consensus.leadership().isStandalone()) {
			this.leader = new LeaderInterceptor(this.consensus.leadership(), state.membership(), options.clock(),
					cluster.electionTimeout().toNanos());
			work.addAll(List.of(this.leader, new FormatMonitor(state, this.consensus, term, options)));
		}
		this.leaderRunner = resources.scheduler().shared(new LeaderAgent(options, this.consensus, state, term, work));
	}

	/** A log does not report the entries that it replays while it is opened. */
	private static void recordReplay(OpenedLog log) {
		RevisionTimes times = log.parts().times();
		times.applied(log.parts().state().store().view().revision(), false);
		if (log.consensus().leadership().isStandalone()) {
			times.endReplay();
		}
	}

	/** Breaks the circular dependency between the consensus and its call handler. */
	private void handle(LeaderCall call, Message request, Completion response) {
		this.leaderCalls.handle(call, request, response);
	}

	/**
	 * Starts to apply new entries. After this call, this member can become the leader. On
	 * a single server, the declared users exist when this method returns.
	 * @param events receives the changes of keys
	 * @param sentRevision returns the revision up to which the changes have been sent to
	 * watchers
	 * @param space counts the writes of other members
	 * @param times the times of revisions, for periodic compaction
	 */
	void start(EventSink events, LongSupplier sentRevision, SpaceLimits space, RevisionTimes times) {
		// The replay repeats logins, but tokens do not survive a restart.
		this.state.auth().tokens().invalidateAll();
		this.resources.failure().onBroken(this.barrier::close);
		this.apply.metrics().slow().limit(this.options.slowApply());
		this.apply.connect(events, space.quota()::stored);
		AgentRunner spaceRunner = connectPacer(sentRevision, space);
		LeaderAgent.wake(this.leaderRunner::wakeUp, this.consensus, this.state);
		if (this.declaredRunner != null) {
			this.declared.onWork(this.declaredRunner::wakeUp);
			this.declaredRunner.start();
		}
		this.tasks.start();
		this.consensus.start();
		// Add the consensus again, so that it is closed before the components that
		// receive its entries and events.
		this.resources.closer().add(this.consensus);
		if (this.consensus.leadership().isStandalone()) {
			this.check.complete();
		}
		else if (!this.check.hasPassed()) {
			this.resources.scheduler().blocking("kv-start-check", this.check).start();
		}
		this.leaderRunner.start();
		if (this.declaredRunner == null) {
			this.declared.complete();
		}
		startCompactor(times);
		if (this.options.earlyCompaction()) {
			this.gate.awaitWithoutTimeout(ReadBarrier.Reader.of(space.alarm()::adopt, (stopped) -> {
			}));
		}
		spaceRunner.start();
	}

	/** Returns the runner of the pacer, and of the early compaction if it is enabled. */
	private AgentRunner connectPacer(LongSupplier sentRevision, SpaceLimits space) {
		CompactionPacer pacer = this.apply.pacer();
		MvccStore store = this.state.store();
		EarlyCompactor compactor = null;
		List<Agent> agents = new ArrayList<>();
		if (this.options.earlyCompaction()) {
			compactor = new EarlyCompactor(store::historySize,
					new EarlyCompactor.Limits(space.quota().maxBytes(), this.resources.heap()),
					this.consensus.proposer(), this.consensus.leadership()::isLeading, this.options.clock());
			compactor.waitFor(sentRevision);
			agents.add(compactor);
			agents.add(new SpaceRecovery(store, this.log.parts().data().storage(), space,
					this.resources.workers().maintenance()));
		}
		agents.add(pacer);
		AgentRunner runner = this.resources.scheduler().shared(CompositeAgent.of(agents));
		pacer.connect(space.quota(), compactor, runner::wakeUp);
		return runner;
	}

	private void startCompactor(RevisionTimes times) {
		if (!(this.options.compactionPolicy() instanceof CompactionPolicy.None)) {
			AgentRunner runner = this.resources.scheduler()
				.shared(new AutoCompactor(this.options, this.state.store()::historySize,
						() -> this.state.store().view().skipped(), times, this.consensus.proposer(),
						this.consensus.leadership()::isLeading, this.options.clock()));
			this.consensus.leadership().onChange(runner::wakeUp);
			runner.start();
		}
	}

	/** Called before services for clients are created. Can block on the disk. */
	public void beforeClients() {
		this.declared.beforeClients();
	}

	/** Sets the client URLs, which are written to the log for the other members. */
	public void advertise(List<String> clientUrls) {
		this.tasks.advertise(clientUrls);
		this.leaderRunner.wakeUp();
	}

	/** Whether compacted history still takes space because the backups lack it. */
	public boolean keepsHistoryForBackups() {
		return this.apply.pacer().isHeldForArchive();
	}

	Consensus consensus() {
		return this.consensus;
	}

	ReadBarrier barrier() {
		return this.barrier;
	}

	/**
	 * Returns the interceptors that reject or delay the calls of clients that this member
	 * cannot serve now. A delayed call continues on a thread of the server.
	 */
	public List<ServerInterceptor> interceptors() {
		return (this.leader == null) ? List.of() : List.of(this.leader, new CatchUpInterceptor(this.gate,
				this.state.auth(), this.barrier, () -> this.state.store().view().appliedIndex()));
	}

	/** Like {@link #interceptors}, for the calls that have all permissions. */
	public List<ServerInterceptor> embedderInterceptors() {
		return (this.leader == null) ? List.of() : List.of(this.leader.forStreams());
	}

	OpenedLog log() {
		return this.log;
	}

	StartCheck check() {
		return this.check;
	}

	StartGate gate() {
		return this.gate;
	}

	StartGate embeddedGate() {
		return this.embeddedGate;
	}

	void closeGates() {
		this.gate.close();
		this.embeddedGate.close();
	}

	ApplyMetrics applyMetrics() {
		return this.apply.metrics();
	}

}
