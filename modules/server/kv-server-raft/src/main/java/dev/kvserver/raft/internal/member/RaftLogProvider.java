package dev.kvserver.raft.internal.member;

import java.util.Set;
import java.util.function.Supplier;

import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.raft.internal.RaftConsensus;
import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.files.HistoryFile;
import dev.kvserver.raft.internal.files.MemberDirectory;
import dev.kvserver.raft.internal.files.ProgressFiles;
import dev.kvserver.raft.internal.peer.ClusterMember;
import dev.kvserver.raft.internal.snapshot.ReceivedSnapshot;
import dev.kvserver.server.internal.engine.LogContext;
import dev.kvserver.server.internal.engine.LogProvider;
import dev.kvserver.server.internal.engine.OpenedLog;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.SpaceAuthority;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.DirectoryOpener;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.support.loop.AgentRunner;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import org.slf4j.Logger;

/** The log of a member of a cluster, which Raft replicates. */
public final class RaftLogProvider implements LogProvider {

	private static final Logger logger = LimitedLogger.withoutLimits(RaftLogProvider.class);

	private final RaftProvider raft;

	private final PeerOptions peers;

	/** Creates the provider. {@code peers} lists the initial members. */
	public RaftLogProvider(RaftProvider raft, PeerOptions peers) {
		this.raft = raft;
		this.peers = peers;
	}

	@Override
	public boolean supportsRestore() {
		return true;
	}

	@Override
	public OpenedLog open(LogContext context) {
		DirectoryOpener.Context location = context.directory();
		MemberData files = location.files();
		MemberDirectoryOpener opener = new MemberDirectoryOpener(location, this.peers, isForced(context.start()));
		DirectoryOpener.Opened opened = opener.open();
		DataDirectory directory = opened.directory();
		Log ownLog = opener.hasOwnLog(directory) ? opener.openOwnLog(opened) : null;
		if (ownLog == null) {
			// Marks the data as belonging to a cluster member.
			files.disk().createDirectories(files.layout().consensus());
		}
		directory.complete();
		boolean received = ReceivedSnapshot.find(directory.snapshotDirectory()) != null;
		ProgressFiles progress = context.closer().add(ProgressFiles.of(directory, files.layout(), received));
		ConsensusParts parts = context.load(opened.data(), members(context.options(), opened.data(), ownLog != null));
		if (isForced(context.start())) {
			force(parts.state().membership(), RaftProvider.directory(files));
		}
		else {
			RaftProvider.directory(files).endForce();
		}
		Supplier<EpochHistory> acknowledged = () -> EpochHistory.BLANK;
		if (this.peers.autopilot() != null) {
			acknowledged = recordHistory(context, files, parts)::history;
		}
		else {
			opener.deleteHistory();
		}
		if (ownLog != null) {
			// A single server becomes the first member.
			ownLog.replay(parts.appliedIndex(), parts.apply()::apply);
			opened.data().storage().flush();
		}
		return openConsensus(context, parts, describe(parts, files, progress), acknowledged);
	}

	/**
	 * Whether to force a new cluster. With the autopilot, the option alone does not force
	 * one: the autopilot decides.
	 */
	private boolean isForced(DataStart start) {
		return (this.peers.autopilot() != null) ? start.forced() : this.peers.forceNewCluster();
	}

	private Membership members(KvServerOptions options, OpenedData data, boolean singleServer) {
		Membership members = singleServer ? OwnLog.members(options, data) : Membership.loadForCluster(data.storage(),
				data.memberId(), MemberLists.initial(this.peers, options.cluster().token()), options.version());
		members.requireMember();
		members.requireOwnUrls(options.name(), options.cluster().peerUrls());
		return members;
	}

	/**
	 * Forces a new cluster, but only once while the option is set. Forcing again would
	 * remove the members that were added since.
	 */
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

	/** Records the applied writes from now on, for the autopilot. */
	private static HistoryFile recordHistory(LogContext context, MemberData files, ConsensusParts parts) {
		HistoryFile history = new HistoryFile(files.disk(), files.layout().path(DataFile.HISTORY),
				context.options().clock());
		context.closer().add(history);
		parts.state().epochs().reportTo(history::write);
		return history;
	}

	private ClusterMember describe(ConsensusParts parts, MemberData files, ProgressFiles progress) {
		KvServerOptions options = parts.options();
		DataLayout layout = files.layout();
		return new ClusterMember(parts.data().identity(), options.version(), parts.data().format(),
				this.peers.toBuilder().forceNewCluster(parts.state().membership().isForced()).build(),
				options.cluster().port().tls(), layout.consensus(), layout.path(DataFile.SNAPSHOT), progress,
				files.disk(), parts.limits(), MemoryPlan.of(options).bytes(MemoryShare.REPLICATION), options.clock());
	}

	private OpenedLog openConsensus(LogContext context, ConsensusParts parts, ClusterMember member,
			Supplier<EpochHistory> acknowledged) {
		MemberStateMachine state = new MemberStateMachine(context, parts, acknowledged);
		state.verifyAfterDamage();
		AgentRunner remover = parts.scheduler().blocking("kv-compaction", state);
		parts.apply().onCompacting(remover::wakeUp);
		RaftConsensus consensus = this.raft.open(member, state);
		return new OpenedLog(parts, consensus, new RaftTasks(parts, consensus, this.peers, remover, context.jobs()),
				(this.peers.autopilot() != null) ? SpaceAuthority.LEADER : SpaceAuthority.EACH_MEMBER);
	}

}
