package dev.kvserver.raft;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.raft.log.RaftLog;
import dev.kvserver.raft.peer.MemberNames;
import dev.kvserver.raft.peer.Peers;
import dev.kvserver.raft.snapshot.ReceivedSnapshot;
import dev.kvserver.raft.snapshot.SnapshotStore;
import dev.kvserver.raft.snapshot.SnapshotUpload;
import dev.kvserver.server.internal.replication.consensus.ClusterMember;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;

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
 */
record MemberFiles(RaftLog log, SnapshotStore snapshots, SnapshotUpload upload) {

	static Path log(Path directory) {
		return directory.resolve("log");
	}

	static Path vote(Path directory) {
		return directory.resolve("vote");
	}

	/**
	 * Creates the directories of a new member, and cleans up those of an existing one. If
	 * a standalone server becomes a member, the log of the cluster starts after its
	 * existing data. Other members that it has listed join later. But if the data is that
	 * of a cluster, and only the log was lost, this member must not lead alone.
	 */
	static void prepare(ClusterMember member, StateMachine state) {
		Path directory = member.directory();
		Path snapshots = member.snapshots();
		boolean fresh = !Files.exists(vote(directory));
		Disk disk = new FileDisk();
		disk.createDirectories(log(directory));
		disk.createDirectories(snapshots);
		ReceivedSnapshot.discardImported(snapshots, state.appliedIndex());
		if (!fresh) {
			return;
		}
		long term = state.appliedTerm();
		if (state.appliedIndex() > 0) {
			long memberId = member.identity().memberId();
			List<PeerId> voters = voters(
					state.members().stream().filter((known) -> known.getID() == memberId || hasRun(known)));
			SnapshotStore.begin(snapshots, voters, state.appliedIndex(), term);
		}
		RaftLog.create(disk, log(directory));
		// Last, since its existence shows that everything else is complete.
		VoteFile.create(vote(directory), term);
	}

	/** The other members according to the state. */
	static List<Member> others(StateMachine state, long memberId) {
		return state.members().stream().filter((member) -> member.getID() != memberId).toList();
	}

	/** A member adds its name when it runs for the first time. */
	private static boolean hasRun(Member member) {
		return !member.getName().isEmpty();
	}

	/** The names of the voting members according to the state. */
	static List<PeerId> voters(StateMachine state) {
		return voters(state.members().stream());
	}

	private static List<PeerId> voters(Stream<Member> members) {
		return members.filter((member) -> !member.getIsLearner())
			.map((member) -> MemberNames.of(member.getID()))
			.toList();
	}

	/**
	 * Opens the files of a member. After a failure, it closes them and the connections,
	 * since the server tries again.
	 */
	static MemberFiles open(ClusterMember member, StateMachine state, Peers peers, Executor blocking) {
		RaftLog log = null;
		try {
			log = RaftLog.open(new FileDisk(), log(member.directory()), blocking);
			Path directory = member.snapshots();
			long memberId = member.identity().memberId();
			if (member.peers().forceNewCluster() && log.getLastLogIndex() < state.appliedIndex()) {
				// The state was received from another member, and the log is behind it.
				SnapshotStore.begin(directory, List.of(MemberNames.of(memberId)), state.appliedIndex(),
						state.appliedTerm());
			}
			SnapshotStore snapshots = new SnapshotStore(directory, member.disk(), memberId, peers, blocking);
			snapshots.moveTo(state.appliedIndex(), state.appliedTerm(), log);
			return new MemberFiles(log, snapshots, new SnapshotUpload(snapshots, directory, state, member.clock()));
		}
		catch (Throwable ex) {
			if (log != null) {
				log.shutdown();
			}
			peers.close();
			throw ex;
		}
	}

}
