package dev.kvserver.server.internal.support.memory;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class HeapQuotaTests {

	private final AtomicLong keys = new AtomicLong();

	private final AtomicLong watches = new AtomicLong();

	private final HeapQuota memory = new HeapQuota(160);

	@Test
	void watchesCountAgainstTheLocalShareAndKeysAgainstTheLimit() {
		this.memory.count(this.keys::get);
		this.memory.countLocal(this.watches::get);
		this.memory.limit(List.of(new HeapQuota.Limit(40, true, HeapQuota.Source.QUOTA)));
		this.keys.set(10);
		this.watches.set(120);
		assertThat(this.memory.isFull()).isFalse();
		assertThat(this.memory.bytes(this.memory.fullest())).isEqualTo(10);
		assertThat(this.memory.totalBytes(true)).isEqualTo(130);

		this.watches.set(150);
		assertThat(this.memory.isFull()).isTrue();

		this.watches.set(0);
		this.keys.set(40);
		assertThat(this.memory.isFull()).isTrue();
	}

	@Test
	void serverReportsTheUseOfItsOwnKind() {
		this.memory.countPerLimit((limit) -> limit.holdsValues() ? 900 : 30);
		this.memory.limit(List.of(new HeapQuota.Limit(1000, true, HeapQuota.Source.QUOTA),
				new HeapQuota.Limit(160, false, HeapQuota.Source.KEY_QUOTA)));
		assertThat(this.memory.totalBytes(true)).isEqualTo(900);
		assertThat(this.memory.totalBytes(false)).isEqualTo(30);
	}

	@Test
	void isFullUntilASixteenthIsReleased() {
		this.memory.count(this.keys::get);
		this.memory.countLocal(this.watches::get);
		this.keys.set(100);
		this.watches.set(59);
		assertThat(this.memory.isFull()).isFalse();
		assertThat(this.memory.free()).isEqualTo(1);
		this.watches.set(61);
		assertThat(this.memory.isFull()).isTrue();
		assertThat(this.memory.free()).isZero();
		this.watches.set(50);
		assertThat(this.memory.isFull()).isTrue();
		this.watches.set(49);
		assertThat(this.memory.isFull()).isFalse();
		this.watches.set(59);
		assertThat(this.memory.isFull()).isFalse();
	}

}
