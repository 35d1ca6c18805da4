package dev.kvserver.client.internal.write;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeResponse;

/**
 * The rules for keys that expire. The id of their lease contains the deadline, so a
 * client treats them as absent after the deadline, although the server may still have
 * them.
 */
public final class Expiry {

	/** A lease has at most this many keys, since the server deletes them in one step. */
	public static final int MAX_KEYS_PER_LEASE = 1_000;

	private static final Duration MAX_TIME_TO_LIVE = Duration.ofDays(100 * 365);

	private Expiry() {
	}

	/** Returns the given time to live, or throws if it is out of range. */
	public static Duration check(Duration timeToLive) {
		Checks.require(timeToLive.compareTo(Duration.ZERO) > 0 && timeToLive.compareTo(MAX_TIME_TO_LIVE) <= 0,
				"timeToLive", timeToLive, "above 0, up to 100 years");
		return timeToLive;
	}

	/** Returns the lease deadline for a key that should expire at the given time. */
	public static Instant roundUp(Instant end) {
		return end.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS);
	}

	/** Whether the deadline of a key has passed. */
	public static boolean isExpired(Clock clock, KvEntry entry) {
		Instant deadline = DeadlineLeases.deadline(entry.lease());
		return deadline != null && !clock.now().isBefore(deadline);
	}

	/** Returns the only key of a response, unless there is none or it has expired. */
	public static @Nullable KvEntry liveEntry(Clock clock, RangeResponse response) {
		KvEntry entry = (response.getKvsCount() > 0) ? KvEntry.of(response.getKvs(0)) : null;
		return (entry == null || isExpired(clock, entry)) ? null : entry;
	}

	/** The condition that a key has a deadline which is still ahead. */
	public static Compare notExpired(Clock clock, ByteString key) {
		// The ids of leases are ordered by their deadlines.
		long lastExpired = DeadlineLeases.id(clock.now(), DeadlineLeases.NUMBERS - 1);
		return Requests.hasLease(key, lastExpired).toBuilder().setResult(Compare.CompareResult.GREATER).build();
	}

}
