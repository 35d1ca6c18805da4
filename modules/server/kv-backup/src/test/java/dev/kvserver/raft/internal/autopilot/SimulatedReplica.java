package dev.kvserver.raft.internal.autopilot;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import dev.kvserver.api.Clock;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.files.MemberDirectory;
import dev.kvserver.server.internal.engine.startup.BackupLocationReader;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.SimulatedCrash;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import dev.kvserver.server.internal.store.storage.SimulatedMemberFiles;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.report.KvClusterStatus;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * A process with the real {@link MemberLifecycle}, files and a clock of its own, around a
 * {@link ModelMember}.
 */
final class SimulatedReplica implements MemberLifecycle.Host, Clock {

	static final DataLayout LAYOUT = DataLayout.of(Path.of("/data"), null);

	private static final Duration MAX_SKEW = Duration.ofSeconds(1);

	private static final KvServerOptions DEFAULTS = KvServerOptions.builder().dataDirectory(LAYOUT.root()).build();

	final String name;

	private final ClusterSimulation world;

	/** Replicas reach each other if they have the same number. */
	int network;

	int secret;

	String url;

	/** How far the time of day is wrong, in addition to its constant skew. */
	Duration clockError = Duration.ZERO;

	private final Duration skew;

	private final long nanosOffset;

	/* The volume. */

	SimulatedDisk disk = new SimulatedDisk();

	@Nullable ModelEntry log;

	long term;

	/** The writes that the member knows to be committed. */
	BigInteger applied = BigInteger.ZERO;

	/** The index after which the member has the changes for its backups. */
	long journalStart;

	/* The process. */

	/** When it has started, by the clock of the simulation. */
	long startNanos;

	/** When it has last decided, by the same clock. */
	long previousStepNanos;

	/** Whether it was refused because the location has a living owner. */
	boolean sawOwner;

	@Nullable ModelMember member;

	private @Nullable Running running;

	private KvServerOptions options = DEFAULTS;

	SimulatedReplica(ClusterSimulation world, String name, int network) {
		this.world = world;
		this.name = name;
		this.url = "http://" + name + ":2380";
		this.network = network;
		this.skew = Duration.ofMillis(world.random.nextLong(-MAX_SKEW.toMillis(), MAX_SKEW.toMillis()));
		this.nanosOffset = world.random.nextLong();
	}

	@Override
	public long nanoTime() {
		return this.world.nanoTime() + this.nanosOffset;
	}

	@Override
	public Instant now() {
		return this.world.now().plus(this.skew).plus(this.clockError);
	}

	/** Ends the process, and gives the next one another address. */
	void move() {
		stop();
		this.url = this.url.replace(":2380", ".new:2380");
	}

	Member asMember(long id) {
		return Member.newBuilder().setID(id).setName(this.name).addPeerURLs(this.url).build();
	}

	boolean isUp() {
		return this.running != null;
	}

	/** Returns the writes that a replica which runs knows to be committed. */
	BigInteger writes() {
		return requireNonNull(this.running).lifecycle.own().isEmpty() ? BigInteger.ZERO : this.applied;
	}

	long clusterId() {
		return state().getClusterId();
	}

	boolean reaches(SimulatedReplica other) {
		return other.isUp() && other.network == this.network;
	}

	void start(PeerOptions peers, StoreOptions.Builder store) {
		SimulatedLocation backups = this.world.location;
		BackupOptions backup = backups.options(this);
		this.options = KvServerOptions.builder()
			.name(this.name)
			.store(store.dataDirectory(LAYOUT.root()).backup(backups.used ? backup : null).build())
			.cluster(ClusterOptions.builder()
				.peerUrls(List.of(this.url))
				.token("test")
				.port(DEFAULTS.port())
				.peers(peers)
				.build())
			.build();
		BackupOwner self = owner();
		MemberDirectory files = new MemberDirectory(this.disk, LAYOUT, (directory) -> true);
		BackupLocationReader location = new BackupLocationReader(this.options.store().backup(), self, this,
				Runnable::run);
		MemberLifecycle lifecycle = new MemberLifecycle(this, files, location,
				new BackupFetch(() -> backups.fetch(backup, self), this, Runnable::run), this);
		this.running = new Running(lifecycle, files, location, ReplicaStateService.configured(this.options, 0),
				new HashMap<>());
		this.startNanos = this.world.nanoTime();
		this.sawOwner = false;
		run(lifecycle::begin);
	}

	BackupOwner owner() {
		return new BackupOwner(1, "test", this.name, false, null, this);
	}

	/** Ends the process in order. */
	void stop() {
		if (this.member != null) {
			this.member.stop();
		}
		kill();
	}

	void kill() {
		this.running = null;
		this.member = null;
		this.disk = this.disk.afterKill();
	}

	/** Returns what puts a copy of the current volume back. */
	Runnable copyVolume() {
		SimulatedDisk copy = this.disk.copy();
		ModelEntry oldLog = this.log;
		long oldTerm = this.term;
		BigInteger oldApplied = this.applied;
		long oldJournalStart = this.journalStart;
		return () -> {
			kill();
			this.disk = copy.copy();
			this.log = oldLog;
			this.term = oldTerm;
			this.applied = oldApplied;
			this.journalStart = oldJournalStart;
		};
	}

	void wipe() {
		kill();
		this.disk = new SimulatedDisk();
		forgetLog();
	}

	private void forgetLog() {
		this.log = null;
		this.term = 0;
		this.applied = BigInteger.ZERO;
	}

