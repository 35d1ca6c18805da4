package dev.kvserver.raft.internal.autopilot;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Decides whether this replica runs a member, and with which data. It is a pure function
 * of a {@link StartContext}, and the only place where a replica gives up data:
 *
 * <pre>
 *   empty    --&gt; member    the leader has added it, or no replica has data
 *   stored   --&gt; member    unless the leader lacks its writes
 *   member   --&gt; unusable  it was removed, is damaged, or has another history
 *   unusable --&gt; empty     the leader has its writes, or their loss was accepted
 * </pre>
 */
final class StartPolicy {

	/**
	 * How long to wait for starting spare replicas to report whether they have data.
	 * Longer than the JVM caches a failed DNS lookup.
	 */
	private static final Duration SPARES = Duration.ofSeconds(20);

	/** A deposed leader steps down within one election timeout. */
	private static final int ELECTIONS_SUPERSEDED = 3;

	private static final String UNLISTED = "the cluster continues without this member";

	private final StartContext now;

	private final ClusterView view;

	private final ReplicaState self;

	private final @Nullable ReplicaState leader;

	private final EpochHistory history;

	private final PeerOptions peers;

	private StartPolicy(StartContext now) {
		this.now = now;
		this.view = now.view();
		this.self = this.view.self();
		this.leader = this.view.leader();
		this.history = ClusterView.history(this.self);
		this.peers = requireNonNull(now.options().cluster().peers());
	}

	static StartAction of(StartContext now) {
		if (now.view().unsupported(now.view().self()) != null) {
			return StartAction.NONE;
		}
		StartPolicy decision = new StartPolicy(now);
		if (now.own().isEmpty()) {
			return decision.withoutData();
		}
		if (now.own().isUnusable()) {
			return decision.withUnusableData();
		}
		if (decision.isDiscarded() || decision.view.others().anyMatch(decision::hasReplacedThis)) {
			return new StartAction.Leave("another copy of the store takes the place of its own");
		}
		if (now.own().directory().forcing() && decision.self.getLeaderId() == 0 && decision.leader != null) {
			return new StartAction.Leave("the others have a leader, although this member has begun to force a cluster");
		}
		return now.own().open() ? decision.withMember() : decision.withStoredData();
	}

	/** A discarded branch only applies if another replica's history has diverged. */
	private boolean isDiscarded() {
		List<String> branches = this.now.options().store().discardedBranches();
		return this.view.others()
			.map(ClusterView::history)
			.anyMatch((other) -> StartAdmission.discards(branches, this.history, other)
					&& this.history.divergesFrom(other));
	}

	private boolean hasReplacedThis(ReplicaState other) {
		EpochHistory theirs = ClusterView.history(other);
		return ClusterView.leads(other) && theirs.contains(this.history) && !theirs.continues(this.history);
	}

	private StartAction withMember() {
		if (!this.self.getRunning()) {
			return StartAction.NONE;
		}
		if (!this.self.getHasData()) {
			return whileForming();
		}
		if (this.leader != null && this.leader.getMemberId() == this.self.getLeaderId() && hasLostWrites(this.leader)) {
			return new StartAction.Leave("the leader lacks committed writes of this member");
		}
		if (this.now.superseded().compareTo(this.peers.electionTimeout().multipliedBy(ELECTIONS_SUPERSEDED)) > 0) {
			return new StartAction.Leave(UNLISTED);
		}
		return (this.leader == null && this.self.getLeaderId() == 0 && !this.self.getForcing())
				? ForceNewClusterPolicy.of(this.now, StartAction.NONE) : StartAction.NONE;
	}

	/**
	 * Whether the leader lacks writes that this member has committed. A follower may have
	 * applied more than the leader, but its commit index cannot be higher.
	 */
	private boolean hasLostWrites(ReplicaState followed) {
		EpochHistory theirs = ClusterView.history(followed);
		return followed.hasHistory() && !theirs.contains(this.history)
				&& (!this.history.contains(theirs) || (followed.getTerm() == this.self.getTerm()
						&& followed.getCommittedIndex() < this.self.getCommittedIndex()));
	}

	/** Stops bootstrapping a new cluster if an existing cluster is found. */
	private StartAction whileForming() {
		if (this.leader == null) {
			boolean onSpare = this.now.options().store().restore() == null
					&& this.view.others().anyMatch((each) -> each.getHasData() && !this.view.isVoter(each.getPlace()));
			return onSpare ? new StartAction.Leave("a spare instance has data") : StartAction.NONE;
		}
		Member listed = this.view.memberAt(this.self.getPlace());
		boolean expected = listed != null && listed.getID() == this.self.getMemberId() && !MemberLists.hasRun(listed)
				&& this.leader.getClusterId() == this.self.getClusterId();
		return expected ? StartAction.NONE : new StartAction.Leave("the cluster has formed before");
	}

	private StartAction withStoredData() {
		if (this.now.own().directory().forcing()) {
			return new StartAction.Force("it was interrupted in that");
		}
		if (this.leader == null) {
			return ForceNewClusterPolicy.holdsBack(this.now)
					? new StartAction.Wait("This member does not vote while " + this.now.forcedMember()
							+ " may be forcing a cluster, as " + ForceNewClusterPolicy.OPTION + " says", false)
					: new StartAction.Resume("it has data", false);
		}
		long id = this.self.getMemberId();
		boolean replaceable = mayReplace(this.leader);
		// A leader that knows this member would overwrite its log or reject it.
		if (!replaceable && ClusterView.knows(this.leader, id)) {
			return keep(this.leader);
		}
		boolean listed = ClusterView.lists(this.leader, id);
		if (replaceable && !listed && this.now.forcedMember() != null && this.now.own().directory().belongsToMember()) {
			return new StartAction.Leave(UNLISTED);
		}
		return new StartAction.Resume("it has data",
				listed && this.now.options().store().discardedBranches().isEmpty());
	}

