package dev.kvserver.raft.internal.autopilot;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

import dev.kvserver.backup.BackupOptions;
import dev.kvserver.backup.internal.SteppedBackups;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.raft.internal.files.HistoryFile;
import dev.kvserver.server.internal.engine.startup.BackupLocationReader;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.SimulatedMemberFiles;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

import static java.util.Objects.requireNonNull;

/**
 * The open member of a {@link SimulatedReplica}. Raft is reduced to this: a majority
 * elects a member whose log is not behind, and commits at once. Like the real one, a
 * member stops if it was removed, or if a leader would overwrite its log.
 */
final class ModelMember {

	final SimulatedReplica replica;

	final MemberIdentity identity;

	final HistoryFile file;

	private final ClusterSimulation world;

	private final DataStart start;

	private final boolean joining;

	@Nullable ModelMember leader;

	/** Whether it has had a leader, and has passed the admission. */
	boolean serving;

	/** Why it has not passed. */
	ClusterWarning heldBack = ClusterWarning.warning("");

	private final @Nullable SteppedBackups backups;

	ModelMember(ClusterSimulation world, SimulatedReplica replica, MemberIdentity identity, DataStart start,
			boolean joining) {
		this.world = world;
		this.replica = replica;
		this.identity = identity;
		this.start = start;
		this.joining = joining;
		this.file = new HistoryFile(replica.disk, SimulatedReplica.LAYOUT.path(DataFile.HISTORY), replica);
		RestoreOptions restore = start.restore();
		this.backups = (replica.options().store().backup() instanceof BackupOptions options) ? new SteppedBackups(
				options, new ModelJournal(this, replica.owner(), (restore != null) ? restore.backup() : null)) : null;
	}

	long id() {
		return this.identity.memberId();
	}

	ModelEntry last() {
		return requireNonNull(this.replica.log);
	}

	boolean isForced() {
		return this.start.forced();
	}

	boolean leads() {
		return equals(this.leader) && equals(this.replica.member);
	}

	/** Returns the members of its cluster that accept its connections, and itself. */
	private List<ModelMember> peers() {
		List<ModelMember> peers = new ArrayList<>();
		for (SimulatedReplica other : this.world.replicas) {
			ModelMember peer = other.member;
			if (peer != null && this.replica.reaches(other) && other.secret == this.replica.secret
					&& peer.identity.clusterId() == this.identity.clusterId() && knowsAddressOf(peer)) {
				peers.add(peer);
			}
		}
		return peers;
	}

	/** A member tries the listed address of another one, and the one for its name. */
	private boolean knowsAddressOf(ModelMember peer) {
		Member listed = (this.replica.log != null) ? last().member(peer.id()) : null;
		PeerOptions peers = requireNonNull(this.replica.options().cluster().peers());
		return equals(peer) || listed == null || listed.getPeerURLsList().contains(peer.replica.url)
				|| peers.initialMembers().containsKey(listed.getName())
				|| requireNonNull(peers.autopilot()).spares().containsKey(listed.getName());
	}

	private boolean hasLeader() {
		return this.leader != null && this.leader.leads() && this.replica.reaches(this.leader.replica)
				&& this.leader.last().member(id()) != null;
	}

	void step() {
		if (leads()) {
			replicate();
		}
		else if (!hasLeader()) {
			this.leader = null;
			campaign();
		}
		if (hasLeader() && equals(this.replica.member)) {
			ModelMember current = requireNonNull(this.leader);
			Member listed = requireNonNull(current.last().member(id()));
			if (!MemberLists.hasRun(listed)) {
				current.commit((entry) -> entry.with(listed.toBuilder().setName(this.replica.name).build()));
			}
			if (!this.serving && current.replicate() && equals(this.replica.member)) {
				admit(current);
			}
		}
	}

