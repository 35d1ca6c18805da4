package dev.kvserver.spring.boot.internal.job;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.spring.boot.internal.job.Roster.Candidate;
import dev.kvserver.spring.boot.internal.leader.LeadershipLifecycle;
import dev.kvserver.spring.boot.job.KvJob;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import dev.kvserver.spring.boot.job.KvJobs;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.DisposableBean;

/** Controls the jobs through their keys, so it needs no candidacy. Thread-safe. */
public final class StoredJobs implements KvJobs, DisposableBean {

	private final Supplier<KvClient> client;

	private final Supplier<LeadershipLifecycle> leadership;

	private final JobRegistry registry;

	private final Supplier<SortedSet<String>> roles;

	private final Set<RequestedTurn> requests;

	/**
	 * Creates the jobs of the default role and of this instance's roles. The suppliers
	 * are not called yet, so that any bean can depend on this one.
	 */
	public StoredJobs(Supplier<KvClient> client, Supplier<LeadershipLifecycle> leadership, JobRegistry registry,
			String defaultRole) {
		this.client = client;
		this.leadership = leadership;
		this.registry = registry;
		this.roles = () -> {
			SortedSet<String> all = new TreeSet<>(leadership.get().roles());
			all.add(defaultRole);
			return all;
		};
		this.requests = ConcurrentHashMap.newKeySet();
	}

	private StoredJobs(StoredJobs all, String role) {
		this.client = all.client;
		this.leadership = all.leadership;
		this.registry = all.registry;
		this.roles = () -> new TreeSet<>(Set.of(role));
		this.requests = all.requests;
	}

	@Override
	public KvJobs ofRole(String role) {
		Checks.require(!role.isEmpty(), "role", "''", "not empty");
		return new StoredJobs(this, role);
	}

	@Override
	public List<KvJob> list() {
		return detached(() -> {
			List<KvJob> jobs = new ArrayList<>();
			for (String role : this.roles.get()) {
				Role found = read(role);
				found.names().forEach((name) -> jobs.add(describe(found, name)));
			}
			return List.copyOf(jobs);
		});
	}

	private KvJob describe(Role role, String name) {
		Candidate runner = role.scheduled().contains(name) ? role.roster().runner(name) : null;
		JobRecord record = record(role, name);
		return new ListedJob(role.name(), name, role.roster().paused().contains(name),
				(runner != null) ? runner.identity() : null, JobRecord.orNull(record.turn()), record.outcome(),
				JobRecord.orNull(record.lastSuccess()));
	}

	/** Until a replaced record has a copy, only the instances with the job know it. */
	private JobRecord record(Role role, String name) {
		JobRecord stored = JobRecord.parse(role.roster().values().getOrDefault(name, ""));
		return Objects.requireNonNullElseGet(stored, () -> this.registry.record(role.name(), name));
	}

	/** Reads the records of the jobs that {@link #list()} returns. Does not block. */
	public CompletableFuture<List<JobReport>> reports() {
		return startDetached(() -> this.roles.get()
			.stream()
			.map(this::read)
			.flatMap((role) -> role.names()
				.stream()
				.map((name) -> JobReport.of(role.name(), name, role.roster().paused().contains(name),
						record(role, name))))
			.toList());
	}

	@Override
	public CompletableFuture<KvJobOutcome> run(String name) {
		return detached(() -> {
			Role role = find(name);
			if (!role.scheduled().contains(name)) {
				throw unknown(name, role.scheduled());
			}
			role.folder().request(name);
			RequestedTurn turn = new RequestedTurn(role.folder(), name,
					() -> read(role.name()).scheduled().contains(name));
			KvWatch watch = role.folder().watchAfter(role.roster(), turn);
			this.requests.add(turn);
			Futures.onDone(turn.outcome(), (_, _) -> {
				this.requests.remove(turn);
				watch.close();
			});
			return turn.outcome();
		});
	}

	@Override
	public void pause(String name) {
		detached(() -> {
			Role role = find(name);
			if (!role.roster().paused().contains(name)) {
				requireLists(role, name);
				role.folder().setPaused(name, true);
			}
			return role;
		});
	}

