package dev.kvserver.server.internal.store.snapshot;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.walpb.WalEntry;
import dev.kvserver.proto.walpb.WalMetadata;
import dev.kvserver.proto.walpb.WalRecord;
import dev.kvserver.proto.walpb.WalState;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.store.storage.MemberIdentity;

/**
 * Reads the entries of etcd's write-ahead log that its database lacks. etcd acknowledges
 * a write when it is in the log, and commits the database up to 100 ms later.
 * <p>
 * The log consists of files with records. The checksum of a record includes all previous
 * ones: <pre>
 *   0000000000000001-000000000000a1b2.wal     number of the file, index of its first entry
 *   length (8 bytes) { type, checksum, data } padding to 8 bytes | ... | zeros
 * </pre> The length is little-endian. Its low 56 bits are the size of the record, and if
 * there is padding, its top byte is {@code 0x80} plus the size of the padding. Records of
 * type 5 refer to etcd's snapshots, and only count for the checksum.
 * <p>
 * An entry replaces the previous one with the same index and all entries after that. The
 * last record of the last file may be incomplete. Its write was interrupted, so it was
 * never acknowledged.
 */
final class EtcdLog {

	private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.wal");

	private static final int SECTOR_BYTES = 512;

	private static final int[] CRC32C = new int[256];

	static {
		for (int i = 0; i < CRC32C.length; i++) {
			int rest = i;
			for (int bit = 0; bit < Byte.SIZE; bit++) {
				rest = (rest >>> 1) ^ (0x82f63b78 & -(rest & 1));
			}
			CRC32C[i] = rest;
		}
	}

	private final long afterIndex;

	private final List<WalEntry> entries = new ArrayList<>();

	private long committedIndex;

	private @Nullable MemberIdentity identity;

	private int checksum;

	private EtcdLog(long afterIndex) {
		this.afterIndex = afterIndex;
	}

	/**
	 * Reads the entries after an index. Blocks.
	 * @param directory the directory of the log
	 * @param afterIndex the index of the last entry to skip
	 * @throws RestoreException if the log is damaged, or lacks the first entry to read
	 * @throws IOException if it cannot be read
	 */
	static EtcdLog read(Path directory, long afterIndex) throws IOException {
		EtcdLog log = new EtcdLog(afterIndex);
		List<Path> files = files(directory, afterIndex);
		for (int i = 0; i < files.size(); i++) {
			log.readFile(files.get(i), i == files.size() - 1);
		}
		return log;
	}

	/** The cluster and member ids; {@code null} if the log has no files. */
	@Nullable MemberIdentity identity() {
		return this.identity;
	}

	/**
	 * The committed requests, in order.
	 * @param alone whether the member was the only one with a vote. If so, all of its
	 * entries are committed, otherwise only those up to the stored commit index
	 */
	List<ByteString> requests(boolean alone) {
		long committed = alone ? Long.MAX_VALUE : this.committedIndex;
		// Entries of other types change the members, which are not imported.
		return this.entries.stream()
			.filter((entry) -> entry.getIndex() <= committed && entry.getType() == WalEntry.Type.NORMAL)
			.map(WalEntry::getData)
			.toList();
	}

	/**
	 * The files of the log, starting with the one that contains the first entry to read.
	 */
	private static List<Path> files(Path directory, long afterIndex) throws IOException {
		List<Path> files;
		try (Stream<Path> all = Files.list(directory)) {
			files = new ArrayList<>(all.filter((file) -> name(file).matches()).sorted().toList());
		}
		while (files.size() > 1 && firstIndex(files.get(1)) <= afterIndex + 1) {
			files.remove(0);
		}
		return files;
	}

	private static Matcher name(Path file) {
		return NAME.matcher(String.valueOf(file.getFileName()));
	}

	private static long firstIndex(Path file) {
		Matcher name = name(file);
		return name.matches() ? Long.parseUnsignedLong(name.group(2), 16) : 0;
	}

	private void readFile(Path file, boolean last) throws IOException {
		long size = Files.size(file);
		long offset = 0;
		try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
			while (size - offset >= Long.BYTES) {
				long length = Long.reverseBytes(in.readLong());
				if (length == 0) {
					return;
				}
				offset += Long.BYTES;
				long bytes = length & (-1L >>> Byte.SIZE);
				int padding = (length < 0) ? (int) (length >>> 56) & 7 : 0;
				if (bytes + padding > Math.min(size - offset, Integer.MAX_VALUE - Long.BYTES)) {
					requireLast(last, file, offset);
					return;
				}
				byte[] content = in.readNBytes((int) bytes + padding);
				if (!addRecord(ByteString.copyFrom(content, 0, (int) bytes), file)) {
					requireLast(last && isTorn(content, offset), file, offset);
					return;
				}
				offset += content.length;
			}
		}
	}

	private static void requireLast(boolean interrupted, Path file, long offset) {
		if (!interrupted) {
			throw new RestoreException(
					"Cannot restore: the log of etcd, %s, is damaged at offset %d. ".formatted(file, offset)
							+ "Start etcd with this data, and restore a snapshot of it",
					null);
		}
	}

	/**
	 * Whether a sector contains only zeros, which indicates a torn write.
	 */
	private static boolean isTorn(byte[] content, long offset) {
		boolean zeros = true;
		for (int i = 0; i < content.length; i++) {
			zeros &= content[i] == 0;
			boolean sectorEnds = (offset + i + 1) % SECTOR_BYTES == 0 || i == content.length - 1;
			if (sectorEnds && zeros) {
				return true;
			}
			zeros |= sectorEnds;
		}
		return false;
	}

	/** Adds a record. Returns false if it is invalid. */
	private boolean addRecord(ByteString content, Path file) {
		try {
			WalRecord record = WalRecord.parseFrom(content);
			int stored = record.getChecksum();
			ByteString data = record.getData();
			if (record.getType() == WalRecord.Type.CHECKSUM) {
				boolean follows = this.checksum == 0 || this.checksum == stored;
				this.checksum = stored;
				return follows;
			}
			this.checksum = checksum(this.checksum, data);
			if (this.checksum != stored) {
				return false;
			}
			if (record.getType() == WalRecord.Type.ENTRY) {
				addEntry(WalEntry.parseFrom(data), file);
			}
			else if (record.getType() == WalRecord.Type.METADATA) {
				WalMetadata ids = WalMetadata.parseFrom(data);
				this.identity = new MemberIdentity(ids.getClusterId(), ids.getMemberId());
			}
			else if (record.getType() == WalRecord.Type.STATE) {
				this.committedIndex = WalState.parseFrom(data).getCommittedIndex();
			}
			return true;
		}
		catch (InvalidProtocolBufferException ex) {
			return false;
		}
	}

	private void addEntry(WalEntry entry, Path file) {
		long position = entry.getIndex() - this.afterIndex - 1;
		if (position > this.entries.size()) {
			throw new RestoreException("Cannot restore: the log of etcd, %s, has no entry %d, which its database lacks"
				.formatted(file, this.afterIndex + 1 + this.entries.size()), null);
		}
		if (position >= 0) {
			this.entries.subList((int) position, this.entries.size()).clear();
			this.entries.add(entry);
		}
	}

	private static int checksum(int before, ByteString data) {
		int checksum = ~before;
		for (int i = 0; i < data.size(); i++) {
			checksum = CRC32C[(checksum ^ data.byteAt(i)) & 0xff] ^ (checksum >>> Byte.SIZE);
		}
		return ~checksum;
	}

}
