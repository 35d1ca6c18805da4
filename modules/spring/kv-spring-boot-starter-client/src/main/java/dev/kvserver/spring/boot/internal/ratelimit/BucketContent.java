package dev.kvserver.spring.boot.internal.ratelimit;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.RemoteBucketState;
import io.github.bucket4j.distributed.remote.RemoteCommand;
import io.github.bucket4j.distributed.remote.commands.CheckConfigurationVersionAndExecuteCommand;
import io.github.bucket4j.distributed.remote.commands.CreateInitialStateAndExecuteCommand;
import io.github.bucket4j.distributed.remote.commands.MultiCommand;
import io.github.bucket4j.distributed.remote.commands.ReplaceConfigurationCommand;
import io.github.bucket4j.distributed.remote.commands.VerboseCommand;
import io.github.bucket4j.distributed.versioning.Version;

/**
 * The state of a bucket, and the rules for when it can be discarded. Most buckets can be
 * discarded once they are full, since the next request creates an identical bucket.
 *
 * @param state Bucket4j's state
 * @param replaced whether the application has called {@code replaceConfiguration}
 */
record BucketContent(RemoteBucketState state, boolean replaced) {

	/**
	 * The marker that is appended to the state of a bucket whose configuration was
	 * replaced.
	 */
	private static final ByteString REPLACED = ByteString.copyFrom(new byte[] { 1 });

	/**
	 * Whether a command represents {@code replaceConfiguration}. Comparing states would
	 * miss a call that creates the bucket with its new configuration.
	 */
	static boolean replaces(RemoteCommand<?> command) {
		if (command instanceof MultiCommand batch) {
			return batch.getCommands().stream().anyMatch(BucketContent::replaces);
		}
		if (command instanceof VerboseCommand<?> verbose) {
			return replaces(verbose.getTargetCommand());
		}
		if (command instanceof CreateInitialStateAndExecuteCommand<?> creation) {
			return replaces(creation.getTargetCommand());
		}
		if (command instanceof CheckConfigurationVersionAndExecuteCommand<?> check) {
			return replaces(check.getTargetCommand());
		}
		// @formatter:off
		if (command instanceof io.github.bucket4j.distributed.remote.commands
				.CreateInitialStateWithVersionOrReplaceConfigurationAndExecuteCommand<?> upgrade) {
			// @formatter:on
			return replaces(upgrade.getTargetCommand());
		}
		return command instanceof ReplaceConfigurationCommand;
	}

	ByteString encode(Version version) {
		ByteString bytes = ByteString.copyFrom(new MutableBucketEntry(this.state).getStateBytes(version));
		return this.replaced ? bytes.concat(REPLACED) : bytes;
	}

	/**
	 * Returns the time to live to use if the application has not chosen one; negative for
	 * no limit.
	 * @param crowded whether space is short. If so, only buckets with a replaced
	 * configuration or extra tokens are kept without a time limit. Otherwise, a flood of
	 * visitors whose buckets have custom initial tokens would fill the budget permanently
	 */
	long defaultTimeToLiveMillis(long nanos, boolean crowded) {
		boolean beginsFull = Stream.of(this.state.getConfiguration().getBandwidths())
			.allMatch(
					(limit) -> limit.getInitialTokens() == limit.getCapacity() && !limit.isUseAdaptiveInitialTokens());
		return ((beginsFull || crowded) && !hasPlanOrCredit())
				? TimeUnit.NANOSECONDS.toMillis(this.state.calculateFullRefillingTime(nanos)) + 1 + Slot.IDLE_MILLIS
				: -1;
	}

	/**
	 * Whether this bucket may be evicted to make room for a new one. A bucket that is not
	 * full must stay, since it would get its tokens back when it is recreated.
	 */
	boolean isSpare(long nanos) {
		RemoteBucketState refilled = this.state.copy();
		refilled.refillAllBandwidth(nanos);
		return !hasPlanOrCredit() && refilled.calculateFullRefillingTime(nanos) == 0;
	}

	/**
	 * Whether the configuration was replaced (a plan), or the bucket has extra tokens
	 * (credit). Initial tokens do not count as credit, since every new bucket gets them.
	 */
	private boolean hasPlanOrCredit() {
		Bandwidth[] limits = this.state.getConfiguration().getBandwidths();
		return this.replaced || IntStream.range(0, limits.length)
			.anyMatch((i) -> this.state.getState().getCurrentSize(i) > Math.max(limits[i].getCapacity(),
					limits[i].getInitialTokens()));
	}

}
