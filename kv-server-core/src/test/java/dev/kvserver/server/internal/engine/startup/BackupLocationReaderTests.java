package dev.kvserver.server.internal.engine.startup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.tls.CapturedLog;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class BackupLocationReaderTests {

	private static final BackupOwner SELF = new BackupOwner(1, "token", "name", true, null, Clock.system());

	private final Owned location = new Owned();

	private long nanos;

	private final BackupLocationReader reader = new BackupLocationReader(this.location, SELF, () -> this.nanos,
			Runnable::run);

	@Test
	void anOwnerIsGoneWhenItsTimeToRespondHasPassed() {
		this.location.running = false;
		assertThat(presenceAfter(22)).isEqualTo(BackupLocationView.Presence.UNKNOWN);
		assertThat(presenceAfter(1)).isEqualTo(BackupLocationView.Presence.GONE);
	}

	@Test
	void anOwnerThatIsAskedLateHasItsWholeTimeToRespond() {
		this.location.running = false;
		this.location.writable = false;
		presenceAfter(15);
		this.location.writable = true;
		assertThat(presenceAfter(21)).isEqualTo(BackupLocationView.Presence.UNKNOWN);
		assertThat(presenceAfter(1)).isEqualTo(BackupLocationView.Presence.GONE);
	}

	@Test
	void anOwnerThatCannotBeAskedIsGoneUnlessItArchives() {
		this.location.writable = false;
		assertThat(presenceAfter(23)).isEqualTo(BackupLocationView.Presence.GONE);
		this.location.sequence++;
		assertThat(presenceAfter(1)).isEqualTo(BackupLocationView.Presence.ALIVE);
	}

	@Test
	void anOwnerThatWasSeenNeverExpires() {
		assertThat(presenceAfter(3)).isEqualTo(BackupLocationView.Presence.ALIVE);
		this.location.running = false;
		assertThat(presenceAfter(600)).isEqualTo(BackupLocationView.Presence.ALIVE);
		this.location.readable = false;
		this.reader.forget();
		assertThat(presenceAfter(60)).isEqualTo(BackupLocationView.Presence.ALIVE);
	}

	@Test
	void theTimeOfAnOutageDoesNotCountAgainstTheOwner() {
		this.location.running = false;
		presenceAfter(15);
		this.location.readable = false;
		presenceAfter(10);
		this.location.readable = true;
		assertThat(presenceAfter(21)).isEqualTo(BackupLocationView.Presence.UNKNOWN);
		assertThat(presenceAfter(1)).isEqualTo(BackupLocationView.Presence.GONE);
	}

	@Test
	void theLocationIsReadAtOnceAndThenEverySecond() {
		this.reader.refresh();
		assertThat(this.reader.view().pending()).isFalse();
		presenceAfter(1);
		assertThat(this.location.sequence).isEqualTo(1);
		this.reader.refresh();
		assertThat(presenceAfter(0)).isEqualTo(BackupLocationView.Presence.UNKNOWN);
		assertThat(presenceAfter(1)).isEqualTo(BackupLocationView.Presence.ALIVE);
	}

	@Test
	void aViewIsValidForFifteenSeconds() {
		this.reader.refresh();
		this.nanos += TimeUnit.SECONDS.toNanos(15);
		assertThat(this.reader.view().pending()).isFalse();
		this.nanos++;
		assertThat(this.reader.view().pending()).isTrue();
	}

	@Test
	void nothingIsConcludedFromALocationThatFailsOrHangs() {
		this.location.readable = false;
		this.reader.refresh();
		assertThat(this.reader.view()).isEqualTo(BackupLocationView.UNREACHABLE);
		BackupLocationReader hanging = new BackupLocationReader(this.location, SELF, () -> this.nanos, (read) -> {
		});
		hanging.refresh();
		this.nanos += TimeUnit.SECONDS.toNanos(16);
		assertThat(hanging.view()).isEqualTo(BackupLocationView.UNREACHABLE);
	}

	@Test
	void eachFailureIsLoggedOnce() {
		try (CapturedLog log = CapturedLog.of(BackupLocationReader.class)) {
			this.location.writable = false;
			presenceAfter(5);
			assertThat(log.messages("The owner")).singleElement().asString().endsWith("The location is full");
			this.location.readable = false;
			presenceAfter(5);
			assertThat(log.messages("The data")).singleElement().asString().endsWith("The location does not respond");
		}
	}

	@Test
	void aSingleServerReadsWhileItWaitsAndCanBeInterrupted() {
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(HistoryConflictException.class)
			.isThrownBy(() -> this.reader.await(StartAdmission::ofTakeOver))
			.withMessageContaining("interrupted");
		assertThat(Thread.interrupted()).isTrue();
		assertThat(this.reader.view().pending()).isFalse();
	}

	@Test
	void aSingleServerEndsItsStartWithARefusal() {
		assertThat(this.reader.await((view) -> new StartAdmission.Granted())).isEqualTo(new StartAdmission.Granted());
		presenceAfter(3);
		assertThatExceptionOfType(HistoryConflictException.class)
			.isThrownBy(() -> this.reader.await(StartAdmission::ofTakeOver));
	}

	private BackupLocationView.Presence presenceAfter(int seconds) {
		for (int i = 0; i < seconds; i++) {
			this.nanos += TimeUnit.SECONDS.toNanos(1);
			this.reader.refresh();
		}
		return this.reader.view().owners().get(0).presence();
	}

	/** A location with one idle owner. */
	private static final class Owned implements BackupDriver {

		private boolean writable = true;

		private boolean readable = true;

		private boolean running = true;

		private long sequence;

		@Override
		public List<TimelineHead> heads() {
			if (!this.readable) {
				throw new RestoreException("The location does not respond", null);
			}
			return List.of(new TimelineHead("timeline", EpochHistory.BLANK, Instant.EPOCH, this.sequence,
					Duration.ofSeconds(20), false));
		}

		@Override
		public void probe(BackupOwner asking) {
			if (!this.writable) {
				throw new RestoreException("The location is full", null);
			}
			this.sequence += this.running ? 1 : 0;
		}

		@Override
		public boolean restoresIfEmpty() {
			return false;
		}

		@Override
		public boolean readOnly() {
			return false;
		}

		@Override
		public @Nullable Fetched fetch(BackupOwner owner) {
			throw new UnsupportedOperationException();
		}

		@Override
		public Running start(BackupSource source) {
			throw new UnsupportedOperationException();
		}

	}

}
