package dev.kvserver.backup.internal;

import java.io.IOException;
import java.time.Duration;

import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

class BackupLoopTests {

	/** A member that has nothing to upload does not try the location when it stops. */
	@Test
	void shutdownDoesNotReportAProblemAsResolved() {
		Duration minute = Duration.ofMinutes(1);
		BackupLoop loop = new BackupLoop("loop", "", minute, minute, (last, retry) -> {
			if (!last) {
				throw new IOException("unreachable");
			}
		});
		loop.start();
		await("a failure").until(() -> loop.failures() > 0);
		loop.close(minute);
		assertThat(loop.problem()).contains("unreachable");
	}

}
