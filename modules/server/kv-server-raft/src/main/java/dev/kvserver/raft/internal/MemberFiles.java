package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.raft.internal.files.MemberProgress.LogIdentity;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.raft.internal.peer.ClusterMember;
import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.raft.internal.snapshot.ReceivedSnapshot;
import dev.kvserver.raft.internal.snapshot.SnapshotStore;
import dev.kvserver.raft.internal.snapshot.SnapshotUpload;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open files of a member apart from the store:
 *
 * <pre>
 *   log/  entries
 *   vote  the term and the vote in it
 * </pre>
 *
 * Snapshots are in another directory, see SnapshotStore.
 *
 * @param log the log
 * @param snapshots the marks of snapshots
 * @param upload sends the store to other members
 * @param votes the term and the vote
 * @param progress records the state that this member has acknowledged
 */
record MemberFiles(RaftLog log, SnapshotStore snapshots, SnapshotUpload upload, VoteFile votes,
		ProgressRecorder progress) {

	private static final Logger logger = LoggerFactory.getLogger(MemberFiles.class);

	static Path log(Path directory) {
		return directory.resolve("log");
	}

	static Path vote(Path directory) {
		return directory.resolve("vote");
	}

	/**
	 * Creates the directories of a new member, and cleans up those of an existing one. If
	 * a standalone server becomes a member, the log of the cluster starts after its
	 * existing data. Other members that it has listed join later. Restored members all
	 * vote from the start. Lost files are only created again for a forced cluster.
	 */
	static void prepare(ClusterMember member, StateMachine state) {
		Path directory = member.directory();
		Path snapshots = member.snapshots();
		if (!member.peers().forceNewCluster()) {
			member.progress().requireComplete(vote(directory));
		}
		MemberProgress progress = member.progress().read();
		Disk disk = new FileDisk();
		boolean fresh = !disk.exists(vote(directory));
		long memberId = member.identity().memberId();
		if (progress != null) {
			// Recreate the progress file that a received store lacks. The missing file is
			// only tolerated until the snapshot is discarded below.
			member.progress().create(progress);
		}
		else if (fresh && state.appliedIndex() > 0 && others(state, memberId).stream().anyMatch(MemberLists::hasRun)) {
			throw CorruptionErrors.ofMember(vote(directory) + " is missing, although the store belongs to a cluster");
		}
		disk.createDirectories(log(directory));
		disk.createDirectories(snapshots);
		ReceivedSnapshot.discardImported(snapshots, state.appliedIndex());
		if (!fresh) {
			return;
		}
		long term = state.appliedTerm();
		boolean restored = progress != null && progress.history().isRestored();
		if (state.appliedIndex() > 0) {
			List<PeerId> voters = voters(state.members()
				.stream()
				.filter((known) -> restored || known.getID() == memberId || MemberLists.hasRun(known)));
			SnapshotStore.begin(snapshots, voters, state.appliedIndex(), term);
		}
		RaftLog.create(disk, log(directory));
		// The vote file is created last, since it marks the directory as complete. If a
		// vote was lost, the term is increased, so that the member cannot vote twice.
		VoteFile.create(vote(directory), (progress != null && progress.votedFor() != 0) ? progress.term() + 1
				: Math.max(term, (progress != null) ? progress.term() : 0));
	}

	/** The other members according to the state. */
	static List<Member> others(StateMachine state, long memberId) {
		return state.members().stream().filter((member) -> member.getID() != memberId).toList();
	}

	/** The names of the voting members according to the state. */
	static List<PeerId> voters(StateMachine state) {
		return voters(state.members().stream());
	}

	private static List<PeerId> voters(Stream<Member> members) {
		return MemberLists.voterIds(members.toList()).stream().map(MemberNames::of).toList();
	}

	/**
	 * Opens the files of a member. On failure, closes the files and the peer connections,
	 * since the server will retry.
	 */
	static MemberFiles open(ClusterMember member, StateMachine state, Peers peers, Executor blocking) {
		RaftLog log = null;
		try {
			log = RaftLog.open(member.disk().synced(), log(member.directory()), member.cachedBytes(), blocking);
			Path directory = member.snapshots();
			long memberId = member.identity().memberId();
			if (member.peers().forceNewCluster() && log.getLastLogIndex() < state.appliedIndex()) {
				// The state was received from another member, and the log is behind it.
				SnapshotStore.begin(directory, List.of(MemberNames.of(memberId)), state.appliedIndex(),
						state.appliedTerm());
			}
			SnapshotStore snapshots = new SnapshotStore(directory, member.disk(), memberId, peers, state, blocking);
			if (snapshots.index() < log.getFirstLogIndex() - 1) {
				throw CorruptionErrors.ofMember("the log starts at entry %d, but %s only reaches to entry %d"
					.formatted(log.getFirstLogIndex(), directory, snapshots.index()));
			}
			snapshots.moveTo(state.appliedIndex(), state.appliedTerm(), log);
			if (snapshots.index() > state.appliedIndex()) {
				throw CorruptionErrors.ofMember("the store ends at entry %d, but according to %s it has had entry %d"
					.formatted(state.appliedIndex(), directory, snapshots.index()));
			}
			VoteFile votes = VoteFile.open(vote(member.directory()));
			return new MemberFiles(log, snapshots, new SnapshotUpload(snapshots, directory, state, member.clock()),
					votes, progressRecorder(member, log, votes, snapshots));
		}
		catch (Throwable ex) {
			if (log != null) {
				log.shutdown();
			}
			member.progress().close();
			peers.close();
			throw ex;
		}
	}

	/**
	 * Checks the log and the vote against the recorded progress, and registers a recorder
	 * that tracks their changes.
	 */
	private static ProgressRecorder progressRecorder(ClusterMember member, RaftLog log, VoteFile votes,
			SnapshotStore snapshots) {
		LogId last = new LogId(log.getLastLogIndex(), log.termOf(log.getLastLogIndex()));
		MemberProgress progress = member.progress().read();
		if (progress == null) {
			progress = (last.getIndex() > 0) ? MemberProgress.ofNewMember().withHistory(LogIdentity.UNNAMED)
					: MemberProgress.ofNewMember();
			// Store the directory's ID before the log records it as its owner.
			member.progress().create(progress);
		}
		boolean forced = member.peers().forceNewCluster();
		if (!log.claim(progress.owner())) {
			throw CorruptionErrors.ofMember(log(member.directory()) + " belongs to another data directory");
		}
		progress = votes.verify(forced ? progress.forced() : progress, last.getTerm());
		ProgressRecorder progressRecorder = new ProgressRecorder(member.identity().memberId(), member.progress(),
				progress, log, (last.compareTo(snapshots.id()) > 0) ? last : snapshots.id());
		if (progressRecorder.isLogBehind()) {
			logger.warn(
					"The log ends at entry {}, but this member has acknowledged entry {}. It only votes for members "
							+ "that have it, and receives it again from the leader",
					last.getIndex(), progress.lastIndex());
		}
		log.onChange(progressRecorder);
		votes.reportTo(progressRecorder);
		return progressRecorder;
	}

}
