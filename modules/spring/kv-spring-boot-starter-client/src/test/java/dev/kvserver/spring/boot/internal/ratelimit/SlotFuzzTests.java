package dev.kvserver.spring.boot.internal.ratelimit;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.zip.CRC32C;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.testing.DecoderFuzzing;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.BucketState;
import io.github.bucket4j.MathType;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.remote.RemoteStat;
import io.github.bucket4j.distributed.remote.commands.TryConsumeAndReturnRemainingTokensCommand;
import io.github.bucket4j.distributed.versioning.BackwardCompatibilityException;
import io.github.bucket4j.distributed.versioning.Versions;

/** Slots with a right checksum, and the states of buckets in them. */
class SlotFuzzTests extends DecoderFuzzing {

	private static final long NOW = 1_900_000_000_000L;

	private static final ByteString ID = text("i".repeat(Slot.ID_BYTES));

	@Override
	protected List<ByteString> samples() {
		BucketConfiguration limits = BucketConfiguration.builder()
			.addLimit((limit) -> limit.capacity(10).refillGreedy(10, Duration.ofHours(1)))
			.addLimit((limit) -> limit.capacity(3).refillIntervally(1, Duration.ofSeconds(1)).id("burst"))
			.build();
		BucketState initial = BucketState.createInitialState(limits, MathType.INTEGER_64_BITS, NOW * 1_000_000);
		byte[] state = new MutableBucketEntry(new RemoteBucketState(initial, new RemoteStat(0), 1L))
			.getStateBytes(Versions.getLatest());
		ByteBuffer slot = ByteBuffer.allocate(1_000).put((byte) 1).putLong(NOW).put(ID.toByteArray());
		slot.putLong(NOW).putLong(NOW + 1_000).putInt(state.length).put(state);
		return List.of(ByteString.copyFrom(slot.flip()));
	}

	@Override
	protected void decode(ByteString value) {
		try {
			Slot slot = Slot.decode(ID, withChecksum(value), NOW);
			Slot.StoredBucket bucket = (slot != null) ? slot.get(ID) : null;
			BucketContent content = (bucket != null) ? BucketStates.decode(bucket.state()) : null;
			if (slot != null) {
				slot.toChange(NOW, true);
			}
			if (content != null) {
				long later = (NOW + 5_000) * 1_000_000;
				content.isSpare(later);
				new TryConsumeAndReturnRemainingTokensCommand(5).execute(new MutableBucketEntry(content.state()),
						later);
				content.defaultTimeToLiveMillis(later, false);
			}
		}
		catch (UnsupportedFormatException | BackwardCompatibilityException ex) {
			// Another release may have written it.
		}
	}

	static ByteString withChecksum(ByteString value) {
		CRC32C checksum = new CRC32C();
		checksum.update(value.toByteArray());
		return value.concat(ByteString.copyFrom(ByteBuffer.allocate(4).putInt((int) checksum.getValue()).flip()));
	}

}
