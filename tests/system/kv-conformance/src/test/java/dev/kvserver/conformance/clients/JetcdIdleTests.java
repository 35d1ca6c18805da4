package dev.kvserver.conformance.clients;

import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.kvserver.conformance.process.LocalServer;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * jetcd pings idle connections by default. etcd rejects the fourth ping. This takes 40
 * seconds, since grpc-java pings every 10 seconds at most.
 */
@Tag("more-clients")
class JetcdIdleTests {

	@Test
	void idleClientStaysConnected() throws Exception {
		try (Frames frames = new Frames(); KvServer server = LocalServer.start(KvServerOptions.builder())) {
			try (Client client = Client.builder()
				.endpoints("http://127.0.0.1:" + server.port())
				.keepaliveTime(Duration.ofSeconds(10))
				.build()) {
				ByteSequence key = ByteSequence.from("key", UTF_8);
				client.getKVClient().put(key, key).get(60, TimeUnit.SECONDS);
				await().atMost(Duration.ofMinutes(5)).until(() -> frames.count("INBOUND PING: ack=true") >= 4);
				client.getKVClient().put(key, key).get(60, TimeUnit.SECONDS);
				assertThat(frames.count("INBOUND GO_AWAY")).isZero();
			}
		}
	}

	/** The HTTP/2 frames of clients, which grpc-java logs. */
	private static final class Frames implements AutoCloseable {

		private final Logger logger = (Logger) LoggerFactory.getLogger("io.grpc.netty.NettyClientHandler");

		private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

		Frames() {
			this.appender.list = new CopyOnWriteArrayList<>();
			this.appender.start();
			this.logger.setLevel(Level.DEBUG);
			this.logger.setAdditive(false);
			this.logger.addAppender(this.appender);
		}

		long count(String text) {
			return this.appender.list.stream().filter((event) -> event.getFormattedMessage().contains(text)).count();
		}

		@Override
		public void close() {
			this.logger.detachAppender(this.appender);
			this.logger.setAdditive(true);
			this.logger.setLevel(null);
		}

	}

}
