package dev.kvserver.server.internal.store.bolt;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.testing.Share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class BoltFileTests {

	private static final byte[] BUCKET = { 'b' };

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20 })
	void writtenFilesAreReadAgain(long seed) throws IOException {
		BoltContent content = BoltContent.random(new SplittableRandom(seed));
		byte[] file = content.file();
		assertThat(file.length % BoltFormat.PAGE_BYTES).isZero();
		assertThat(BoltContent.read(write(file))).isEqualTo(content);
	}

	@Test
	@Tag("integration")
	void theRootOfATreeWithThreeLevelsIsTheLastPage() throws IOException {
		BoltContent content = new BoltContent();
		HexFormat hex = HexFormat.of();
		for (int i = 0; i < 40_000; i++) {
			content.bucket("key").put("0".repeat(26) + hex.toHexDigits(i), "0".repeat(48) + hex.toHexDigits(i * 31L));
		}
		byte[] file = content.file();
		BoltLayout layout = content.writeTo(BoltWriter.counting());
		assertThat(layout.sizeBytes()).isEqualTo(file.length);
		assertThat(layout.root()).isEqualTo(layout.pages() - 1);
		assertThat(BoltContent.read(write(file))).isEqualTo(content);
	}

	@Test
	void pagesAreWrittenWhileEntriesAreAdded() {
		AtomicInteger pages = new AtomicInteger();
		BoltWriter writer = BoltWriter.writing((any) -> pages.incrementAndGet(), new BoltLayout(1_000, 999));
		writer.beginBucket(BUCKET);
		for (int i = 0; i < 1_000; i++) {
			writer.put(ByteBuffer.allocate(4).putInt(i).array(), new byte[2_000]);
			assertThat(pages.get()).isGreaterThanOrEqualTo(i / 2);
		}
	}

	@Test
	void aDifferentLayoutIsRejected() {
		BoltWriter writer = BoltWriter.writing((any) -> {
		}, new BoltLayout(5, 4));
		writer.beginBucket(BUCKET);
		writer.endBucket();
		assertThatIllegalStateException().isThrownBy(writer::end).withMessageContaining("layout");
	}

	@Test
	void keysMustAscend() {
		BoltWriter writer = BoltWriter.counting();
		writer.beginBucket(BUCKET);
		writer.put(new byte[] { (byte) 0x80 }, new byte[0]);
		assertThatIllegalArgumentException().isThrownBy(() -> writer.put(new byte[] { 1 }, new byte[0]));
		assertThatIllegalArgumentException().isThrownBy(() -> writer.put(new byte[] { (byte) 0x80 }, new byte[0]));
		assertThatIllegalArgumentException().isThrownBy(() -> writer.put(new byte[0], new byte[0]));
	}

	/** An etcd that was killed can leave an incomplete page. */
	@Test
	void oneValidMetaPageIsSufficient() throws IOException {
		BoltContent content = BoltContent.random(new SplittableRandom(2));
		for (int page = 0; page < 2; page++) {
			byte[] file = content.file();
			file[page * BoltFormat.PAGE_BYTES + BoltFormat.PAGE_HEADER_BYTES + 20] ^= 1;
			assertThat(BoltContent.read(write(file))).isEqualTo(content);
		}
	}

	@Test
	void otherFilesAndDamagedOnesHaveDifferentMessages() throws IOException {
		assertThatIsRejected(new byte[0], "is not a bbolt file: it has only 0 bytes");
		assertThatIsRejected("#!/bin/sh".repeat(1_000).getBytes(StandardCharsets.US_ASCII),
				"is not a bbolt file: its header does not match");
		byte[] file = BoltContent.random(new SplittableRandom(2)).file();
		file[BoltFormat.PAGE_HEADER_BYTES + 30] ^= 1;
		file[BoltFormat.PAGE_BYTES + BoltFormat.PAGE_HEADER_BYTES + 30] ^= 1;
		assertThatIsRejected(file, "is damaged at offset 16: both meta pages are invalid");
	}

	/** The checksum is no secret, so any value can have a valid one. */
	@Test
	void invalidPageSizesAreRejected() throws IOException {
		for (int size : new int[] { Integer.MIN_VALUE, -1, 0, 1, 1_000, 512, Integer.MAX_VALUE }) {
			byte[] file = BoltContent.random(new SplittableRandom(2)).file();
			ByteBuffer bytes = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
			int meta = BoltFormat.PAGE_HEADER_BYTES;
			bytes.putInt(meta + 8, size);
			bytes.putLong(meta + BoltFormat.META_BYTES - Long.BYTES, BoltFormat.checksum(bytes, meta));
			assertThatIsRejected(file, "is damaged at offset 16: invalid page size of " + size + " bytes");
		}
	}

	@Test
	void truncatedFilesAreRejected() throws IOException {
		byte[] file = BoltContent.random(new SplittableRandom(3)).file();
		for (int length = 0; length < file.length; length += 509) {
			byte[] truncated = Arrays.copyOf(file, length);
			assertThatExceptionOfType(BoltFormatException.class).isThrownBy(() -> BoltContent.read(write(truncated)))
				.withMessageContaining("file");
		}
	}

	@Test
	void cyclesAreRejected() throws IOException {
		BoltContent content = new BoltContent();
		for (int i = 0; i < 400; i++) {
			content.bucket("key").put("%08x".formatted(i), "00".repeat(40));
		}
		byte[] file = content.file();
		ByteBuffer bytes = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
		int branch = file.length - 2 * BoltFormat.PAGE_BYTES;
		assertThat(bytes.getShort(branch + 8)).isEqualTo((short) BoltFormat.FLAG_BRANCH);
		bytes.putLong(branch + BoltFormat.PAGE_HEADER_BYTES + 8, branch / BoltFormat.PAGE_BYTES);
		assertThatIsRejected(file, "is damaged at offset " + branch + ": a second reference to the same page");
	}

	/** No change of a byte causes any other exception. */
	@Test
	void changedBytesAreRejectedOrReadAsOtherContent() throws IOException {
		changedBytesAreRejectedOrReadAsOtherContent(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void changedBytesAreRejectedOrReadAsOtherContentInFull() throws IOException {
		changedBytesAreRejectedOrReadAsOtherContent(Share.FULL);
	}

	private void changedBytesAreRejectedOrReadAsOtherContent(Share share) throws IOException {
		SplittableRandom random = new SplittableRandom(7);
		BoltContent content = new BoltContent();
		for (int i = 0; i < 300; i++) {
			content.bucket("key").put("%08x".formatted(i), "%02x".formatted(i % 251).repeat(30));
		}
		content.bucket("large").put("01", "ab".repeat(9_000));
		content.bucket("none");
		byte[] file = content.file();
		int rejected = 0;
		Path path = write(file);
		try (RandomAccessFile changed = new RandomAccessFile(path.toFile(), "rw")) {
			for (int at = 0; at < file.length; at += share.step() * ((at % BoltFormat.PAGE_BYTES < 200) ? 1 : 13)) {
				changed.seek(at);
				changed.write(file[at] ^ (1 << random.nextInt(8)));
				rejected += isRejected(path) ? 1 : 0;
				changed.seek(at);
				changed.write(file[at]);
			}
		}
		assertThat(rejected).isGreaterThan(share.of(500));
	}

	private boolean isRejected(Path file) throws IOException {
		try {
			BoltContent.read(file);
			return false;
		}
		catch (BoltFormatException ex) {
			assertThat(ex).hasMessageContaining("file is ");
			return true;
		}
	}

	private void assertThatIsRejected(byte[] file, String message) throws IOException {
		Path path = write(file);
		assertThatExceptionOfType(BoltFormatException.class).isThrownBy(() -> BoltContent.read(path))
			.withMessageStartingWith(path.toString())
			.withMessageContaining(message);
	}

	private Path write(byte[] bytes) throws IOException {
		return Files.write(this.directory.resolve("file"), bytes);
	}

}
