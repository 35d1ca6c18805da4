package dev.kvserver.raft.internal.log;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.testing.Share;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The operations of SOFAJRaft on its log, and damaged files. */
class RaftLogTests {

	private static final int SECTOR = 512;

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private RaftLog log;

	@BeforeEach
	void create() {
		RaftLog.create(new FileDisk(), this.directory);
		open();
	}

	@AfterEach
	void close() {
		this.log.shutdown();
	}

	private void open() {
		this.log = RaftLog.open(new FileDisk(), this.directory, 8 << 20, Runnable::run);
	}

	private static LogEntry entry(long index, long term, int bytes) {
		LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
		entry.setId(new LogId(index, term));
		byte[] data = new byte[bytes];
		Arrays.fill(data, (byte) (1 + (index + term) % 100));
		entry.setData(ByteBuffer.wrap(data));
		return entry;
	}

	private void append(long from, int count, long term, int bytes) {
		List<LogEntry> entries = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			entries.add(entry(from + i, term, bytes));
		}
		assertThat(this.log.appendEntries(entries)).isEqualTo(count);
	}

	/**
	 * SOFAJRaft needs it for the next one, on threads that must not wait for the disk.
	 */
	@Test
	void lastEntryIsNotReadFromTheDiskHoweverLargeItIs() {
		LogEntry large = entry(1, 1, 100_000);
		assertThat(this.log.appendEntry(large)).isTrue();
		assertThat(this.log.getEntry(1)).isSameAs(large);
		append(2, 1, 1, 10);
		assertThat(this.log.getEntry(1)).isNotSameAs(large).isEqualTo(large);
	}

	@Test
	void damageIsReportedIfOnlyATermIsRead() throws IOException {
		List<StorageException> reports = new ArrayList<>();
		this.log.onDamage(reports::add);
		append(1, 1, 1, 100_000);
		append(2, 1, 1, 10);
		try (Stream<Path> files = Files.list(this.directory)) {
			Path first = files.filter((file) -> file.toString().endsWith(".log")).sorted().findFirst().orElseThrow();
			Files.write(first, new byte[50_000], StandardOpenOption.WRITE);
		}
		assertThat(this.log.termOf(1)).isZero();
		assertThat(reports).singleElement().asString().contains("is damaged", "Replace this member");
	}

	@Test
	void entryThatCannotBeReadIsReported() throws IOException {
		List<StorageException> reports = new ArrayList<>();
		this.log.onDamage(reports::add);
		append(1, 1, 1, 100_000);
		append(2, 1, 1, 1_000_000);
		try (Stream<Path> files = Files.list(this.directory)) {
			Files.delete(files.filter((file) -> file.toString().endsWith(".log")).sorted().findFirst().orElseThrow());
		}
		assertThat(this.log.termOf(1)).isZero();
		assertThat(reports).hasSize(1);
	}

	@Test
	void logHasTheEntriesOfJRaft() {
		logHasTheEntriesOfJRaft(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void logHasTheEntriesOfJRaftInFull() {
		logHasTheEntriesOfJRaft(Share.FULL);
	}

	private void logHasTheEntriesOfJRaft(Share share) {
		SplittableRandom random = new SplittableRandom(7);
		List<LogEntry> expected = new ArrayList<>();
		long first = 1;
		for (int step = 0; step < share.of(600); step++) {
			long last = first + expected.size() - 1;
			switch (random.nextInt(12)) {
				case 0 -> {
					long kept = first + random.nextInt(expected.size() + 1) - 1;
					assertThat(this.log.truncateSuffix(kept)).isTrue();
					expected = new ArrayList<>(expected.subList(0, (int) (kept - first + 1)));
				}
				case 1 -> {
					long kept = first + random.nextInt(expected.size() + 1);
					assertThat(this.log.truncatePrefix(kept)).isTrue();
					expected = new ArrayList<>(expected.subList((int) (kept - first), expected.size()));
					first = kept;
				}
				case 2 -> {
					if (random.nextInt(10) == 0) {
						first = last + 5;
						assertThat(this.log.reset(first)).isTrue();
						expected.clear();
					}
				}
				case 3 -> {
					this.log.shutdown();
					open();
				}
				default -> {
					int count = 1 + random.nextInt(20);
					int bytes = random.nextInt(3_000);
					append(last + 1, count, step + 1, bytes);
					for (int i = 1; i <= count; i++) {
						expected.add(entry(last + i, step + 1, bytes));
					}
				}
			}
			requireSame(first, expected);
		}
	}

	private void requireSame(long first, List<LogEntry> expected) {
		long last = first + expected.size() - 1;
		assertThat(this.log.getLastLogIndex()).isEqualTo(last);
		assertThat(this.log.getFirstLogIndex()).isLessThanOrEqualTo(first);
		assertThat(this.log.getEntry(last + 1)).isNull();
		for (LogEntry entry : expected) {
			assertThat(requireNonNull(this.log.getEntry(entry.getId().getIndex()))).isEqualTo(entry);
		}
	}

	@Test
	void logThatStartsWithACutHasNoEarlierEntries() {
		append(1, 20, 1, 30_000);
		assertThat(this.log.truncateSuffix(18)).isTrue();
		append(19, 60, 2, 30_000);
		assertThat(this.log.truncatePrefix(19)).isTrue();
		assertThat(this.log.truncatePrefix(30)).isTrue();
		this.log.shutdown();
		open();
		for (long index = this.log.getFirstLogIndex(); index <= 78; index++) {
			assertThat(this.log.getEntry(index)).as("entry %d", index).isNotNull();
		}
	}

	@Test
	void configurationsArePassedToJRaftAgain() {
		LogEntry voters = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
		voters.setId(new LogId(2, 1));
		voters.setPeers(List.of(new PeerId("a", 1), new PeerId("b", 1)));
		append(1, 1, 1, 10);
		assertThat(this.log.appendEntry(voters)).isTrue();
		append(3, 5, 1, 10);
		this.log.shutdown();
		open();
		ConfigurationManager manager = new ConfigurationManager();
		LogStorageOptions options = new LogStorageOptions();
		options.setConfigurationManager(manager);
		assertThat(this.log.init(options)).isTrue();
		assertThat(manager.getLastConfiguration().getId()).isEqualTo(new LogId(2, 1));
		assertThat(manager.getLastConfiguration().getConf().listPeers()).hasSize(2);
	}

	@ParameterizedTest
	@EnumSource(Damage.class)
	@Tag("integration")
	void damageIsRepairedOnlyWhereNothingWasAcknowledged(Damage damage) throws IOException {
		append(1, 20, 1, 100_000);
		append(21, 3, 1, 3 * SECTOR);
		this.log.shutdown();
		List<Path> files;
		try (Stream<Path> all = Files.list(this.directory)) {
			files = all.filter((path) -> path.toString().endsWith(".log")).sorted().toList();
		}
		assertThat(files).hasSizeGreaterThan(1);
		damage.apply(files, lastFrame(files.get(files.size() - 1)));
		if (damage.repaired) {
			open();
			assertThat(this.log.getLastLogIndex()).isEqualTo(20);
			append(21, 3, 2, 10);
			requireNonNull(this.log.getEntry(23));
		}
		else {
			assertThatExceptionOfType(StorageException.class).isThrownBy(this::open)
				.withMessageContaining(this.directory.toString())
				.withMessageContaining((damage == Damage.FILE_MISSING) ? "missing" : "damaged at offset");
		}
	}

	/**
	 * The offset of the last frame, which has three entries and more than nine sectors.
	 */
	private static long lastFrame(Path file) throws IOException {
		byte[] content = Files.readAllBytes(file);
		for (int at = content.length - SECTOR; at > 0; at -= SECTOR) {
			if (content[at] == 'K' && content[at + 1] == 'V' && content[at + 2] == 'F' && content[at + 3] == 'R') {
				return at;
			}
		}
		throw new AssertionError("there is no frame in " + file);
	}

	/** The kinds of damage. The last frame is in the last file. */
	enum Damage {

		FILE_CUT_SHORT(true), LAST_SECTOR_BLANK(true), BYTE_IN_THE_LAST_RECORD(false), BYTE_IN_THE_MIDDLE(false),
		FILE_MISSING(false);

		private final boolean repaired;

		Damage(boolean repaired) {
			this.repaired = repaired;
		}

		void apply(List<Path> files, long lastFrame) throws IOException {
			Path last = files.get(files.size() - 1);
			if (this == FILE_MISSING) {
				Files.delete(files.get(1));
				return;
			}
			Path damaged = (this == BYTE_IN_THE_MIDDLE) ? files.get(0) : last;
			try (RandomAccessFile file = new RandomAccessFile(damaged.toFile(), "rw")) {
				long at = (this == BYTE_IN_THE_MIDDLE) ? 2_000 : lastFrame + 1_000;
				file.seek(at);
				int before = file.read();
				file.seek(at);
				switch (this) {
					case FILE_CUT_SHORT -> file.setLength(lastFrame + 2 * SECTOR);
					case LAST_SECTOR_BLANK -> {
						file.seek(lastFrame + 2 * SECTOR);
						file.write(new byte[SECTOR]);
					}
					default -> file.write(before ^ 1);
				}
			}
		}

	}

}
