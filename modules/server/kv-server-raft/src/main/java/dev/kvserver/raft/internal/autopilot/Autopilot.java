package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.LoopThread;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.internal.support.metrics.MetricRegistry;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

import static java.util.Objects.requireNonNull;

/**
 * Runs a cluster without an operator. Each replica asks the others for their states once
 * a second, and derives everything from that {@link ClusterView}:
 * <ul>
 * <li>whether it runs a member itself ({@link StartPolicy});
 * <li>on the leader, the next change of members ({@link MembershipPlanner});
 * <li>on the leader, whether there is space for writes ({@link SpaceRule});
 * <li>on the leader, whether another member should lead ({@link LeadershipRule});
 * <li>where its calls go while its own member cannot serve ({@link RoutedKvStore});
 * <li>what the operator should know ({@link ClusterReport}).
 * </ul>
 * Raft's safety does not depend on these decisions: the autopilot's membership changes
 * pass the same checks as a client's. Thread-safe, unless stated otherwise.
 */
public final class Autopilot implements AutoCloseable {

	/** How long a new cluster can wait for its members without a warning. */
	public static final long FORMING_NANOS = TimeUnit.MINUTES.toNanos(1);

	private static final Logger logger = LimitedLogger.withoutLimits(Autopilot.class);

	private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

	/** The polling interval while the cluster is changing. */
	private static final long SHORT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

	private final CurrentEngine current;

	private final MemberLifecycle lifecycle;

	private final ReplicaStateService own;

	private final ReplicaPoller poller;

	private final MemberRouter routes;

	private final RoutedKvStore routed;

	private final Rounds rounds = new Rounds();

	private final LoopThread thread = new LoopThread("kv-autopilot",
			this.rounds.retrying(Throwable.class, Autopilot::logFailure), (failure) -> {
			});

	/** The poll that the lifecycle has not seen yet. */
	private final AtomicReference<@Nullable ClusterView> unseen = new AtomicReference<>();

	private volatile KvClusterStatus status;

	private volatile KvFormatStatus formats;

	/** Why this build cannot take part in the cluster; {@code null} if it can. */
	private volatile @Nullable UnsupportedFormatException unsupported;

	private volatile String missingMajority = "";

	/**
	 * Whether this member is about to be removed, so that its calls go to another member.
	 */
	private volatile boolean leaving;

	/** The memory budget for responses while this replica has no engine. */
	private final MemoryBudget responses;

	/** Whether the member to which calls would be forwarded has free space. */
	private volatile boolean targetHasSpace;

	/** Blocks on the disk. */
	public Autopilot(CurrentEngine current, RaftProvider raft) {
		PeerOptions peers = requireNonNull(current.options().cluster().peers());
		// Slightly longer than the request timeout of a member.
		Duration timeout = peers.electionTimeout().multipliedBy(2).plusSeconds(6);
		this.current = current;
		DataOpener opener = current.opener();
		KvServerOptions options = current.options();
		this.responses = new MemoryBudget(MemoryPlan.of(options).bytes(MemoryShare.RESPONSES));
		BackupFetch backup = new BackupFetch(
				() -> BackupDriver.of(requireNonNull(options.store().backup())).fetch(DataOpener.backupOwner(options)),
				Clock.system(), DataOpener.FETCHING);
		MemberData files = opener.files(options);
		this.lifecycle = new MemberLifecycle(new PilotedEngine(current, raft),
				(files != null) ? RaftProvider.directory(files) : null, opener.location(options), backup,
				Clock.system());
		this.own = new ReplicaStateService(current, this.lifecycle);
		this.poller = new ReplicaPoller((url) -> {
			TlsOptions tls = current.options().cluster().port().tls();
			return new ReplicaClient(url, tls, (tried, address) -> new ReplicaLink(tried, address,
					current.options().cluster().port().tls(), timeout));
		}, peers.electionTimeout().plusSeconds(1), peers.existing());
		this.routes = new MemberRouter(timeout.minusSeconds(1));
		this.routed = new RoutedKvStore(current::get, this.routes);
		ClusterReport report = new ClusterReport(new ClusterView(List.of(this.own.get()), Map.of(), false));
		this.status = report.status(report.clusterWarnings(List.of()));
		this.formats = report.formats();
	}

