package dev.kvserver.server.internal.replication.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.fuzz.FuzzTarget;
import dev.kvserver.fuzz.Parts;
import dev.kvserver.fuzz.Samples;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Checksums;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The recovery and the replay of a log. An input has the sectors of its segments. Each
 * checksum that is zero gets its correct value.
 */
class LogFuzzTests extends FuzzTarget {

	private static final int SEGMENT_BYTES = 4 << 10;

	private static final int SEGMENT_CHAIN_AT = 40;

	private static final int SEGMENT_CHECK_AT = 44;

	private static final InternalRaftRequest PUT = InternalRaftRequest.newBuilder()
		.setPut(Requests.put(Samples.KEY, ByteString.copyFrom(new byte[300]), 1))
		.build();

	@Override
	protected void read(byte[] input) {
		SimulatedDisk disk = diskWith(input);
		List<LogEntry> entries;
		try {
			entries = replay(disk);
		}
		catch (StorageException ex) {
			return;
		}
		assertThat(replay(disk)).as("the entries after another start").isEqualTo(entries);
	}

	@Override
	protected List<byte[]> seeds() {
		return List.of(seed(1, false), seed(1, true), seed(4, false), seed(4, true));
	}

	@Test
	void seedsAreReplayed() {
		assertThat(seeds()).map((seed) -> replay(diskWith(seed)).size()).containsExactly(2, 2, 8, 8);
	}

	private List<LogEntry> replay(SimulatedDisk disk) {
		try (SegmentLog log = SegmentLog.open(disk, this.directory, SEGMENT_BYTES, false)) {
			List<LogEntry> entries = new ArrayList<>();
			log.replay(0, entries::addAll);
			return entries;
		}
	}

	private byte[] seed(int frames, boolean syncedLater) {
		SimulatedDisk disk = newDisk();
		try (SegmentLog log = SegmentLog.open(disk, this.directory, SEGMENT_BYTES, true, syncedLater, 0)) {
			for (int index = 1; index < 2 * frames; index += 2) {
				log.append(List.of(new LogEntry(index, log.term(), PUT, null),
						new LogEntry(index + 1, log.term(), PUT, null)));
			}
		}
		ByteBuffer all = ByteBuffer.wrap(Bytes
			.concat(LogRecovery.segments(disk, this.directory).stream().map(disk::content).toArray(byte[][]::new)));
		for (int at = 0; at < all.limit(); at += Frame.SECTOR) {
			// Both headers have two checksums in a row.
			if (at % SEGMENT_BYTES == 0) {
				all.putLong(at + SEGMENT_CHAIN_AT, 0);
			}
			else if (all.getInt(at) == Frame.MAGIC) {
				all.putLong(at + Frame.CHECK_AT, 0);
			}
		}
		return Parts.fromBlocks(all.array(), Frame.SECTOR);
	}

	private SimulatedDisk diskWith(byte[] input) {
		SimulatedDisk disk = newDisk();
		byte[] all = Parts.toBlocks(input, Frame.SECTOR);
		int chain = 0;
		for (int at = 0; at < all.length; at += SEGMENT_BYTES) {
			ByteBuffer segment = ByteBuffer.wrap(Arrays.copyOfRange(all, at, Math.min(all.length, at + SEGMENT_BYTES)));
			long number = segment.getLong(8);
			chain = addChecksums(segment.array(), number, chain);
			disk.damage(Segment.path(this.directory, number, segment.getLong(16)), segment.array());
		}
		return disk;
	}

	private SimulatedDisk newDisk() {
		SimulatedDisk disk = new SimulatedDisk();
		disk.createDirectories(this.directory);
		disk.fillUpAt(1 << 20);
		return disk;
	}

	private static int addChecksums(byte[] bytes, long number, int previousChain) {
		ByteBuffer segment = ByteBuffer.wrap(bytes);
		int chain = putIfZero(segment, SEGMENT_CHAIN_AT, previousChain);
		putIfZero(segment, SEGMENT_CHECK_AT, Checksums.crc32c(segment, SEGMENT_CHECK_AT));
		for (int at = Frame.SECTOR; at < segment.limit(); at += Frame.SECTOR) {
			if (segment.getInt(at) == Frame.MAGIC) {
				int bodyLength = Ints.constrainToRange(segment.getInt(at + 16), 0, segment.limit() - at - Frame.HEAD);
				chain = putIfZero(segment, at + Frame.CHAIN_AT, Frame.chain(chain, bytes, at, bodyLength));
				putIfZero(segment, at + Frame.CHECK_AT, Frame.check(segment, at, number, at));
			}
		}
		return chain;
	}

	private static int putIfZero(ByteBuffer segment, int at, int checksum) {
		if (segment.getInt(at) == 0) {
			segment.putInt(at, checksum);
		}
		return segment.getInt(at);
	}

}