	/** Runs a step in which the process can crash. */
	void run(Runnable step) {
		try {
			step.run();
		}
		catch (SimulatedCrash ex) {
			this.world.trace(this.name + " crashes");
			kill();
		}
		catch (MembershipException ex) {
			requireNonNull(this.running).lifecycle.failed(ex);
		}
	}

	void fail(MembershipException reason) {
		this.world.trace(this.name + " fails: " + reason.problem());
		requireNonNull(this.running).lifecycle.takes(reason);
	}

	BackupLocationReader location() {
		return requireNonNull(this.running).location;
	}

	/** One round of Raft and of the autopilot. */
	void step() {
		if (this.member != null) {
			this.member.step();
		}
		if (this.running == null) {
			return;
		}
		ClusterView view = view();
		long beginNanos = this.world.nanoTime();
		StartAction action = this.running.lifecycle.act(view);
		this.previousStepNanos = beginNanos;
		if (action instanceof StartAction.Refuse) {
			this.world.rules.onRefusal(this, action.reason());
		}
		if (!(action instanceof StartAction.Wait || action instanceof StartAction.Refuse)) {
			this.world.trace(this.name + " " + action.getClass().getSimpleName() + ": " + action.reason());
			this.world.rules.onAction(this, action);
		}
		else if (this.member != null && ClusterView.leads(view.self())) {
			this.member.lead(view);
		}
	}

	private ReplicaState state() {
		Running process = requireNonNull(this.running);
		ReplicaState.Builder state = process.configured.toBuilder().setLastRead(true);
		process.lifecycle.describe(state);
		if (this.log != null && state.getHasData()) {
			state.setLastTerm(this.log.term()).setLastIndex(this.log.index()).setLogId(this.log.logId());
			state.setCommittedIndex(this.log.index());
		}
		if (this.member != null) {
			this.member.describe(state);
		}
		return state.build();
	}

	private ClusterView view() {
		List<ReplicaState> states = new ArrayList<>(List.of(state()));
		Map<String, ClusterView.PollFailure> silent = new TreeMap<>();
		Map<String, Long> heard = requireNonNull(this.running).heardNanos;
		long nowNanos = this.world.nanoTime();
		Set<String> former = new TreeSet<>();
		for (SimulatedReplica other : this.world.clusterOf(this)) {
			long heardNanos = reaches(other) ? nowNanos : heard.getOrDefault(other.url, nowNanos);
			heard.put(other.url, heardNanos);
			if (!reaches(other) || other.secret != this.secret) {
				silent.put(other.url,
						new ClusterView.PollFailure("no state",
								reaches(other) ? ClusterView.Cause.REFUSAL : ClusterView.Cause.UNREACHABLE,
								Duration.ofNanos(nowNanos - heardNanos)));
			}
			else if (!other.equals(this)) {
				states.add(other.state());
			}
		}
		new ClusterView(states, silent, true).members().forEach((each) -> former.addAll(each.getPeerURLsList()));
		states.get(0).getMembersList().forEach((each) -> former.addAll(each.getPeerURLsList()));
		this.world.clusterOf(this).forEach((each) -> former.remove(each.url));
		for (String address : former) {
			silent.put(address, new ClusterView.PollFailure("no address", ClusterView.Cause.UNKNOWN_HOST,
					Duration.ofNanos(nowNanos - heard.computeIfAbsent(address, (absent) -> nowNanos))));
		}
		return new ClusterView(states, silent, true);
	}

	KvClusterStatus status() {
		List<ClusterWarning> own = new ArrayList<>(requireNonNull(this.running).lifecycle.clusterWarnings());
		if (this.member != null) {
			own.add(this.member.heldBack);
		}
		ClusterReport report = new ClusterReport(view());
		return report.status(report.clusterWarnings(own));
	}

	@Override
	public KvServerOptions options() {
		return this.options;
	}

	@Override
	public void open(DataStart start, @Nullable Map<String, List<String>> existing) {
		MemberDirectory files = requireNonNull(this.running).files;
		MemberIdentity identity = files.read().identity();
		if (identity == null) {
			forgetLog();
			identity = identify(existing);
			SimulatedMemberFiles.create(this.disk, LAYOUT, identity);
		}
		else if (this.log == null || this.log.removed().contains(identity.memberId())) {
			throw MembershipException.ofRemoved();
		}
		if (start.forced()) {
			this.world.rules.onForce(this, files.forcedWithout() != null);
			files.beginForce(Set.of());
		}
		location().forget();
		this.member = new ModelMember(this.world, this, identity, start, existing != null);
		RestoreOptions restore = start.restore();
		if (restore != null && restore.backup() != null) {
			SimulatedLocation.SnapshotFile file = this.world.location.file(restore.from());
			this.world.rules.onRestore(this, file);
			this.member
				.apply(ModelEntry.restored(this.world.random.nextLong(), file, List.of(asMember(identity.memberId()))));
		}
	}

	private MemberIdentity identify(@Nullable Map<String, List<String>> existing) {
		if (existing == null) {
			return MemberIdentity.of(this.options.cluster());
		}
		long id = existing.entrySet()
			.stream()
			.filter((each) -> each.getValue().contains(this.url))
			.mapToLong((each) -> Long.parseUnsignedLong(each.getKey(), 16))
			.findAny()
			.orElseThrow();
		return new MemberIdentity(
				this.world.leaders().filter((each) -> each.last().member(id) != null).findAny().orElseThrow().identity
					.clusterId(),
				id);
	}

	@Override
	public void leave() {
		this.member = null;
	}

	private record Running(MemberLifecycle lifecycle, MemberDirectory files, BackupLocationReader location,
			ReplicaState configured, Map<String, Long> heardNanos) {
	}

}