	/** A candidate that has just joined needs a moment to write its list. */
	private static void requireLists(Role role, String job) {
		long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(role.folder().scheduler().requestTimeout());
		for (Roster roster = role.roster(); !roster.withoutList().isEmpty(); roster = role.folder().readRoster()) {
			long left = deadline - System.nanoTime();
			if (left <= 0) {
				throw new IllegalStateException("""
						The job %s cannot be paused, since the candidate %s has not listed its jobs, and would ignore \
						the pause. Let it read and write the keys below %s, or try again when it has left the \
						election""".formatted(Text.quote(job), Text.quote(roster.withoutList().getFirst().identity()),
						Text.quote(role.folder().path())));
			}
			CompletableFuture<Boolean> changed = new CompletableFuture<>();
			try (KvWatch _ = role.folder().watchAfter(roster, (_) -> changed.complete(true))) {
				changed.completeOnTimeout(false, left, TimeUnit.NANOSECONDS).join();
			}
		}
	}

	@Override
	public void resume(String name) {
		detached(() -> {
			Role role = find(name);
			role.folder().setPaused(name, false);
			return role;
		});
	}

	/** Prefers this instance's own job, since it may lack access to the other roles. */
	private Role find(String job) {
		SortedSet<String> all = this.roles.get();
		List<String> own = all.stream().filter((role) -> this.registry.names(role).contains(job)).toList();
		List<Role> searched = (own.isEmpty() ? all : own).stream().map(this::read).toList();
		List<Role> found = searched.stream().filter((role) -> role.names().contains(job)).toList();
		if (found.isEmpty()) {
			throw unknown(job, new TreeSet<>(searched.stream().flatMap((role) -> role.scheduled().stream()).toList()));
		}
		if (found.size() > 1) {
			throw new IllegalArgumentException("The roles %s each have a job %s. Name the role"
				.formatted(found.stream().map((role) -> Text.quote(role.name())).toList(), Text.quote(job)));
		}
		return found.getFirst();
	}

	private IllegalArgumentException unknown(String job, Set<String> scheduled) {
		return new IllegalArgumentException("""
				No running instance has scheduled the job %s. The roles %s have the jobs %s. A job needs \
				@EnableScheduling, and a schedule that is not turned off. In a test without scheduling, call the \
				job's method instead""".formatted(Text.quote(job), this.roles.get().stream().map(Text::quote).toList(),
				scheduled.stream().map(Text::quote).toList()));
	}

	/** Adds the jobs of this instance, whose list may not be written yet. */
	private Role read(String role) {
		JobFolder folder = new JobFolder(this.client.get(), this.leadership.get().settings().prefix(), role);
		Roster roster = folder.readRoster();
		SortedSet<String> scheduled = roster.jobs();
		scheduled.addAll(this.registry.names(role));
		return new Role(role, folder, roster, scheduled);
	}

	private <T> T detached(Supplier<T> operation) {
		return Futures.await(startDetached(operation));
	}

	/**
	 * Leaves the caller's thread, since a test's thread can have a namespace of its own,
	 * which the jobs do not see. The beans are looked up before, since the caller may be
	 * creating one.
	 */
	private <T> CompletableFuture<T> startDetached(Supplier<T> operation) {
		var _ = this.client.get();
		var _ = this.leadership.get();
		return CompletableFuture.supplyAsync(operation, Thread::startVirtualThread);
	}

	@Override
	public void destroy() {
		this.requests.forEach((turn) -> turn.fail("the application has closed", null));
	}

	private record Role(String name, JobFolder folder, Roster roster, SortedSet<String> scheduled) {

		SortedSet<String> names() {
			SortedSet<String> names = new TreeSet<>(this.scheduled);
			names.addAll(this.roster.paused());
			return names;
		}

	}

	/** A record, so that an application can return it as JSON. */
	record ListedJob(String role, String name, boolean paused, @Nullable String runner, @Nullable Instant lastTurn,
			KvJobOutcome outcome, @Nullable Instant lastSuccess) implements KvJob {
	}

}
