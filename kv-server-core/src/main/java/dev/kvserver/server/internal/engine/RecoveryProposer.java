package dev.kvserver.server.internal.engine;

import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.Message;
import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RecoveryRequest;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Writes recoveries to the log. Methods block, and fail with a
 * {@link CompletionException} if there is no majority.
 */
final class RecoveryProposer {

	private static final Logger logger = LoggerFactory.getLogger(RecoveryProposer.class);

	private static final int TIMEOUT_SECONDS = 10;

	private RecoveryProposer() {
	}

	/** Waits until this member has applied all committed entries. */
	static void catchUp(Consensus consensus) {
		CompletableFuture<Boolean> done = new CompletableFuture<>();
		consensus.readIndex(ReadBarrier.Reader.of(() -> done.complete(true), done::completeExceptionally));
		done.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
	}

	/** Returns {@code false} if another member's recovery was applied first. */
	static boolean propose(EpochHistory own, StartAdmission.Recovery recovery, ReplicatedState state,
			Consensus consensus, Clock clock) {
		RecoveryRequest request = recovery.request(own, new SecureRandom().nextLong(), clock.now());
		InternalRaftRequest entry = InternalRaftRequest.newBuilder().setRecovery(request).build();
		FutureCompletion.of(Message.class, (done) -> consensus.proposer().propose(entry, done))
			.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
			.join();
		boolean applied = state.epochs().published().history().id() == request.getId();
		if (applied && EpochHistory.keepsHistory(request)) {
			logger.debug("The store continues at revision {}", request.getRevision());
		}
		else if (applied) {
			logger.atLevel(recovery.loss() ? Level.ERROR : Level.WARN)
				.log("The data at revision {} {}. It continues at revision {}, so that no revision is given out twice, "
						+ "and watchers read again", own.revision(),
						recovery.loss() ? "may lack writes that were acknowledged"
								: "takes the place of a restored copy to which no client has written",
						request.getRevision());
		}
		return applied;
	}

}
