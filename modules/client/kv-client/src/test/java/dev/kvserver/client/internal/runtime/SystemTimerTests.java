package dev.kvserver.client.internal.runtime;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import dev.kvserver.client.EventLog;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SystemTimerTests {

	@Test
	void cancelledTasksDoNotRunWhetherOrNotTheyAreTheEarliest() {
		BlockingQueue<String> runs = new LinkedBlockingQueue<>();
		CompletableFuture<Void> cancelled = new CompletableFuture<>();
		try (SystemTimer timer = new SystemTimer()) {
			timer.schedule(() -> {
				runs.add("busy");
				cancelled.join();
			}, Duration.ZERO);
			assertThat(EventLog.next(runs)).isEqualTo("busy");
			timer.schedule(() -> runs.add("earliest"), Duration.ZERO).run();
			timer.schedule(() -> runs.add("later"), Duration.ZERO).run();
			timer.schedule(() -> runs.add("kept"), Duration.ZERO);
			cancelled.complete(null);
			assertThat(EventLog.next(runs)).isEqualTo("kept");
		}
	}

}
