package dev.kvserver.jdbc.internal.log;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.service.lease.LeaseTimes;
import dev.kvserver.server.internal.store.lease.Lessor;

/**
 * Asks the leader for the time to live of leases, and answers as the leader. Only the
 * leader's lease timers are authoritative, and an instance that started later cannot know
 * the remaining time. Questions and answers travel in the rows of the log. Any thread can
 * ask; the other methods are for the log thread, unless they say otherwise.
 */
final class LeaseQuestions {

	private final Lessor lessor;

	private final Clock clock;

	private final Leadership leadership;

	/** The questions of this instance, by their random ids. */
	private final Map<Long, OpenQuestion> open = new ConcurrentHashMap<>();

	/** The leases that other instances have asked this instance about, by question id. */
	private final Map<Long, Long> asked = new HashMap<>();

	private volatile boolean unsent;

	LeaseQuestions(Lessor lessor, Clock clock, Leadership leadership) {
		this.lessor = lessor;
		this.clock = clock;
		this.leadership = leadership;
	}

	/**
	 * Answers locally if possible, and otherwise asks the leader. This instance must have
	 * caught up with the log since the call began.
	 */
	void ask(long lease, Completion completion, long nowNanos) {
		if (this.leadership.isLeading() || this.lessor.find(lease) == null) {
			completion.done(answer(lease));
			return;
		}
		this.open.put(ThreadLocalRandom.current().nextLong(), new OpenQuestion(lease, completion, nowNanos));
		this.unsent = true;
	}

	/**
	 * After an outage, a lease's timer only restarts once its holder has had time to
	 * reconnect. Until then, the lease reports its granted time to live.
	 */
	private LeaseTimeToLiveResponse answer(long id) {
		LeaseTimeToLiveResponse.Builder answer = LeaseTimes.timeToLive(id, this.lessor.find(id), this.clock.nanoTime());
		return answer.setTTL(Math.min(answer.getTTL(), answer.getGrantedTTL())).build();
	}

	/** Whether there is a question or an answer that should not wait for a heartbeat. */
	boolean isUrgent() {
		return this.unsent || !this.asked.isEmpty();
	}

	/** Each row repeats the open questions, since the leader can have changed. */
	void addTo(Batch.Builder row) {
		this.unsent = false;
		this.open.forEach((id, question) -> row.putQuestions(id, question.lease()));
		this.asked.forEach((id, lease) -> row.putAnswers(id, answer(lease)));
		this.asked.clear();
	}

	/**
	 * Processes the questions and answers of a row that {@link LogState} has accepted.
	 */
	void take(Batch row) {
		if (this.leadership.isLeading()) {
			this.asked.putAll(row.getQuestionsMap());
		}
		row.getAnswersMap().forEach((id, answer) -> {
			OpenQuestion question = this.open.remove(id);
			if (question != null) {
				question.completion().done(answer);
			}
		});
	}

	/** Fails the questions that were asked up to a time. Any thread. */
	void fail(long untilNanos, EtcdError error) {
		this.open.forEach((id, question) -> {
			if (question.sinceNanos() - untilNanos <= 0 && this.open.remove(id) != null) {
				question.completion().failed(error.exception());
			}
		});
	}

	private record OpenQuestion(long lease, Completion completion, long sinceNanos) {
	}

}
