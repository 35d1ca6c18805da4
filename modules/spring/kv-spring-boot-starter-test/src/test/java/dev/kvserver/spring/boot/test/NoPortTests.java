package dev.kvserver.spring.boot.test;

import java.nio.file.Files;
import java.nio.file.Path;

import dev.kvserver.server.KvServer;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.TestContextManager;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The default fixture does not listen even for a moment. It runs in a process of its own,
 * since the server's classes are only preloaded once, and only with several processors.
 */
@Timeout(180)
@Tag("integration")
class NoPortTests {

	@Test
	void defaultFixtureNeverListens(@TempDir Path directory) throws Exception {
		ChildProcess
			.java(Fixture.class, "-XX:TieredStopAtLevel=1", "-XX:ActiveProcessorCount=2",
					"-Xlog:class+load:file=classes")
			.directory(directory)
			.run()
			.expect(0);
		// Each port of the server is opened with Netty's ServerBootstrap.
		assertThat(Files.readAllLines(directory.resolve("classes")))
			.anyMatch((line) -> line.contains(KvServer.class.getName() + " "))
			.filteredOn((line) -> line.contains("io.netty.bootstrap.ServerBootstrap"))
			.isEmpty();
	}

	@SpringBootTest(classes = Application.class,
			properties = { "spring.main.web-application-type=none", "spring.grpc.server.enabled=false" })
	@AutoConfigureTestKv
	static class Fixture {

		public static void main(String[] args) {
			new TestContextManager(Fixture.class).getTestContext().getApplicationContext().getBean(TestKv.class);
			System.exit(0);
		}

	}

	@EnableAutoConfiguration
	static class Application {

	}

}
