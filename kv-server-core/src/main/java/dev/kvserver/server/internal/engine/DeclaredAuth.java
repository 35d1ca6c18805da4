package dev.kvserver.server.internal.engine;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import com.google.protobuf.Message;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.auth.DeclarationSteps;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.AuthOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the {@link DeclarationSteps} of this member, one at a time. A single server
 * proposes them while its engine is being opened. A cluster member proposes them on a
 * separate thread: before its start gate opens, and after each change of users, roles or
 * members.
 */
final class DeclaredAuth implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(DeclaredAuth.class);

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

	/**
	 * How long the start gate waits for a majority of the members to start with the same
	 * declaration.
	 */
	private static final long MAJORITY_NANOS = TimeUnit.SECONDS.toNanos(5);

	private final DeclarationSteps steps;

	private final ReplicatedState state;

	private final Consensus consensus;

	private final Clock clock;

	/** The start gate's reads that have caught up and are waiting for the last step. */
	private final Queue<Reader> waiting = new ConcurrentLinkedQueue<>();

	/** Descriptions of the changes that have not been logged yet. */
	private final Set<String> changed = new LinkedHashSet<>();

	private volatile Runnable wakeUp = () -> {
	};

	/** Whether the state is recent enough to be compared with the declaration. */
	private volatile boolean caughtUp;

	/** Whether this member proposes changes; see {@link #beforeClients()}. */
	private volatile boolean active;

	private long retryAtNanos;

	/** Whether a step has failed and its retry is not due yet. */
	private boolean retrying;

	/** The deadline for waiting for a majority, set when this member takes a step. */
	private long majorityAtNanos;

	private boolean awaitingMajority;

	private String loggedBlocker = "";

	DeclaredAuth(AuthOptions options, ReplicatedState state, Consensus consensus, Clock clock) {
		this.clock = clock;
		this.retryAtNanos = clock.nanoTime();
		this.majorityAtNanos = clock.nanoTime();
		this.steps = new DeclarationSteps(options, state.membership().memberId());
		this.state = state;
		this.consensus = consensus;
		this.active = options.declaration() != null;
	}

	/** Takes all steps of a single server. Blocks. */
	void complete() {
		try {
			boolean more = true;
			while (more) {
				more = step();
			}
		}
		catch (EtcdException ex) {
			throw new IllegalStateException("The declared users and roles cannot be stored: " + ex.getMessage(), ex);
		}
	}

	/**
	 * Allows a member without a declaration to withdraw its earlier declaration. This
	 * must not happen sooner, because a server may be opened just to read its data,
	 * before its options are complete. Can block.
	 */
	synchronized void beforeClients() {
		if (!this.active) {
			this.active = true;
			if (this.consensus.leadership().isStandalone()) {
				complete();
			}
			this.wakeUp.run();
		}
	}

	/**
	 * Sets the callback that wakes up this agent's thread on a cluster member. Called
	 * before entries are applied.
	 */
	void onWork(Runnable listener) {
		this.wakeUp = listener;
		this.state.auth().onChange(listener);
		this.state.membership().onChange(listener);
	}

	/** A linearizable read that also waits for the last step. Any thread. */
	void catchUp(Reader reader) {
		this.consensus.readIndex(Reader.of(() -> {
			if (this.steps.hasWork(this.state.auth().state())) {
				this.caughtUp = true;
				this.waiting.add(reader);
				this.wakeUp.run();
			}
			else {
				reader.ready();
			}
		}, reader::failed));
	}

	@Override
	public int doWork() {
		this.retrying = this.clock.nanoTime() - this.retryAtNanos < 0;
		// Count first: readers added later may have seen a newer state than this step.
		int readers = this.waiting.size();
		if (!this.caughtUp || this.retrying) {
			return 0;
		}
		try {
			if (step()) {
				return 1;
			}
		}
		catch (EtcdException ex) {
			if (ex.error() != EtcdError.STOPPED) {
				logger.warn("The declared users and roles are not stored yet: {}", ex.getMessage());
			}
			this.retryAtNanos = this.clock.nanoTime() + RETRY_NANOS;
			release(this.waiting.size(), (reader) -> reader.failed(ex));
			return 1;
		}
		release(this.awaitingMajority ? 0 : readers, Reader::ready);
		return 0;
	}

	private void release(int readers, Consumer<Reader> outcome) {
		for (int i = 0; i < readers; i++) {
			outcome.accept(this.waiting.remove());
		}
	}

	@Override
	public long idleNanos() {
		long dueNanos = this.retrying ? this.retryAtNanos : this.majorityAtNanos;
		return (this.retrying || this.awaitingMajority) ? Math.max(1, dueNanos - this.clock.nanoTime())
				: Long.MAX_VALUE;
	}

	/** Returns whether there was a step to take. */
	private boolean step() {
		if (!this.active) {
			return false;
		}
		AuthState before = this.state.auth().state();
		List<Long> members = this.state.membership().ids();
		// Read the clock first: other members can progress during the slow hashing.
		boolean early = this.clock.nanoTime() - this.majorityAtNanos < 0;
		DeclarationSteps.Step step = this.steps.next(before, members);
		if (step == null) {
			this.awaitingMajority = early && this.steps.lacksMajority(before, members);
			if (!this.awaitingMajority) {
				log(this.steps.blocker(before, members));
			}
			return false;
		}
		// This member may be behind, and another member may already have taken the step.
		CompletableFuture<Boolean> read = new CompletableFuture<>();
		this.consensus.readIndex(Reader.of(() -> read.complete(true), read::completeExceptionally));
		KvStore.await(read, TIMEOUT);
		if (this.state.auth().state() == before) {
			propose(step, before);
		}
		return true;
	}

	private void propose(DeclarationSteps.Step step, AuthState before) {
		this.majorityAtNanos = this.clock.nanoTime() + MAJORITY_NANOS;
		InternalRaftRequest request = step.request().toBuilder().setHeader(AuthInfo.EMBEDDER.header()).build();
		CompletableFuture<Message> applied = FutureCompletion.of(Message.class,
				(done) -> this.consensus.proposer().propose(request, done));
		try {
			KvStore.await(applied, TIMEOUT);
			this.changed.add(step.subject());
		}
		catch (EtcdException ex) {
			// Ignore the failure if the auth state was changed concurrently.
			if (this.state.auth().state() == before) {
				throw ex;
			}
		}
	}

	private void log(String blocker) {
		this.changed.remove("");
		if (!this.changed.isEmpty()) {
			logger.info("Changed as declared: {}", String.join(", ", this.changed));
			this.changed.clear();
		}
		if (!blocker.isEmpty() && !blocker.equals(this.loggedBlocker)) {
			logger.warn("{}", blocker);
		}
		this.loggedBlocker = blocker;
	}

}