	/** Returns the service through which other replicas query this replica's state. */
	public ServerServiceDefinition service() {
		return this.own.bindService();
	}

	/**
	 * Returns the first interceptor for the calls that other replicas pass to this one.
	 */
	public ServerInterceptor admission() {
		return this.own.calls();
	}

	/**
	 * Opens the member if this replica has one, and starts the thread. Called once,
	 * before {@link #act()}. Blocks, but does not wait for a cluster.
	 * @param publish makes {@link #service()} available; called once the data directory
	 * has been read
	 * @throws RuntimeException if the configuration or the data directory is wrong
	 */
	public void start(Runnable publish) {
		this.lifecycle.begin();
		publish.run();
		if (this.lifecycle.own().isEmpty()) {
			enter();
		}
		else {
			this.lifecycle.act(this.rounds.poll(false));
		}
		UnsupportedFormatException refusal = this.unsupported;
		if (refusal != null) {
			throw refusal;
		}
		this.thread.start();
	}

	/** Returns the exception if this build does not support the leader's format level. */
	public @Nullable UnsupportedFormatException unsupported() {
		return this.unsupported;
	}

	private void enter() {
		ClusterView first = pollAtStart();
		try {
			this.lifecycle.act(first);
		}
		catch (MembershipException ex) {
			// The rejection may come from this replica's own cluster, which may have
			// responded too late or changed since the poll. Poll again before failing.
			this.poller.awaitResponses();
			if (pollAtStart().others().noneMatch(ReplicaState::getHasData)) {
				throw ex;
			}
		}
	}

	private ClusterView pollAtStart() {
		ClusterView view = this.rounds.poll(true);
		Place self = view.self().getPlace();
		if (ClusterView.wantsToVote(view.self()) && view.others().anyMatch((other) -> other.getPlace().equals(self))) {
			throw MembershipException.ofDuplicate(self.getName(), self.getPeerUrlsList());
		}
		return view;
	}

	private static void logFailure(Throwable failure) {
		logger.warn("The autopilot could not check the cluster. This is tried again", failure);
	}

	/**
	 * Opens or closes the member if the last poll asks for that. Only called by the
	 * thread that replaces engines. Blocks.
	 */
	public void act() {
		ClusterView view = this.unseen.getAndSet(null);
		try {
			if (view != null) {
				this.lifecycle.act(view);
			}
		}
		catch (RuntimeException ex) {
			this.lifecycle.failed(ex);
		}
	}

	/**
	 * Closes the member if it can be replaced after a failure. Only called by the thread
	 * that replaces engines. Blocks.
	 * @return {@code false} if the failure has another cause
	 */
	public boolean takes(@Nullable Throwable failure) {
		return this.lifecycle.takes(failure);
	}

	/** Whether this replica has a member, even if its engine is being opened again. */
	public boolean isMember() {
		return this.lifecycle.own().open();
	}

	/** Returns the store for the next call of the application. */
	public KvStore store() {
		Engine engine = local();
		return (engine != null) ? engine.embedded() : this.routed;
	}

	/** Whether the next call of a client has to go to another member. */
	public boolean forwards() {
		if (local() != null) {
			return false;
		}
		Engine engine = this.current.get();
		return engine == null || engine.membership().isLearner() || this.routes.find(MemberRouter.ANY) != null;
	}

	/** Returns the engine, unless another member serves the next call better. */
	private @Nullable Engine local() {
		Engine engine = this.leaving ? null : this.own.serving();
		return (engine != null && this.targetHasSpace && !engine.quota().shortage().isEmpty()) ? null : engine;
	}

	/**
	 * Returns why the replicas of the last poll cannot elect a leader; empty if they can.
	 */
	public String missingMajority() {
		return this.missingMajority;
	}

	public MemberRouter routes() {
		return this.routes;
	}

	/** Returns the budget that all responses to the clients of this replica share now. */
	public MemoryBudget responses() {
		Engine engine = this.current.get();
		return (engine != null) ? engine.memory() : this.responses;
	}

