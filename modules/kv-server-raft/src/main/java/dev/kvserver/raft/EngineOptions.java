package dev.kvserver.raft;

import java.util.List;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ApplyTaskMode;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import dev.kvserver.raft.peer.PeerNodeOptions;
import dev.kvserver.raft.peer.PeerService;
import dev.kvserver.raft.peer.Peers;
import dev.kvserver.server.options.PeerOptions;

/** The options of the engine. Many of its defaults do not suit a database. */
final class EngineOptions {

	private static final int BATCH_ENTRIES = 256;

	/** The maximum size of a batch of entries, which may exceed it by one entry. */
	static final int BATCH_BYTES = 1 << 20;

	/** The maximum size of a request. */
	static final int REQUEST_BYTES_MAX = PeerService.MESSAGE_BYTES_MAX - BATCH_BYTES;

	private static final int MESSAGE_ENTRIES = 4_096;

	/**
	 * A member that has just been started must be able to append the entries of so many
	 * messages before the first of them times out.
	 */
	private static final int MESSAGES_UNDER_WAY = 16;

	/**
	 * A member that is further behind does not confirm the leader for reads, and does not
	 * serve reads.
	 */
	private static final int READ_LAG = 10_000;

	/** The limit for entries that are not on the disk or not applied yet. */
	private static final long MEMORY_BYTES = Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 8);

	private static final int RESPONSE_THREADS = 6;

	private EngineOptions() {
	}

	/**
	 * A request that is too large for a message between members would stop the
	 * replication for ever.
	 */
	static void requireRequestsFit(int requestBytesMax) {
		if (requestBytesMax > REQUEST_BYTES_MAX) {
			throw new IllegalArgumentException("maxRequestBytes: %d (expected: at most %d in a cluster)"
				.formatted(requestBytesMax, REQUEST_BYTES_MAX));
		}
	}

	static NodeOptions of(PeerOptions options, Peers peers, StateMachine state, List<PeerId> voters) {
		int electionMillis = (int) options.electionTimeout().toMillis();
		NodeOptions engine = new PeerNodeOptions(peers);
		engine.setElectionTimeoutMs(electionMillis);
		engine.setInitialConf(new Configuration(voters));
		engine.setFsm(state);
		engine.setLogUri("log");
		engine.setRaftMetaUri("vote");
		engine.setSnapshotUri("snapshot");
		engine.setSnapshotIntervalSecs(0);
		engine.setApplyTaskMode(ApplyTaskMode.NonBlocking);
		engine.setRpcProcessorThreadPoolSize(RESPONSE_THREADS);
		engine.setRpcConnectTimeoutMs(electionMillis);
		engine.setDisableCli(true);
		// Timers that are not shared wake up a thousand times per second each.
		engine.setSharedElectionTimer(true);
		engine.setSharedVoteTimer(true);
		engine.setSharedStepDownTimer(true);
		engine.setSharedSnapshotTimer(true);
		engine.setSharedTimerPool(true);
		engine.setRaftOptions(raft(options, electionMillis));
		return engine;
	}

	private static RaftOptions raft(PeerOptions options, int electionMillis) {
		RaftOptions raft = new RaftOptions();
		raft.setSync(true);
		// The log has checksums of its own, which cost a tenth of the engine's.
		raft.setEnableLogEntryChecksum(false);
		raft.setOpenStatistics(false);
		raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
		raft.setMaxReadIndexLag(READ_LAG);
		raft.setElectionHeartbeatFactor(Math.max(1, electionMillis / (int) options.heartbeatInterval().toMillis()));
		// Members wait for different times, so that they do not vote at the same time.
		raft.setMaxElectionDelayMs(Math.max(1, electionMillis / 2));
		raft.setApplyBatch(BATCH_ENTRIES);
		raft.setMaxAppendBufferSize(BATCH_BYTES);
		raft.setMaxByteCountPerRpc(BATCH_BYTES);
		raft.setMaxEntriesSize(MESSAGE_ENTRIES);
		raft.setMaxLogsInMemoryBytes(MEMORY_BYTES);
		raft.setMaxReplicatorInflightMsgs(MESSAGES_UNDER_WAY);
		return raft;
	}

}
