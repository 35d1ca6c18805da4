package dev.kvserver.test;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** The copies of the nested jars. */
@Timeout(120)
class TemporaryFilesIT {

	@Test
	void noneRemainsEvenWithoutShutdownHooks(@TempDir Path temporary) throws Exception {
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + temporary, "-cp",
				System.getProperty("java.class.path"), Halting.class.getName())
			.redirectErrorStream(true)
			.start();
		String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		assertThat(process.waitFor()).as("%s", output).isZero();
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
