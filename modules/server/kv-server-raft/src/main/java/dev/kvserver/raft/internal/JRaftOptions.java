package dev.kvserver.raft.internal;

import java.util.List;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ApplyTaskMode;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.raft.internal.peer.PeerNodeOptions;
import dev.kvserver.raft.internal.peer.PeerRaftOptions;
import dev.kvserver.raft.internal.peer.PeerService;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.server.options.PeerOptions;

/** The options of SOFAJRaft. Many of its defaults do not suit a database. */
final class JRaftOptions {

	private static final int BATCH_ENTRIES = 256;

	/** The maximum size of a batch of entries, which may exceed it by one entry. */
	static final int BATCH_BYTES = 1 << 20;

	/** The maximum size of a request. */
	static final int MAX_REQUEST_BYTES = PeerService.MAX_MESSAGE_BYTES - BATCH_BYTES;

	private static final int MESSAGE_ENTRIES = 4_096;

	/**
	 * The maximum number of in-flight messages with entries on a fast network. Further
	 * entries wait, and are sent in larger batches.
	 */
	private static final int MESSAGES_IN_FLIGHT = 16;

	/**
	 * The maximum lag in entries. A member that is further behind neither confirms the
	 * leader for reads nor serves reads.
	 */
	private static final int READ_LAG = 10_000;

	private JRaftOptions() {
	}

	/**
	 * Checks that the largest request fits into a message between members. A larger
	 * request would block replication forever.
	 */
	static void requireRequestsFit(int maxRequestBytes) {
		Checks.require(maxRequestBytes <= MAX_REQUEST_BYTES, "maxRequestBytes", maxRequestBytes,
				"at most " + MAX_REQUEST_BYTES + " in a cluster");
	}

	static PeerNodeOptions of(PeerOptions options, Peers peers, StateMachine state, List<PeerId> voters) {
		int electionMillis = (int) options.electionTimeout().toMillis();
		PeerNodeOptions node = new PeerNodeOptions(peers);
		node.setElectionTimeoutMs(electionMillis);
		node.setInitialConf(new Configuration(voters));
		node.setFsm(state);
		node.setLogUri("log");
		node.setRaftMetaUri("vote");
		node.setSnapshotUri("snapshot");
		node.setSnapshotIntervalSecs(0);
		node.setApplyTaskMode(ApplyTaskMode.NonBlocking);
		node.setRpcConnectTimeoutMs(electionMillis);
		node.setDisableCli(true);
		// Disable SOFAJRaft's check: this module decides when a member has caught up.
		node.setCatchupMargin(Integer.MAX_VALUE);
		node.setRaftOptions(raft(options, peers, electionMillis));
		return node;
	}

	private static RaftOptions raft(PeerOptions options, Peers peers, int electionMillis) {
		RaftOptions raft = new PeerRaftOptions(peers);
		raft.setSync(true);
		// The log has checksums of its own, which cost a tenth of SOFAJRaft's.
		raft.setEnableLogEntryChecksum(false);
		raft.setOpenStatistics(false);
		raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
		raft.setMaxReadIndexLag(READ_LAG);
		raft.setElectionHeartbeatFactor(Math.max(1, electionMillis / (int) options.heartbeatInterval().toMillis()));
		// Randomize the delay, so that members do not start elections at the same time.
		raft.setMaxElectionDelayMs(Math.max(1, electionMillis / 2));
		raft.setApplyBatch(BATCH_ENTRIES);
		raft.setMaxAppendBufferSize(BATCH_BYTES);
		raft.setMaxByteCountPerRpc(BATCH_BYTES);
		raft.setMaxEntriesSize(MESSAGE_ENTRIES);
		// Disable SOFAJRaft's limit, since this module limits the memory of entries.
		raft.setMaxLogsInMemoryBytes(-1);
		raft.setMaxReplicatorInflightMsgs(MESSAGES_IN_FLIGHT);
		return raft;
	}

}
