package dev.kvserver.raft.internal.log;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LogPositionsTests {

	private final LogPositions positions = new LogPositions();

	/** This happens if the first remaining file starts with that record. */
	@Test
	void entriesStartAfterACutWithoutEarlierEntries() {
		this.positions.cut(100);
		this.positions.add(101, 7);
		this.positions.add(102, 8);
		assertThat(this.positions.firstIndex()).isEqualTo(101);
		assertThat(this.positions.record(100)).isEqualTo(LogPositions.NONE);
		assertThat(this.positions.record(102)).isEqualTo(8);
	}

	@Test
	void cutEntriesAreReplaced() {
		for (int i = 1; i <= 5; i++) {
			this.positions.add(i, i);
		}
		this.positions.cut(3);
		this.positions.add(4, 7);
		assertThat(this.positions.firstIndex()).isOne();
		assertThat(this.positions.record(3)).isEqualTo(3);
		assertThat(this.positions.record(4)).isEqualTo(7);
	}

}
