package dev.kvserver.backup.internal;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.api.Clock;
import dev.kvserver.backup.BackupException;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Restores from a location whose connections break. Each break takes two minutes. */
class BrokenDownloadTests extends BackupFixture {

	private final AtomicLong nanos = new AtomicLong();

	private final AtomicInteger downloads = new AtomicInteger();

	private final Clock slowClock = new Clock() {

		@Override
		public long nanoTime() {
			return BrokenDownloadTests.this.nanos.get();
		}

		@Override
		public Instant now() {
			return Instant.now();
		}

	};

	@Test
	void aRestoreByHandRepeatsOnlyTheObjectThatHasBroken() {
		fill();
		breakEachObjectOnce();
		try (Backups backups = new Backups(this.location, this.options.keys(), BackupProgress.NONE)) {
			assertThat(backups.restore(RestorePoint.LATEST, newFile(), true).revision()).isEqualTo(3);
		}
		assertThat(this.downloads).as("a snapshot and two segments").hasValue(2 * 3);
	}

	@Test
	void anAutomaticRestoreLastsAsLongAsItMakesProgress() {
		fill();
		breakEachObjectOnce();
		try (BackupDriver.Fetched fetched = fetch()) {
			assertThat(fetched.state()).startsWith("revision 3 ");
		}
		assertThat(this.downloads).hasValue(2 * 3);
	}

	@Test
	void anObjectThatAlwaysBreaksEndsTheRestore() {
		fill();
		this.location.transfer = (name, content) -> name.contains(BackupObject.SEGMENTS) ? broken(content) : content;
		assertThatExceptionOfType(RestoreException.class).isThrownBy(this::fetch)
			.withMessageContainingAll("cannot be read", "Connection reset", "Nothing was changed");
	}

	@Test
	void onlyAnAttemptThatComesFurtherRenewsThePatience() {
		assertThatExceptionOfType(BackupException.class)
			.isThrownBy(() -> new Patience(this.slowClock, "Trying again").retry((progress) -> {
				progress.accept(Math.min(3, this.downloads.incrementAndGet()));
				this.nanos.addAndGet(Duration.ofMinutes(2).toNanos());
				throw FaultyLocation.outage();
			}));
		assertThat(this.downloads).hasValue(5);
	}

	private void fill() {
		try (KvServer server = startVerified(null)) {
			archive(server, "a", "1");
			archive(server, "a", "2");
		}
	}

	private void breakEachObjectOnce() {
		Set<String> seen = ConcurrentHashMap.newKeySet();
		this.location.transfer = (name, content) -> {
			if (BackupObject.parse(name) == null) {
				return content;
			}
			this.downloads.incrementAndGet();
			return seen.add(name) ? broken(content) : content;
		};
	}

	private InputStream broken(InputStream content) {
		this.nanos.addAndGet(Duration.ofMinutes(2).toNanos());
		return new FilterInputStream(content) {

			@Override
			public int read(byte[] bytes, int offset, int length) throws IOException {
				throw new IOException("Connection reset");
			}

		};
	}

	private BackupDriver.Fetched fetch() {
		return requireNonNull(
				NewestBackup.fetch(this.options.toBuilder().restore(BackupOptions.Restore.READ_ONLY).build(),
						new BackupOwner(1, "token", "a", true, this.directory.resolve("work"), this.slowClock)));
	}

}
