package dev.kvserver.spring.boot.server.internal.embedded;

import java.nio.file.Path;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class DefaultBootstrapServerTests {

	@Test
	void importLeavesARiseOfTheFormatLevelToTheFinalOptions(@TempDir Path directory) {
		assertThat(limit(directory, 1, 0)).as("no rise is due").isZero();
		assertThat(limit(directory, 2, 0)).as("a new directory").isOne();
		try (DataDirectory data = DataDirectory.open(new FileDisk(), directory, null, new MemberIdentity(1, 1),
				Build.CURRENT)) {
			data.raiseLevel(2);
			data.complete();
		}
		assertThat(limit(directory, 2, 0)).as("after the rise").isZero();
		assertThat(limit(directory, 3, 0)).as("before the next rise").isEqualTo(2);
		assertThat(limit(directory, 3, 1)).as("already limited").isOne();
	}

	private static int limit(Path directory, int defaultLevel, int configured) {
		KvServerOptions.Builder options = KvServerOptions.builder().dataDirectory(directory).maxFormatLevel(configured);
		return DefaultBootstrapServer.withoutFormatRise(options, new Build("invented", 1, defaultLevel, 3))
			.maxFormatLevel();
	}

}
