package dev.kvserver.spring.boot.internal.job;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

import org.jspecify.annotations.Nullable;

/**
 * The candidates of a role and their jobs, at one revision of the store.
 * <p>
 * Each job has a queue of the candidates that have it, and runs in the first one. A
 * candidate's place is its token if the job is in its first list. For a job that it has
 * scheduled later, its place is the revision that created the further list. A candidate
 * that has no list yet may have any job. Nobody can therefore get ahead of a runner, and
 * a runner can rely on an old roster.
 *
 * @param revision the revision
 * @param candidates the candidates
 * @param paused the names of the paused jobs
 * @param values the records by the name of the job, or a request if it has replaced a
 * record that has no copy
 */
record Roster(long revision, List<Candidate> candidates, Set<String> paused, Map<String, String> values) {

	/** The place of a candidate that does not have the job. */
	static final long NO_PLACE = Long.MAX_VALUE;

	@Nullable Candidate candidate(long token) {
		return this.candidates.stream().filter((each) -> each.token() == token).findFirst().orElse(null);
	}

	/** Returns the first candidate in a job's queue. */
	@Nullable Candidate runner(String job) {
		return this.candidates.stream()
			.filter((each) -> each.place(job) != NO_PLACE)
			.min(Comparator.comparingLong((each) -> each.place(job)))
			.orElse(null);
	}

	/** Whether a job has a candidate other than the one with the given token. */
	boolean hasOtherCandidate(String job, long token) {
		return this.candidates.stream().anyMatch((each) -> each.token() != token && each.place(job) != NO_PLACE);
	}

	List<Candidate> withoutList() {
		return this.candidates.stream().filter((each) -> !each.hasList()).toList();
	}

	/** Returns the jobs that a candidate has. Without its list, the records tell. */
	SortedSet<String> jobs() {
		SortedSet<String> jobs = new TreeSet<>(withoutList().isEmpty() ? Set.of() : this.values.keySet());
		this.candidates.forEach((each) -> each.lists().values().forEach((list) -> jobs.addAll(list.jobs())));
		return jobs;
	}

	/**
	 * A candidate.
	 *
	 * @param lists its lists by their numbers, where 0 is the first list
	 */
	record Candidate(long token, long lease, String identity, Map<Integer, JobList> lists) {

		boolean hasList() {
			return this.lists.containsKey(0);
		}

		long place(String job) {
			JobList first = this.lists.get(0);
			if (first == null || first.jobs().contains(job)) {
				return this.token;
			}
			return this.lists.values()
				.stream()
				.filter((list) -> list.jobs().contains(job))
				.mapToLong(JobList::revision)
				.min()
				.orElse(NO_PLACE);
		}

	}

	/**
	 * Some jobs of a candidate.
	 *
	 * @param revision the revision that created the list
	 */
	record JobList(long revision, Set<String> jobs) {
	}

}
