package dev.kvserver.backup.internal;

import java.util.List;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("integration")
class WrongBranchTests extends BackupFixture {

	@Test
	void aRefusedServerSaysThatTheHistoryToDiscardIsAnotherOne() {
		try (KvServer server = startVerified("first")) {
			archive(server, "key", "value");
		}
		Logger core = (Logger) LoggerFactory.getLogger("dev.kvserver.server");
		ListAppender<ILoggingEvent> log = new ListAppender<>();
		log.start();
		core.addAppender(log);
		try {
			assertThatExceptionOfType(HistoryConflictException.class)
				.isThrownBy(() -> start(discarding(server("empty", this.options), List.of("5f3a9c01d2e4b687-29"))));
		}
		finally {
			core.detachAppender(log);
		}
		assertThat(log.list.toString()).containsOnlyOnce("687-29' (etcd: --discard-history) has no effect now");
	}

}
