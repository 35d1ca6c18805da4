package dev.kvserver.server.internal.service.watch;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.store.storage.MemoryStorage;

import static org.assertj.core.api.Assertions.assertThat;

class ResumingStreamsTests {

	private static final long FAR = 10_000;

	private final WatchFixture fixture = new WatchFixture(Fixtures.WATCH_OPTIONS, new MemoryStorage());

	private long millis;

	private final ResumingStreams resuming = new ResumingStreams(() -> TimeUnit.MILLISECONDS.toNanos(this.millis));

	private WatchStream streamWith(int watchers) {
		WatchFixture.Client client = this.fixture.client();
		IntStream.range(0, watchers).forEach((i) -> client.create(WatchFixture.watch("k" + i)));
		return client.stream;
	}

	@Test
	void fewWatchersAndRecentOnesDoNotWait() {
		this.resuming.created(streamWith(1), FAR);
		this.resuming.created(streamWith(50), 100);
		assertThat(this.resuming.remainingNanos()).isEqualTo(Long.MAX_VALUE);
	}

	@Test
	void streamWithEnoughWatchersForAReadDoesNotWait() {
		WatchStream stream = streamWith(1_000);
		stream.behind().addAll(stream.watchers());
		this.resuming.created(stream, FAR);
		assertThat(this.resuming.contains(stream)).isFalse();
	}

	@Test
	void streamIsReleasedWhenNoFurtherWatcherComes() {
		WatchStream stream = streamWith(50);
		this.resuming.created(stream, FAR);
		this.millis++;
		assertThat(this.resuming.release()).isEmpty();
		assertThat(this.resuming.contains(stream)).isTrue();
		this.millis++;
		assertThat(this.resuming.release()).containsExactly(stream);
		assertThat(this.resuming.contains(stream)).isFalse();
	}

	@Test
	void clientThatKeepsCreatingWatchersIsServedTenTimesASecond() {
		WatchStream stream = streamWith(50);
		int releases = 0;
		for (; this.millis < 1_050; this.millis++) {
			this.resuming.created(stream, FAR);
			releases += this.resuming.release().size();
		}
		assertThat(releases).isEqualTo(10);
	}

}
