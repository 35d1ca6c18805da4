package dev.kvserver.server.internal.engine.supervision;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LiveDataWarningTests {

	@Test
	void warnsWhenLiveDataReachesHalfOfTheCapacity() {
		assertThat(new LiveDataWarning(() -> 0.49).check()).isEmpty();
		assertThat(new LiveDataWarning(() -> 0.5).check().orElseThrow()).startsWith("Live data takes 50%")
			.contains("Delete data");
	}

}
