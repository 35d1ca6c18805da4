package dev.kvserver.server.internal.replication.consensus;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class StartGateTests {

	private final List<Reader> reads = new ArrayList<>();

	private final Leadership leadership = new Leadership(1, 1);

	private final StartGate gate = new StartGate(this.leadership, this.reads::add);

	@Test
	void readIsRepeatedUntilItSucceeds() {
		this.leadership.follow(1, 2);
		this.reads.get(0).failed(EtcdError.TIMEOUT.exception());
		assertThat(this.gate.isOpen()).isFalse();
		this.reads.get(1).ready();
		assertThat(this.gate.isOpen()).isTrue();
	}

	@Test
	void opensAlthoughEachCallIsFollowedByAnother() {
		callUntilOpen();
		this.reads.get(0).ready();
		assertThat(this.gate.isOpen()).isTrue();
	}

	private void callUntilOpen() {
		assertThat(this.reads).hasSizeLessThan(1_000);
		if (!this.gate.isOpen()) {
			this.gate.await(Reader.of(this::callUntilOpen, (failure) -> {
			}));
		}
	}

}
