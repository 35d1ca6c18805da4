package dev.kvserver.spring.boot.internal.job;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.spring.boot.internal.leader.LeaderRole;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The jobs of one role in this instance. After each change of the candidates, their lists
 * or the pauses, it reads the {@link Roster} again, corrects the lists of this instance,
 * and lets the jobs check for a turn. A role that has no job in any instance only costs a
 * watch. Thread-safe.
 */
final class RoleJobs implements KvWatchListener {

	private static final Log logger = LogFactory.getLog(RoleJobs.class);

	private final String name;

	private final Map<String, JobRunner> runners = new ConcurrentSkipListMap<>();

	private final JobLists lists = new JobLists();

	private final AtomicBoolean updatePending = new AtomicBoolean();

	private final AtomicBoolean retryPending = new AtomicBoolean();

	/** Is {@code null} until this instance has become a candidate. */
	private volatile @Nullable Connection connection;

	private volatile @Nullable KvWatch watch;

	private volatile @Nullable Roster roster;

	/** The token of the latest candidacy, whose key can outlast its end. */
	private volatile long lastToken;

	/** Whether the store has any key of a job, so that others need our list. */
	private volatile boolean used;

	/** Whether the store has rejected the last update for good, as for a permission. */
	private volatile boolean rejected;

	private volatile boolean closed;

	RoleJobs(String name) {
		this.name = name;
	}

	String name() {
		return this.name;
	}

	JobRunner runner(String job) {
		return this.runners.computeIfAbsent(job, (_) -> new JobRunner(this, job));
	}

	/** Returns the jobs that this instance has ever had, by name. */
	Map<String, JobRunner> runners() {
		return this.runners;
	}

	String identity() {
		return requireNonNull(this.connection).role().settings().identity();
	}

	JobFolder folder() {
		return requireNonNull(this.connection).folder();
	}

	boolean isPaused(String job) {
		Roster known = this.roster;
		return known != null && known.paused().contains(job);
	}

	/** Returns the right to run a job, if this instance has it. Does not block. */
	@Nullable KvOwnership claim(String job) {
		Connection current = this.connection;
		// A turn that began during a hand-over would have too little time to finish.
		if (current == null || current.role().isHandingOver()) {
			return null;
		}
		KvOwnership candidacy = current.role().candidacy();
		Roster known = this.roster;
		if (candidacy == null || known == null) {
			// Without access to the lists, this candidate has none, and thus all jobs.
			return this.rejected ? current.role().leadership() : null;
		}
		long place = this.lists.place(job, candidacy.token(), known);
		return (place == Roster.NO_PLACE) ? null
				: (place == candidacy.token()) ? candidacy : new Claim(candidacy, place);
	}

	/** Notes a change of the role's candidates. Does not block. */
	void follow(LeaderRole role) {
		KvOwnership candidacy = role.candidacy();
		if (candidacy == null) {
			this.runners.values().forEach(JobRunner::cancelWakeUp);
		}
		else {
			this.lastToken = candidacy.token();
			connect(role);
		}
		update();
	}

	/** A child context that returns has a new object for the same role. */
	private synchronized void connect(LeaderRole role) {
		Connection old = this.connection;
		if (old == null) {
			JobFolder folder = new JobFolder(role.client(), role.settings().prefix(), this.name);
			this.connection = new Connection(role, folder, folder.scheduler().listeners().sequential());
		}
		else if (!old.role().equals(role)) {
			this.connection = new Connection(role, old.folder(), old.updates());
		}
	}

	/** Brings the roster, the lists and the jobs up to date. Does not block. */
	void update() {
		Connection current = this.connection;
		if (current != null && !current.folder().scheduler().isClosed() && !this.updatePending.getAndSet(true)) {
			current.updates().execute(this::updateNow);
		}
	}

	private void updateNow() {
		this.updatePending.set(false);
		KvOwnership candidacy = requireNonNull(this.connection).role().candidacy();
		if (candidacy == null || this.closed) {
			return;
		}
		try {
			KvWatch current = this.watch;
			if (current == null || !current.isRunning()) {
				this.watch = folder().watch(this);
			}
			if (this.used || !this.runners.isEmpty()) {
				updateLists(candidacy);
			}
			this.rejected = false;
		}
		catch (RuntimeException ex) {
			failed(ex);
		}
		this.runners.values().forEach(JobRunner::check);
	}

	private void updateLists(KvOwnership candidacy) {
		folder().register();
		this.lists.update(candidacy.token(), this::ownJobs);
		Roster current = folder().readRoster();
		learnFrom(current);
		this.roster = current;
		Roster.Candidate self = current.candidate(candidacy.token());
		Map<Integer, Set<String>> differences = (self != null) ? this.lists.differences(self) : Map.of();
		if (self != null && !differences.isEmpty()) {
			folder().writeLists(candidacy, self.lease(), differences);
		}
	}

	private void learnFrom(Roster current) {
		this.runners.forEach((job, runner) -> {
			runner.job().remember(current.values().getOrDefault(job, ""));
			runner.job().notePause(current.paused().contains(job));
		});
	}

	/** A job whose bean is gone stays until its turn has ended. */
	private Set<String> ownJobs() {
		return this.runners.entrySet()
			.stream()
			.filter((each) -> each.getValue().isDeclared() || each.getValue().job().isRunning())
			.map(Map.Entry::getKey)
			.collect(Collectors.toSet());
	}

