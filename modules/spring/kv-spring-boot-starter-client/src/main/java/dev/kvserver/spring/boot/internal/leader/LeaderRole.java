package dev.kvserver.spring.boot.internal.leader;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.concurrency.KvElectionListener;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import dev.kvserver.spring.boot.leader.KvLeadershipRevokedEvent;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;

/** The candidacy of this instance for a role, and the work that depends on it. */
public final class LeaderRole implements KvElectionListener {

	private static final Log logger = LogFactory.getLog(LeaderRole.class);

	/** Time to wait for interrupted work. */
	private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(1);

	private final String name;

	private final LeadershipLifecycle.Settings settings;

	private final ApplicationEventPublisher events;

	private final LeaderTasks work = new LeaderTasks();

	private final Set<Follower> jobs = ConcurrentHashMap.newKeySet();

	private volatile @Nullable KvElection election;

	LeaderRole(String name, LeadershipLifecycle.Settings settings, ApplicationEventPublisher events) {
		this.name = name;
		this.settings = settings;
		this.events = events;
	}

	/** Joins the election, unless this instance is already a candidate. */
	void join(KvClient client) {
		if (this.election != null) {
			return;
		}
		this.election = KvElection.join(client, this.settings.prefix(), this.name, this.settings.identity(),
				this.settings.timeToLive(), this.settings.handOverTimeout().plus(INTERRUPT_TIMEOUT.multipliedBy(2)),
				this);
	}

	/**
	 * Starts to hand over the leadership. Does not wait for work on the calling thread,
	 * which may be closing the application.
	 * @return the candidacy, which can be closed to wait for its end, or {@code null} if
	 * there is none
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // see above
	@Nullable KvElection leave() {
		KvElection joined = this.election;
		this.election = null;
		if (joined != null) {
			this.work.excludeCurrentThread();
			joined.closeAsync();
		}
		return joined;
	}

	public String name() {
		return this.name;
	}

	LeaderTasks work() {
		return this.work;
	}

	/** Returns the modifiable set of this role's jobs that have a record. */
	public Set<Follower> jobs() {
		return this.jobs;
	}

	@Nullable KvElection election() {
		return this.election;
	}

	public @Nullable KvOwnership leadership() {
		KvElection joined = this.election;
		return (joined != null) ? joined.leadership() : null;
	}

	/** Returns the token of the last known leader, or 0. */
	public long leaderToken() {
		KvElection joined = this.election;
		return (joined != null) ? joined.leaderToken() : 0;
	}

	/** Runs a task if this instance is the leader. */
	<E extends Throwable> void run(LeaderTasks.Work<E> task) throws E {
		this.work.run(this::leadership, task);
	}

	@Override
	public void onGranted(KvOwnership leadership) {
		logger.info("This instance is the leader of " + Text.quote(this.name));
		leadership.onLost(this.work::interrupt);
		this.jobs.forEach(Follower::check);
		this.events.publishEvent(KvLeadershipGrantedEvent.of(this.name, leadership));
	}

	/**
	 * Only waits for active work if the leadership is handed over. If it was lost, the
	 * work was interrupted.
	 */
	@Override
	public void onRevoked(KvOwnership leadership) {
		this.jobs.forEach(Follower::cancelWakeUp);
		if (leadership.isHeld()) {
			this.work.awaitEnd(this.settings.handOverTimeout());
			this.work.interrupt();
			this.work.awaitEnd(INTERRUPT_TIMEOUT);
		}
		logger.info("This instance is no longer the leader of " + Text.quote(this.name));
		this.events.publishEvent(KvLeadershipRevokedEvent.of(this.name, leadership));
	}

	/** A job, which follows the leadership. */
	public interface Follower {

		/** Called when this instance has become the leader. May block. */
		void check();

		/** Called when the leadership ends. */
		void cancelWakeUp();

	}

}
