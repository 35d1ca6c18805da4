package dev.kvserver.test;

import java.nio.file.Path;

import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The copies of the nested jars. */
@Timeout(120)
class TemporaryFilesIT {

	@Test
	void noneRemainsEvenWithoutShutdownHooks(@TempDir Path temporary) throws Exception {
		ChildProcess.java(Halting.class, "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + temporary).run().expect(0);
		assertThat(temporary).isEmptyDirectory();
	}

	static final class Halting {

		private Halting() {
		}

		public static void main(String[] arguments) {
			KvTestServer.builder().start().put("key", "value");
			Runtime.getRuntime().halt(0);
		}

	}

}