	/** Adds the metrics of the cluster. */
	public void register(MetricRegistry registry) {
		registry.gauge("kvserver_cluster_failures_tolerated",
				"How many more voting members can fail before the majority is lost. -1 without a majority.",
				() -> this.status.failuresTolerated());
		registry.gauge("kvserver_cluster_decision_needed",
				"1 if the autopilot has stopped, since its next step could lose writes.",
				() -> this.status.decisionNeeded() ? 1 : 0);
	}

	public KvClusterStatus status() {
		return this.status;
	}

	public KvFormatStatus formats() {
		return this.formats;
	}

	/** Returns why a replica without an engine is not ready; empty if it is. */
	public String reason() {
		KvClusterStatus now = this.status;
		if (now.leaderId() == 0 || this.unsupported != null
				|| (now.decisionNeeded() && this.lifecycle.own().hasData())) {
			return String.join(". ", now.warnings());
		}
		return (now.role() == KvClusterStatus.Role.CLIENT) ? ""
				: explain("This instance is joining the cluster, and passes its calls to the members meanwhile");
	}

	/** Adds the warnings to the reason why a replica is not ready. */
	public String explain(String reason) {
		return Stream.concat(Stream.of(reason), this.status.warnings().stream())
			.filter((each) -> !each.isEmpty())
			.distinct()
			.collect(Collectors.joining(". "));
	}

	/**
	 * Lets the calls of other replicas finish, and sends later ones elsewhere. Blocks.
	 */
	public void drain(Duration grace) throws InterruptedException {
		this.own.calls().drain(grace);
	}

	/** Called after the engine was closed. Blocks. */
	@Override
	public void close() {
		this.routes.close();
		this.lifecycle.close();
		this.poller.stop();
		this.thread.close();
		this.poller.close();
	}

	/** The polling loop of the autopilot thread. */
	private final class Rounds implements Agent {

		private final ClusterWarningLog clusterWarnings = new ClusterWarningLog(System.nanoTime());

		private final LeadershipRule leadership = new LeadershipRule();

		private @Nullable ClusterView last;

		private boolean settled;

		/** Why the last change of members has failed. */
		private String refusal = "";

		private long dueNanos = System.nanoTime();

		@Override
		public int doWork() {
			if (System.nanoTime() - this.dueNanos < 0) {
				return 0;
			}
			boolean changing = false;
			try {
				ClusterView view = poll(false);
				Autopilot.this.unseen.set(view);
				Autopilot.this.current.wakeUp();
				boolean lowOnSpace = SpaceRule.enforce(view, Autopilot.this.current.get());
				this.leadership.enforce(view, Autopilot.this.current.get());
				changing = lead(view) || lowOnSpace || view.leader() == null
						|| Autopilot.this.status.role() == KvClusterStatus.Role.JOINING
						|| (ClusterView.leads(view.self()) && !this.settled);
			}
			finally {
				this.dueNanos = System.nanoTime() + (changing ? SHORT_INTERVAL_NANOS : INTERVAL_NANOS);
			}
			return 0;
		}

		@Override
		public long idleNanos() {
			return Math.max(1, this.dueNanos - System.nanoTime());
		}

		/** Polls the other replicas and publishes the resulting cluster status. */
		ClusterView poll(boolean withOwnUrls) {
			ReplicaState self = Autopilot.this.own.get();
			ClusterView before = this.last;
			boolean withSpares = before == null || before.leader() == null
					|| (ClusterView.leads(self) && !this.settled);
			Set<String> urls = urls(self, withSpares);
			if (!withOwnUrls && self.getVotersCount() > 0) {
				self.getPlace().getPeerUrlsList().forEach(urls::remove);
			}
			ClusterView view = Autopilot.this.poller.poll(self, urls, withSpares);
			this.last = view;
			Autopilot.this.missingMajority = view.missingMajority();
			Autopilot.this.unsupported = view.unsupported(self);
			route(view);
			Autopilot.this.own.update(view);
			ClusterReport report = new ClusterReport(view);
			List<ClusterWarning> own = new ArrayList<>(Autopilot.this.lifecycle.clusterWarnings());
			own.add(ClusterWarning.warning(this.refusal));
			own.add(ClusterWarning.warning(SpaceRule.warning(view)));
			Engine engine = Autopilot.this.current.get();
			if (engine != null) {
				own.add(new ClusterWarning(engine.isRefused() ? Level.ERROR : Level.WARN, engine.heldBack()));
			}
			List<ClusterWarning> all = report.clusterWarnings(own);
			this.settled = report.isSettled();
			Autopilot.this.status = report.status(all);
			Autopilot.this.formats = report.formats();
			this.clusterWarnings.update(view, Autopilot.this.status, all, System.nanoTime());
			return view;
		}

