package dev.kvserver.spring.boot.internal.job;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

import dev.kvserver.spring.boot.internal.job.Roster.Candidate;
import dev.kvserver.spring.boot.internal.job.Roster.JobList;

/**
 * The lists of jobs that this instance wants to have in the {@link Roster}. A list only
 * shrinks, and its number is never used again within a candidacy. Thread-safe.
 */
final class JobLists {

	private final Map<Integer, Set<String>> lists = new HashMap<>();

	private long token;

	private int lastNumber;

	/**
	 * Adapts the lists to the jobs of this instance.
	 * @param candidacy the token of the current candidacy
	 * @param source is asked while no {@link #place} can be taken, so that a job cannot
	 * begin a turn and leave the lists at once
	 */
	synchronized void update(long candidacy, Supplier<Set<String>> source) {
		Set<String> jobs = new HashSet<>(source.get());
		if (this.token != candidacy) {
			this.token = candidacy;
			this.lastNumber = 0;
			this.lists.clear();
			this.lists.put(0, jobs);
			return;
		}
		this.lists.values().forEach((list) -> list.retainAll(jobs));
		this.lists.entrySet().removeIf((list) -> list.getKey() > 0 && list.getValue().isEmpty());
		this.lists.values().forEach(jobs::removeAll);
		if (!jobs.isEmpty()) {
			this.lists.put(++this.lastNumber, jobs);
		}
	}

	/** Returns the lists that differ in the store. An empty further list is obsolete. */
	synchronized Map<Integer, Set<String>> differences(Candidate stored) {
		Map<Integer, Set<String>> differences = new HashMap<>();
		stored.lists().keySet().forEach((number) -> differences.put(number, Set.of()));
		this.lists.forEach((number, jobs) -> {
			JobList list = stored.lists().get(number);
			if (list != null && list.jobs().equals(jobs)) {
				differences.remove(number);
			}
			else {
				differences.put(number, Set.copyOf(jobs));
			}
		});
		return differences;
	}

	/**
	 * Returns this instance's place in the queue of a job if it is the first, and
	 * otherwise {@link Roster#NO_PLACE}.
	 */
	synchronized long place(String job, long candidacy, Roster roster) {
		Candidate self = roster.candidate(candidacy);
		long place = (self != null && this.token == candidacy) ? ownPlace(job, self) : Roster.NO_PLACE;
		boolean first = roster.candidates()
			.stream()
			.allMatch((other) -> other.token() == candidacy || other.place(job) > place);
		return first ? place : Roster.NO_PLACE;
	}

	/** The store may still show a list from which the job has been removed. */
	private long ownPlace(String job, Candidate self) {
		for (Map.Entry<Integer, Set<String>> list : this.lists.entrySet()) {
			if (list.getValue().contains(job)) {
				JobList stored = self.lists().get(list.getKey());
				return (list.getKey() == 0) ? self.token() : (stored != null) ? stored.revision() : Roster.NO_PLACE;
			}
		}
		return Roster.NO_PLACE;
	}

}
