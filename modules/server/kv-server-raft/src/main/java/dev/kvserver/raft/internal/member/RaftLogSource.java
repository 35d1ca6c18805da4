package dev.kvserver.raft.internal.member;

import java.util.Set;

import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.raft.internal.RaftConsensus;
import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.files.MemberDirectory;
import dev.kvserver.raft.internal.peer.ClusterMember;
import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.DirectoryOpener;
import dev.kvserver.server.internal.engine.startup.LogSource;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.engine.startup.OwnLog;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.support.loop.AgentRunner;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import static java.util.Objects.requireNonNull;

/**
 * The log of a member of a cluster, which Raft replicates. Each engine has its own
 * instance.
 */
public final class RaftLogSource implements LogSource {

	private static final Logger logger = LimitedLogger.withoutLimits(RaftLogSource.class);

	private final RaftProvider provider;

	private final PeerOptions peers;

	private @Nullable MemberDirectoryOpener directory;

	/** Removes compacted revisions; none before the consensus is opened. */
	private @Nullable AgentRunner remover;

	/** The options have the members to start from. */
	public RaftLogSource(RaftProvider provider, PeerOptions peers) {
		this.provider = provider;
		this.peers = peers;
	}

	@Override
	public DirectoryOpener directory(DirectoryOpener.Context context) {
		this.directory = new MemberDirectoryOpener(context, this.peers, isForced(context.start()));
		return this.directory;
	}

	/** With the autopilot, only its own decision forces a new cluster. */
	private boolean isForced(DataStart start) {
		return (this.peers.autopilot() != null) ? start.forced() : this.peers.forceNewCluster();
	}

	/** Ignores the other members if a new cluster is forced. */
	@Override
	public Membership members(KvServerOptions options, OpenedData data) {
		Membership members = (data.log() != null) ? OwnLog.INSTANCE.members(options, data)
				: Membership.loadOfCluster(data.storage(), data.memberId(),
						MemberLists.initial(this.peers, options.cluster().token()), options.version());
		members.requireMember();
		members.requireOwnUrls(options.name(), options.cluster().peerUrls());
		MemberDirectory files = RaftProvider.directory(requireNonNull(data.files()));
		if (isForced(data.start())) {
			force(members, files);
		}
		else {
			files.endForce();
		}
		return members;
	}

	/** Forces only once while the option is set, or members added since would be lost. */
	private static void force(Membership members, MemberDirectory files) {
		Set<Long> others = members.others();
		Set<Long> before = files.forcedWithout();
		if (before == null) {
			files.beginForce(others);
		}
		else {
			others.removeIf((id) -> !before.contains(id) || members.member(id) == null);
			if (others.isEmpty()) {
				logger.warn("A new cluster was already forced, so the option has no effect now. "
						+ "Remove it. It only works again after a start without it");
				return;
			}
		}
		members.abandon(others);
	}

	/** A single server that becomes the first member replays its own log first. */
	@Override
	public Consensus open(ConsensusParts parts) {
		KvServerOptions options = parts.options();
		OpenedData data = parts.data();
		MemberDirectoryOpener opened = requireNonNull(this.directory);
		opened.record(parts.state().epochs());
		Log own = data.log();
		if (own != null) {
			own.replay(parts.appliedIndex(), parts.apply()::apply);
			data.storage().flush();
		}
		MemberStateMachine state = new MemberStateMachine(parts, opened::acknowledged);
		state.verifyAfterDamage();
		this.remover = parts.scheduler().blocking("kv-compaction", state);
		parts.apply().onCompacting(this.remover::wakeUp);
		DataLayout layout = requireNonNull(data.files()).layout();
		return this.provider.open(new ClusterMember(data.identity(), options.version(), data.format(),
				this.peers.toBuilder().forceNewCluster(parts.state().membership().isForced()).build(),
				options.cluster().port().tls(), layout.consensus(), layout.path(DataFile.SNAPSHOT), opened.progress(),
				parts.disk().disk(), parts.limits(), MemoryPlan.of(options).bytes(MemoryShare.REPLICATION),
				options.clock()), state);
	}

	@Override
	public MemberTasks tasks(MemberTasks.Context context) {
		return new RaftTasks(context, (RaftConsensus) context.consensus(), this.peers, requireNonNull(this.remover));
	}

	@Override
	public SpaceAuthority spaceAuthority() {
		return (this.peers.autopilot() != null) ? SpaceAuthority.LEADER : SpaceAuthority.EACH_MEMBER;
	}

}