	private void failed(RuntimeException cause) {
		boolean permanent = !CallFailures.isTransient(cause)
				&& requireNonNull(this.connection).role().candidacy() != null;
		if (permanent && !this.rejected) {
			this.rejected = true;
			logger.warn("This instance cannot tell others which jobs of " + Text.quote(this.name)
					+ " it has. Let it read and write the keys below " + Text.quote(folder().path()), cause);
		}
		else {
			logger.debug("The jobs of " + Text.quote(this.name) + " cannot be updated", cause);
		}
		updateLater();
	}

	/** Retries even permanent errors, since an administrator may resolve their cause. */
	private void updateLater() {
		if (!this.retryPending.getAndSet(true)) {
			folder().scheduler().timer().schedule(() -> {
				this.retryPending.set(false);
				update();
			}, folder().scheduler().maxBackoff());
		}
	}

	@Override
	public void onEvents(List<KvEvent> events) {
		if (!this.used && !events.isEmpty()) {
			this.used = true;
			update();
		}
		events.forEach(this::changed);
	}

	private void changed(KvEvent event) {
		String key = event.keyText();
		String value = event.isDelete() ? "" : event.text();
		String record = folder().jobOfRecord(key);
		String copy = folder().jobOfCopy(key);
		String note = folder().jobOfNote(key);
		if (record != null) {
			changed(record, (known) -> known.recordChanged(value, event.revision()));
		}
		else if (copy != null) {
			changed(copy, (known) -> {
				known.otherKeyChanged(event.revision());
				known.remember(value);
			});
		}
		else if (note != null) {
			changed(note, (known) -> known.otherKeyChanged(event.revision()));
		}
		else {
			listOrPauseChanged(event);
		}
	}

	private void changed(String job, Consumer<Job> change) {
		JobRunner runner = this.runners.get(job);
		if (runner != null) {
			change.accept(runner.job());
			runner.check();
		}
	}

	private void listOrPauseChanged(KvEvent event) {
		String paused = folder().jobOfPause(event.keyText());
		JobRunner runner = (paused != null) ? this.runners.get(paused) : null;
		if (runner != null) {
			runner.job().otherKeyChanged(event.revision());
			runner.job().notePause(!event.isDelete());
		}
		update();
	}

	/** An election without jobs may lack the permission, and should not keep asking. */
	@Override
	public void onFailed(RuntimeException cause) {
		if (!this.runners.isEmpty()) {
			updateLater();
		}
	}

	/**
	 * Passes the due cron turns on to the other candidates, after this instance has left
	 * the election. Blocks, but only asks the store if a turn seems to be due.
	 */
	void handOverDueTurns() {
		if (this.connection == null || dueTurns().isEmpty()) {
			return;
		}
		try {
			Roster current = folder().readRoster();
			learnFrom(current);
			List<CompletableFuture<?>> writes = new ArrayList<>();
			dueTurns().forEach((job, turn) -> writes.add(handOver(job, turn, current)));
			writes.forEach(CompletableFuture::join);
		}
		catch (RuntimeException ex) {
			dueTurns().forEach((job, turn) -> warnOfLostTurn(job, turn, ex));
		}
	}

	private Map<String, Instant> dueTurns() {
		Map<String, Instant> turns = new TreeMap<>();
		this.runners.forEach((job, runner) -> turns.compute(job, (_, _) -> runner.job().dueCronTurn()));
		return turns;
	}

	private CompletableFuture<?> handOver(String job, Instant turn, Roster current) {
		if (!current.hasOtherCandidate(job, this.lastToken)) {
			new Omission(Omission.Reason.NO_SUCCESSOR, turn, turn, 0).log(job);
			// An earlier note of this turn would make the warning wrong.
			return folder().dropNote(job, turn.toString()).exceptionally((_) -> null);
		}
		return folder().writeNote(job, turn).handle((_, failure) -> {
			if (failure != null) {
				warnOfLostTurn(job, turn, failure);
			}
			else {
				logger.info("The job " + Text.quote(job) + " has not begun its turn of " + turn
						+ ", which this instance leaves to another one");
			}
			return null;
		});
	}

	private static void warnOfLostTurn(String job, Instant turn, Throwable cause) {
		logger.warn("The job " + Text.quote(job) + " may miss its turn of " + turn
				+ ", since this instance stops and cannot tell the others that the turn is due: " + cause);
	}

	void close() {
		this.closed = true;
		KvWatch current = this.watch;
		if (current != null) {
			current.close();
		}
		this.runners.values().forEach(JobRunner::cancelWakeUp);
	}

	private record Connection(LeaderRole role, JobFolder folder, Executor updates) {
	}

	/**
	 * The right to run a job that was scheduled later. Its token is the place in the
	 * job's queue, so that the tokens of a job's runners increase.
	 */
	private static final class Claim implements KvOwnership {

		private final KvOwnership candidacy;

		private final long token;

		Claim(KvOwnership candidacy, long token) {
			this.candidacy = candidacy;
			this.token = token;
		}

		@Override
		public long token() {
			return this.token;
		}

		@Override
		public String name() {
			return this.candidacy.name();
		}

		@Override
		public boolean isHeld() {
			return this.candidacy.isHeld();
		}

		@Override
		public Compare condition() {
			return this.candidacy.condition();
		}

		@Override
		public void onLost(Runnable action) {
			this.candidacy.onLost(action);
		}

		@Override
		public void close() {
			this.candidacy.close();
		}

	}

}
