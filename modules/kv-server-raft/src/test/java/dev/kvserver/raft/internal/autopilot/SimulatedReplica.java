package dev.kvserver.raft.internal.autopilot;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.files.MemberDirectory;
import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.failure.MembershipException;
import dev.kvserver.server.internal.engine.startup.BackupLocationReader;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.SimulatedCrash;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import dev.kvserver.server.internal.store.storage.SimulatedMemberFiles;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.report.KvClusterStatus;

import static java.util.Objects.requireNonNull;

/**
 * A process with the real {@link MemberLifecycle} and files, around a
 * {@link ModelMember}.
 */
final class SimulatedReplica implements MemberLifecycle.Host {

	static final DataLayout LAYOUT = DataLayout.of(Path.of("/data"), null);

	private static final KvServerOptions DEFAULTS = KvServerOptions.builder().dataDirectory(LAYOUT.root()).build();

	final String name;

	final String url;

	private final ClusterSimulation world;

	/** Replicas reach each other if they have the same number. */
	int network;

	int secret;

	/* The volume. */

	SimulatedDisk disk = new SimulatedDisk();

	@Nullable ModelEntry log;

	long term;

	/** The writes that the member knows to be committed. */
	BigInteger applied = BigInteger.ZERO;

	/* The process. */

	@Nullable ModelMember member;

	private @Nullable Running running;

	private KvServerOptions options = DEFAULTS;

	SimulatedReplica(ClusterSimulation world, String name, int network) {
		this.world = world;
		this.name = name;
		this.url = "http://" + name + ":2380";
		this.network = network;
	}

	Member asMember(long id) {
		return Member.newBuilder().setID(id).setName(this.name).addPeerURLs(this.url).build();
	}

	boolean isUp() {
		return this.running != null;
	}

	/** Whether it has a leader, and votes if it should. */
	boolean isReady() {
		KvClusterStatus status = isUp() ? status() : null;
		return status != null && status.leaderId() != 0 && status.role() != KvClusterStatus.Role.JOINING
				&& (this.member == null || this.member.serving);
	}

	boolean reaches(SimulatedReplica other) {
		return other.isUp() && other.network == this.network;
	}

	void start(List<SimulatedReplica> all, int size, @Nullable String forced, List<String> discarded) {
		Map<String, List<String>> voters = new TreeMap<>();
		Map<String, List<String>> spares = new TreeMap<>();
		all.forEach((each) -> ((voters.size() < size) ? voters : spares).put(each.name, List.of(each.url)));
		PeerOptions peers = PeerOptions.builder(voters)
			.autopilot(AutopilotOptions.builder().spares(spares).forcedMember(forced).build())
			.build();
		SimulatedLocation backup = this.world.location;
		this.options = KvServerOptions.builder()
			.name(this.name)
			.store(DEFAULTS.store()
				.toBuilder()
				.backup(backup.used ? backup : null)
				.discardedBranches(discarded)
				.build())
			.cluster(ClusterOptions.builder()
				.peerUrls(List.of(this.url))
				.token("test")
				.port(DEFAULTS.port())
				.peers(peers)
				.build())
			.build();
		BackupOwner self = new BackupOwner(1, "test", this.name, false, null, this.world);
		MemberDirectory files = new MemberDirectory(this.disk, LAYOUT, (directory) -> true);
		BackupLocationReader location = new BackupLocationReader(this.options.store().backup(), self, this.world,
				Runnable::run);
		MemberLifecycle lifecycle = new MemberLifecycle(this, files, location,
				new BackupFetch(() -> backup.fetch(self), this.world, Runnable::run), this.world);
		this.running = new Running(lifecycle, files, location, ReplicaStateService.configured(this.options, 0),
				new HashMap<>());
		run(lifecycle::begin);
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
		return () -> {
			kill();
			this.disk = copy.copy();
			this.log = oldLog;
			this.term = oldTerm;
			this.applied = oldApplied;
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
		StartAction action = this.running.lifecycle.act(view);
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
	public void open(StartParameters startParameters) {
		MemberDirectory files = requireNonNull(this.running).files;
		MemberIdentity identity = files.read().identity();
		if (identity == null) {
			forgetLog();
			identity = identify(startParameters);
			SimulatedMemberFiles.create(this.disk, LAYOUT, identity);
		}
		else if (this.log == null || this.log.removed().contains(identity.memberId())) {
			throw MembershipException.ofRemoved();
		}
		if (startParameters.force()) {
			this.world.rules.onForce(this, files.forcedWithout() != null);
			files.beginForce(Set.of());
		}
		location().forget();
		this.member = new ModelMember(this.world, this, identity, startParameters);
		if (startParameters.restore() != null) {
			this.world.rules.onRestore();
			this.member.apply(this.world.location.restore(asMember(identity.memberId())));
		}
	}

	private MemberIdentity identify(StartParameters startParameters) {
		if (startParameters.existing() == null) {
			return MemberIdentity.of(this.options.cluster());
		}
		long id = startParameters.existing()
			.entrySet()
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
