package dev.kvserver.jdbc.internal.log;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.LogCheckpoint;

import static org.assertj.core.api.Assertions.assertThat;

/** Two instances have written to server 1. Instance 1 reaches server 2 after a minute. */
class FailoverWaitTests {

	private final LogState log = new LogState(
			LogCheckpoint.newBuilder().setServer(1).putAllLastRows(Map.of(1L, 1L, 2L, 2L)).build());

	private final AtomicInteger ends = new AtomicInteger();

	private final FailoverWait wait = new FailoverWait(this.log, this.ends::incrementAndGet);

	private long seq = 2;

	@BeforeEach
	void failOver() {
		assertThat(waitsAt(0, 1)).isFalse();
		assertThat(waitsAt(60, 2)).isTrue();
		writeToTheNewServer(1);
	}

	@Test
	void writesWaitUntilEachInstanceCouldReportALoss() {
		assertThat(waitsAt(61, 2)).isTrue();
		writeToTheNewServer(2);
		assertThat(waitsAt(61, 2)).isFalse();
		assertThat(waitsAt(62, 2)).isFalse();
		assertThat(this.ends).hasValue(1);
	}

	@Test
	void writesWaitForAnInstanceWhoseConnectionHangsButNotForADeadOne() {
		assertThat(waitsAt(60 + DatabaseLog.TIMEOUT_SECONDS, 2)).isTrue();
		assertThat(waitsAt(70, 2)).isFalse();
		assertThat(this.ends).hasValue(1);
	}

	private void writeToTheNewServer(long writer) {
		Batch row = Batch.newBuilder().setWriter(writer).setSeen(this.seq).setServer(2).build();
		this.log.accept(++this.seq, row);
	}

	private boolean waitsAt(int second, long server) {
		this.wait.update(server, TimeUnit.SECONDS.toNanos(second));
		return this.wait.isWaiting();
	}

}
