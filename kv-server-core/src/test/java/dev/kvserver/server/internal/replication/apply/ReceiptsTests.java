package dev.kvserver.server.internal.replication.apply;

import java.time.Duration;

import org.junit.jupiter.api.Test;

import dev.kvserver.proto.extensionpb.Receipt;
import dev.kvserver.server.internal.support.loop.ManualClock;

import static org.assertj.core.api.Assertions.assertThat;

class ReceiptsTests {

	private final ManualClock clock = new ManualClock(0);

	private final Receipts receipts = new Receipts(this.clock);

	@Test
	void timeOfForgottenTransactionsIsNotCovered() {
		this.clock.advance(Duration.ofNanos(10));
		this.receipts.add(-1, 7);
		this.clock.advance(Duration.ofNanos(5));
		for (int id = 1; id < Receipts.MAX_COUNT; id++) {
			this.receipts.add(id, 7 + id);
		}
		assertThat(this.receipts.find(-1)).isEqualTo(receipt(7, 15));
		assertThat(this.receipts.find(-2)).isEqualTo(receipt(0, 15));
		this.receipts.add(-2, 1 << 20);
		assertThat(this.receipts.find(-1)).isEqualTo(receipt(0, 5));
	}

	private static Receipt receipt(long revision, long coveredNanos) {
		return Receipt.newBuilder().setRevision(revision).setCoveredNanos(coveredNanos).build();
	}

}