	/**
	 * The data stays in place while there is no leader, since it may be the last copy.
	 */
	private StartAction withUnusableData() {
		String defect = this.now.own().defect();
		if (this.leader != null && mayReplace(this.leader)) {
			Member listed = this.view.memberAt(this.self.getPlace());
			return (listed == null || (!MemberLists.hasRun(listed) && listed.getID() != this.self.getMemberId()))
					? new StartAction.SetAside(defect, !ClusterView.history(this.leader).continues(this.history))
					: new StartAction.Release(defect);
		}
		if (isDiscarded()) {
			return new StartAction.Yield(
					"This instance gives up its writes as configured, when the other copy has a leader");
		}
		return (this.leader != null) ? keep(this.leader)
				: ForceNewClusterPolicy.of(this.now,
						new StartAction.Wait(
								"The data of this member cannot be used: " + defect
										+ ". It is kept, and the member is replaced when the others have a leader",
								false));
	}

	private boolean mayReplace(ReplicaState other) {
		return !other.hasHistory() || ClusterView.history(other).contains(this.history);
	}

	/**
	 * Keeps the data and stays out of the cluster. If the histories have diverged,
	 * {@link ClusterReport} describes the operator's choices.
	 */
	private StartAction keep(ReplicaState other) {
		EpochHistory theirs = ClusterView.history(other);
		return new StartAction.Refuse(("This member keeps its data %s, and stays out of the cluster, since the "
				+ "leader %s lacks writes that it has committed")
			.formatted(ClusterView.describe(this.self), ClusterView.describe(other))
				+ (this.history.divergesFrom(theirs) ? "" : ". Nothing is lost while you wait. To give them up, set "
						+ StartAdmission.discardOption(this.history.branch(theirs))),
				false);
	}

	private StartAction withoutData() {
		if (!ClusterView.wantsToVote(this.self)) {
			return StartAction.NONE;
		}
		if (this.leader != null) {
			Member listed = this.view.memberAt(this.self.getPlace());
			// A client can have added this member with other names for its addresses.
			boolean added = (listed != null) ? !MemberLists.hasRun(listed)
					: this.peers.existing() && !this.view.members().stream().allMatch(MemberLists::hasRun);
			return added ? new StartAction.Join("the leader has added it", this.view.members()) : StartAction.NONE;
		}
		if (this.now.isForcedMember()) {
			return new StartAction.Refuse(
					ForceNewClusterPolicy.OPTION + " names this instance, but it has no data, so no cluster "
							+ "is forced. Name one that has data. To start a new cluster, remove the option",
					false);
		}
		String blocker = blocker();
		if (!blocker.isEmpty()) {
			return new StartAction.Wait("This instance has no data, and " + blocker, false);
		}
		String reason = "no instance has data";
		if (restoresBackup()) {
			return admitted(StartAdmission.ofTakeOver(this.now.location()), new StartAction.Restore(reason));
		}
		StoreOptions store = this.now.options().store();
		StartAction form = new StartAction.Form(reason);
		if (store.restoresBackup()) {
			return form;
		}
		// Restored data is compared with the backup location later, once it has been
		// opened.
		return admitted(StartAdmission.withoutData(this.now.location()),
				(store.restore() != null) ? form : admitted(this.now.admission(false), form));
	}

	/** Returns the action, unless the backup location check is pending or failed. */
	static StartAction admitted(StartAdmission admission, StartAction action) {
		if (admission instanceof StartAdmission.Pending pending) {
			return new StartAction.Wait(pending.reason(), true);
		}
		return (admission instanceof StartAdmission.Refused refused) ? new StartAction.Refuse(refused.message(), true)
				: action;
	}

	/** Returns why this replica must not take part in a new cluster. */
	private String blocker() {
		String holders = ClusterView.names(this.view.others().filter(ReplicaState::getHasData));
		if (!holders.isEmpty()) {
			return "forms no new cluster, since there is data on " + holders;
		}
		for (Place voter : this.self.getVotersList()) {
			if (restoresBackup() && !voter.equals(this.self.getPlace())
					&& this.view.pollFailure(voter.getPeerUrlsList()) != null) {
				return "restores no backup until it knows that " + voter.getName() + " has none either";
			}
		}
		// With several voters, the voters wait for each other, and by then the DNS names
		// of all pods resolve. A single voter must wait for unresolved spares itself.
		boolean alone = this.self.getVotersCount() == 1;
		for (Place spare : this.self.getSparesList()) {
			ClusterView.PollFailure pollFailure = this.view.pollFailure(spare.getPeerUrlsList());
			if (!this.view.withSpares() || (pollFailure != null && (pollFailure.isRefusal()
					|| ((alone || !pollFailure.unknownHost()) && this.now.uptime().compareTo(SPARES) < 0)))) {
				return "waits to learn whether " + spare.getName() + " has any";
			}
		}
		return "";
	}

	/**
	 * Whether this is the voter that looks for a backup. The other voters wait for it as
	 * they do when any new cluster forms, and join it if it has found a backup.
	 */
	private boolean restoresBackup() {
		return this.now.options().store().restoresBackup()
				&& this.now.options().name().equals(Collections.min(this.peers.initialMembers().keySet()));
	}

}
