package dev.kvserver.client.queue;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * The key of an item, and what it says. Times are milliseconds since 1970.
 *
 * @param key the whole key
 * @param modRevision when it was last written
 * @param id the id of the item
 * @param due from when it can be claimed, 0 if it has no delay
 * @param attempts its attempts under earlier keys
 */
record ItemKey(ByteString key, long modRevision, ByteString id, long due, long attempts) {

	private static final long TIME_MAX = 0xffff_ffff_ffffL;

	private static final Pattern DELAYED = Pattern.compile("([0-9a-f]{12})/([0-9]{1,10})/");

	private static final Pattern ID = Pattern.compile("[0-9a-f]{16}-([0-9a-f]{12})-[0-9a-f]{16}");

	static ItemKey queued(ByteString prefix, KeyValue item) {
		return new ItemKey(item.getKey(), item.getModRevision(), item.getKey().substring(prefix.size()), 0, 0);
	}

	static ItemKey delayed(ByteString prefix, KeyValue item) {
		ItemKey plain = queued(prefix, item);
		Matcher parts = DELAYED.matcher(plain.id.toStringUtf8());
		return parts.lookingAt() ? new ItemKey(plain.key, plain.modRevision, plain.id.substring(parts.end()),
				Long.parseLong(parts.group(1), 16), Long.parseLong(parts.group(2))) : plain;
	}

	/**
	 * Ids start with the current revision. That orders them without a clock, and without
	 * a key for which producers would compete. The time only tells the age.
	 */
	static ByteString newId(long revision, long now) {
		return Keys.of("%016x-%012x-%016x".formatted(revision, now, ThreadLocalRandom.current().nextLong()));
	}

	/** Adds a delay to a time, up to the last time that a key can have. */
	static long after(long time, Duration delay) {
		return time + Math.min(TimeUnit.MILLISECONDS.convert(delay), TIME_MAX - time);
	}

	/** How long ago the item was added or became due; 0 if the key does not say that. */
	long age(long now) {
		if (this.due > 0) {
			return Math.max(0, now - this.due);
		}
		Matcher parts = ID.matcher(this.id.toStringUtf8());
		return parts.matches() ? Math.max(0, now - Long.parseLong(parts.group(1), 16)) : 0;
	}

}
