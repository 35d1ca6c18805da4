package dev.kvserver.jdbc.internal.log;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.support.metrics.Counter;

import static org.assertj.core.api.Assertions.assertThat;

/** Each read gets one outcome, and none is served by a query that was sent before it. */
class WaitingReadsTests {

	private final WaitingReads reads = new WaitingReads();

	private final List<String> served = new ArrayList<>();

	private final Map<String, Throwable> failed = new HashMap<>();

	@Test
	void readThatArrivesDuringAQueryWaitsForTheNextOne() {
		add("early", 0);
		long query = this.reads.mark();
		add("late", 0);
		this.reads.release(query);
		assertThat(this.served).containsExactly("early");
		assertThat(this.reads.isEmpty()).isFalse();
		this.reads.release(this.reads.mark());
		assertThat(this.served).containsExactly("early", "late");
		assertThat(this.reads.isEmpty()).isTrue();
	}

	@Test
	void readsThatWaitForACommitShareItsOutcome() {
		add("first", 0);
		add("second", 0);
		this.reads.handOver(ReadBarrier.Reader::ready);
		add("third", 0);
		this.reads.handOver((commit) -> commit.failed(EtcdError.TIMEOUT.exception()));
		assertThat(this.served).containsExactly("first", "second");
		assertThat(this.failed).isEqualTo(Map.of("third", EtcdError.TIMEOUT.exception()));
	}

	@Test
	void oldReadsTimeOutAndAllOthersEndWithTheServer() {
		add("old", 1);
		add("recent", 3);
		this.reads.expire(2, new Counter());
		this.reads.close();
		add("late", 4);
		assertThat(this.served).isEmpty();
		assertThat(this.failed).isEqualTo(Map.of("old", EtcdError.TIMEOUT.exception(), "recent",
				EtcdError.STOPPED.exception(), "late", EtcdError.STOPPED.exception()));
	}

	private void add(String name, long nowNanos) {
		this.reads.add(ReadBarrier.Reader.of(() -> this.served.add(name), (failure) -> this.failed.put(name, failure)),
				nowNanos);
	}

}