	private void campaign() {
		List<ModelMember> peers = peers();
		if (this.replica.log == null) {
			ClusterOptions configured = this.replica.options().cluster();
			List<Member> initial = MemberLists.initial(requireNonNull(configured.peers()), configured.token());
			RestoreOptions restore = this.start.restore();
			if (this.joining || peers.stream()
				.filter((each) -> each.replica.log == null && Objects.equals(each.start.restore(), restore))
				.count() < initial.size()) {
				return;
			}
			long id = this.world.random.nextLong();
			List<Member> members = initial.stream().map((each) -> each.toBuilder().clearName().build()).toList();
			apply((restore != null) ? ModelEntry.restored(id, this.world.location.file(restore.from()), members)
					: ModelEntry.first(id, members));
		}
		if (this.start.forced() && !this.serving) {
			apply(last().inTerm(++this.replica.term, this.world.random.nextLong(), true)
				.without((id) -> id != id())
				.with(this.replica.asMember(id())));
			this.leader = this;
			return;
		}
		if (peers.stream().anyMatch((each) -> each.replica.log != null && each.last().removed().contains(id()))) {
			this.replica.fail(MembershipException.ofRemoved());
			return;
		}
		peers.removeIf(
				(each) -> each.hasLeader()
						|| (each.replica.log != null
								? each.last().logId() != last().logId() || last().isBehind(each.last())
										|| this.file.history().hasForkedFrom(each.file.history())
								: hasLostItsLog(each)));
		Member self = last().member(id());
		if (self != null && !self.getIsLearner() && last().isMajority(peers)) {
			this.replica.term = 1 + peers.stream().mapToLong((each) -> each.replica.term).max().orElseThrow();
			this.leader = this;
			commit((entry) -> entry.inTerm(this.replica.term, this.world.random.nextLong(), false));
		}
	}

	private boolean hasLostItsLog(ModelMember peer) {
		Member listed = last().member(peer.id());
		return peer.replica.log == null && listed != null && MemberLists.hasRun(listed);
	}

	/** Returns whether this member still leads a majority. */
	boolean replicate() {
		if (!leads()) {
			return false;
		}
		List<ModelMember> followers = new ArrayList<>();
		for (ModelMember peer : peers()) {
			if (last().member(peer.id()) != null) {
				peer.replica.run(() -> {
					if (accepts(peer)) {
						peer.leader = this;
						peer.apply(last());
						followers.add(peer);
					}
				});
			}
		}
		if (last().member(id()) == null || !last().isMajority(followers)) {
			this.leader = null;
		}
		return leads();
	}

	private boolean accepts(ModelMember peer) {
		ModelEntry theirs = peer.replica.log;
		if (peer.isForced() && !equals(peer) && peer.leader == null && !peer.serving) {
			// It has abandoned the others when it was opened.
			return false;
		}
		if (theirs != null && (theirs.removed().contains(id()) || (!equals(peer.leader) && peer.hasLeader()
				&& (theirs.logId() != last().logId() || peer.replica.term >= this.replica.term)))) {
			return false;
		}
		if (theirs != null && theirs.logId() == last().logId() && peer.replica.term > this.replica.term) {
			this.replica.term = peer.replica.term;
		}
		boolean fits = (theirs != null) ? theirs.logId() == last().logId() && last().follows(theirs)
				: !hasLostItsLog(peer);
		if (!fits) {
			peer.replica.fail(MembershipException.ofOtherHistory("the leader has another log"));
		}
		return fits;
	}

	/** Returns whether the entry was acknowledged. */
	boolean commit(UnaryOperator<ModelEntry> change) {
		if (!replicate()) {
			return false;
		}
		this.replica.log = change.apply(last());
		return replicate();
	}

	void apply(ModelEntry entry) {
		boolean first = this.replica.log == null;
		this.replica.log = entry;
		if (first) {
			if (entry.previous() == null) {
				this.world.rules.onImport(entry);
			}
			this.replica.journalStart = entry.lastChange().index();
			SimulatedMemberFiles.promise(this.replica.disk, SimulatedReplica.LAYOUT, this.identity);
		}
		this.replica.term = Math.max(this.replica.term, entry.term());
		this.file.write(entry.position());
		this.replica.applied = entry.writes();
	}