		private Set<String> urls(ReplicaState self, boolean withSpares) {
			Set<String> urls = new HashSet<>();
			self.getMembersList().forEach((member) -> urls.addAll(member.getPeerURLsList()));
			self.getVotersList().forEach((place) -> urls.addAll(place.getPeerUrlsList()));
			if (withSpares) {
				PeerOptions peers = requireNonNull(Autopilot.this.current.options().cluster().peers());
				peers.initialMembers().values().forEach((each) -> urls.addAll(EtcdUrl.ofMember(each)));
				requireNonNull(peers.autopilot()).spares()
					.values()
					.forEach((each) -> urls.addAll(EtcdUrl.ofMember(each)));
			}
			if (this.last != null) {
				this.last.members().forEach((member) -> urls.addAll(member.getPeerURLsList()));
				this.last.replicas()
					.forEach((each) -> each.getVotersList().forEach((place) -> urls.addAll(place.getPeerUrlsList())));
			}
			return urls;
		}

		/**
		 * Updates the forwarding targets. Prefers members that will remain voters, then
		 * members with free space, then the leader.
		 */
		private void route(ClusterView view) {
			ReplicaState leader = view.leader();
			List<ReplicaState> serving = view.others()
				.filter((each) -> Autopilot.this.unsupported == null)
				.filter((each) -> each.getServing() && view.isRelated(each) && view.mayForwardTo(each)
						&& (leader == null || each.getLeaderId() == leader.getMemberId()))
				.sorted(Comparator.comparing(ClusterView::wantsToVote)
					.thenComparing(SpaceRule::hasSpace)
					.thenComparing(ClusterView::leads)
					.reversed())
				.toList();
			List<MemberRouter.Target> targets = new ArrayList<>();
			for (ReplicaState member : serving) {
				ReplicaClient replicaClient = Autopilot.this.poller.of(member);
				if (replicaClient != null) {
					targets.add(new MemberRouter.Target(member.getMemberId(), replicaClient));
				}
			}
			Autopilot.this.routes.update(targets);
			if (leader != null) {
				Autopilot.this.routed.leaderFound(leader.getTerm(),
						view.others()
							.filter((each) -> each.getLeaderId() == leader.getMemberId())
							.flatMap((each) -> Stream.ofNullable(Autopilot.this.poller.of(each)))
							.toList());
			}
			Autopilot.this.targetHasSpace = !serving.isEmpty() && SpaceRule.hasSpace(serving.get(0));
			Autopilot.this.leaving = !ClusterView.wantsToVote(view.self())
					&& serving.stream().anyMatch(ClusterView::wantsToVote);
		}

		/** Takes the next step if this member leads. Returns whether there was one. */
		private boolean lead(ClusterView view) {
			Engine engine = Autopilot.this.current.get();
			this.refusal = "";
			if (engine == null || !ClusterView.leads(view.self())) {
				return false;
			}
			MembershipPlanner plan = new MembershipPlanner(view, (id) -> engine.consensus().peer(id).active());
			plan.lostWrites()
				.ifPresent(
						(replica) -> engine.recover(ClusterView.history(replica), MembershipPlanner.recovery(replica)));
			MembershipPlanner.Step step = MemberChanges.orphanedAlarm(engine).or(plan::next).orElse(null);
			if (step != null) {
				this.refusal = MemberChanges.take(step, engine);
			}
			return step != null;
		}

	}

}
