package dev.kvserver.raft.internal.topology;

import org.slf4j.Logger;

import dev.kvserver.api.EtcdError;
import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.member.RaftLogSource;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.startup.LogSource;
import dev.kvserver.server.internal.engine.startup.OwnLog;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.options.KvServerOptions;

import static java.util.Objects.requireNonNull;

/**
 * A single server with a peer port. If its options allow that, it becomes the first
 * member of a cluster when another one joins.
 */
final class GrowingServer extends PeerTopology {

	private static final Logger logger = LimitedLogger.withoutLimits(GrowingServer.class);

	private final boolean mayGrow;

	/** Whether a member wants to join. */
	private volatile boolean joined;

	private volatile boolean grown;

	GrowingServer(CurrentEngine server, RaftProvider raft) {
		super(server, raft);
		KvServerOptions options = server.options();
		boolean wanted = options.cluster().growth() != null;
		this.mayGrow = wanted && options.port().maxRequestBytes() <= raft.requestBytesMax();
		if (wanted && !this.mayGrow) {
			logger.warn("Other members cannot join this server, since requests can be larger than {} bytes",
					raft.requestBytesMax());
		}
	}

	@Override
	public KvServerOptions options(KvServerOptions configured) {
		return this.grown ? configured.toBuilder().cluster(configured.cluster().grown()).build() : configured;
	}

	@Override
	public LogSource log() {
		return this.grown ? new RaftLogSource(this.raft, requireNonNull(this.server.options().cluster().growth()))
				: OwnLog.INSTANCE;
	}

	/**
	 * Before an added member joins, it requests the latest list of members. It gets none
	 * from a single server, and tries again. Until then, the server does not have to be
	 * reopened.
	 */
	@Override
	ReadBarrier beforeListingMembers(Engine engine) {
		boolean expectsOthers = this.mayGrow && !this.grown && !engine.membership().others().isEmpty();
		return expectsOthers ? new ReadBarrier(this::join) : engine.barrier();
	}

	private void join(ReadBarrier.Reader reader) {
		this.joined = true;
		this.server.wakeUp();
		reader.failed(EtcdError.NO_LEADER.exception());
	}

	@Override
	public String prepareReplacement() throws InterruptedException {
		if (!this.joined || this.grown) {
			return "";
		}
		logger.info("Another member joins. This server becomes the first member of a cluster");
		this.server.dependents().drain();
		this.grown = true;
		return "another member joins";
	}

}
