package dev.kvserver.server.internal.store.mvcc.index;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class StagedChangesTests {

	private final StagedChanges changes = new StagedChanges();

	@Test
	void changesAreFoundUntilTheBatchEnds() {
		stage(1_000);
		assertThat(this.changes.find(7, 0)).containsExactly(7);
		assertThat(this.changes.find(7, 1)).isNull();
		this.changes.clear();
		assertThat(this.changes.find(7, 0)).isNull();
		assertThat(this.changes.sizeBytes()).isZero();
	}

	@Test
	void theCapacityForALargeBatchIsReleased() {
		stage(1_000_000);
		this.changes.clear();
		assertThat(this.changes.capacity()).isLessThan(1_000);
		stage(1_000);
		assertThat(this.changes.find(999, 0)).containsExactly((byte) 999);
	}

	private void stage(int count) {
		for (int i = 0; i < count; i++) {
			this.changes.add(i, 0, new byte[] { (byte) i });
		}
	}

}