	/** Does what the check at the start of an engine does. */
	private void admit(ModelMember current) {
		BackupLocationReader location = this.replica.location();
		location.refresh();
		boolean recovering = isForced() || last().isRecoveryDue();
		StartAdmission admission = this.start.admitted() ? new StartAdmission.Granted()
				: StartAdmission.of(last().history(), Instant.EPOCH, recovering,
						this.replica.options().store().discardedBranches(), location.view());
		this.heldBack = ClusterWarning.warning("");
		if (admission instanceof StartAdmission.Refused refused) {
			this.heldBack = new ClusterWarning(Level.ERROR, refused.message());
			this.world.rules.onRefusal(this.replica, refused.message());
		}
		this.serving = (admission instanceof StartAdmission.Recovery recovery) ? current.recover(recovery)
				: admission instanceof StartAdmission.Granted;
		if (this.serving && !this.start.admitted()) {
			this.world.trace(this.replica.name + " serves " + last().writes().toString(2));
			this.world.rules.onAdmission(this, recovering);
		}
	}

	/** Runs what is due of the backups. Returns whether it answers for a timeline. */
	boolean backUp() {
		if (this.backups == null || !this.serving) {
			return false;
		}
		String before = this.backups.timeline();
		if (this.world.random.nextInt(4) < (leads() ? 3 : 1) && this.backups.archive() && leads()) {
			this.world.rules.onRound(this, this.backups);
			if (this.world.random.nextInt(4) != 0) {
				this.backups.snapshot();
			}
		}
		boolean answers = leads() && this.backups.answerProbe() && ownsTimeline();
		if (!before.equals(this.backups.timeline())) {
			this.world.trace(this.replica.name + " is in the timeline " + this.backups.timeline());
		}
		return answers;
	}

	/** Returns the name of its timeline, or nothing. */
	String timeline() {
		return (this.backups != null) ? this.backups.timeline() : "";
	}

	/** Whether others can see that it runs. */
	boolean ownsTimeline() {
		return leads() && this.world.location.access == SimulatedLocation.Access.FULL
				&& this.world.location.timelines().contains(timeline());
	}

	/** A leader hands over before its backups close, unless it is alone. */
	void stop() {
		if (this.replica.log != null && last().members().size() > 1) {
			this.leader = null;
		}
		if (this.backups != null && this.serving && this.backups.stop()) {
			this.world.rules.onStop(this);
		}
	}

	boolean recover(StartAdmission.Recovery recovery) {
		return commit((entry) -> entry
			.recover(recovery.request(entry.history(), this.world.random.nextLong(), this.replica.now())));
	}

	/** Does what the autopilot of a leader does. */
	void lead(ClusterView view) {
		MembershipPlanner plan = new MembershipPlanner(view,
				(id) -> peers().stream().anyMatch((each) -> each.id() == id));
		plan.lostWrites().ifPresent((lost) -> recover(MembershipPlanner.recovery(lost)));
		plan.next().ifPresent((step) -> commit((entry) -> switch (step.action()) {
			case ADD -> entry.with(step.member()
				.toBuilder()
				.clearName()
				.setID(this.world.random.nextLong())
				.setIsLearner(true)
				.build());
			case PROMOTE -> entry.with(step.member().toBuilder().setIsLearner(false).build());
			case REMOVE -> entry.without((id) -> id == step.member().getID());
			case UPDATE -> entry.with(step.member());
			case DISARM -> throw new AssertionError(step);
		}));
	}

	void describe(ReplicaState.Builder state) {
		state.setRunning(true).setClusterId(this.identity.clusterId()).setMemberId(id()).setTerm(this.replica.term);
		if (this.replica.log != null) {
			boolean led = this.serving && hasLeader();
			state.setHasData(true)
				.setHistory(this.file.history().epochs())
				.setCurrent(led)
				.setLeaderId(led ? requireNonNull(this.leader).id() : 0)
				.setAppliedIndex(last().index())
				.addAllMembers(last().members())
				.addAllRemovedIds(last().removed());
		}
	}

}
