package dev.kvserver.raft.internal.server;

import dev.kvserver.api.EtcdError;
import dev.kvserver.raft.internal.RaftProvider;
import dev.kvserver.raft.internal.member.RaftLogProvider;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.LogProvider;
import dev.kvserver.server.internal.engine.runtime.ServerContext;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.options.KvServerOptions;
import org.slf4j.Logger;

import static java.util.Objects.requireNonNull;

/**
 * Turns a single server into the first member of a cluster when another one joins, if its
 * options allow that. Runs on the thread that replaces engines.
 */
final class Growth implements Agent {

	private static final Logger logger = LimitedLogger.withoutLimits(Growth.class);

	private final ServerContext server;

	private final RaftProvider raft;

	private final boolean mayGrow;

	/** Whether a member wants to join. */
	private volatile boolean joined;

	private volatile boolean grown;

	Growth(ServerContext server, RaftProvider raft) {
		this.server = server;
		this.raft = raft;
		KvServerOptions options = server.options();
		boolean wanted = options.cluster().growth() != null;
		this.mayGrow = wanted && options.port().maxRequestBytes() <= raft.maxRequestBytes();
		if (wanted && !this.mayGrow) {
			logger.warn("Other members cannot join this server, since requests can be larger than {} bytes",
					raft.maxRequestBytes());
		}
	}

	/**
	 * Returns the barrier for requests for the latest member list. An added member
	 * requests that list before it joins. On a single server, the request fails and
	 * triggers the reopening as a cluster member, and the joining member retries. So the
	 * server is not reopened until the added member actually starts.
	 */
	ReadBarrier beforeListingMembers(Engine engine) {
		boolean expectsOthers = this.mayGrow && !this.grown && !engine.membership().others().isEmpty();
		return expectsOthers ? new ReadBarrier(this::join) : engine.barrier();
	}

	private void join(ReadBarrier.Reader reader) {
		this.joined = true;
		this.server.engine().wakeUp();
		reader.failed(EtcdError.NO_LEADER.exception());
	}

	@Override
	public int doWork() {
		Engine engine = this.server.engine().get();
		if (!this.joined || this.grown || engine == null || !engine.isUp()) {
			return 0;
		}
		logger.info("Another member joins. This server becomes the first member of a cluster");
		try {
			this.server.ports().drainUntilReopened();
		}
		catch (InterruptedException ex) {
			// The server is being closed.
			Thread.currentThread().interrupt();
			return 0;
		}
		this.grown = true;
		LogProvider log = new RaftLogProvider(this.raft, requireNonNull(this.server.options().cluster().growth()));
		this.server.engine().changeLog(log, Growth::asMember, "another member joins");
		return 1;
	}

	private static KvServerOptions asMember(KvServerOptions configured) {
		return configured.toBuilder().cluster(configured.cluster().grown()).build();
	}

}
