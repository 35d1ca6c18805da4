package dev.kvserver.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;

import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * With {@link FailurePolicy#EXIT}, a failure of the server ends the application, and its
 * shutdown hooks run.
 */
@Tag("integration")
class ExitOnFailureTests {

	@Test
	void applicationExits(@TempDir Path directory) throws Exception {
		Path closed = directory.resolve("closed");
		ChildProcess.java(Application.class).arguments(closed.toString()).run().expect(1);
		assertThat(closed).exists();
	}

	/** The main class of an application, which only ends because of the failure. */
	static final class Application {

		private Application() {
		}

		public static void main(String[] args) throws InterruptedException {
			FailingClock clock = new FailingClock();
			KvServer server = KvServer.open(KvServerOptions.builder()
				.onFailure(FailurePolicy.EXIT)
				.recoveryTimeout(Duration.ofMinutes(1))
				.clock(clock)
				.build());
			Runtime.getRuntime().addShutdownHook(new Thread(() -> close(server, Path.of(args[0]))));
			clock.failOnce("kv-scheduler", new OutOfMemoryError("on purpose"));
			// Wakes up the thread, which then reads the clock.
			Future<?> granting = server.store().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build());
			assertThat(granting).isNotNull();
			new CountDownLatch(1).await();
		}

		private static void close(KvServer server, Path closed) {
			server.close();
			try {
				Files.createFile(closed);
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

	}

}
