package dev.kvserver.api.internal;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import dev.kvserver.api.SkipReason;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens to a key when a part of a running store is rolled back. Used by
 * both the restore of a prefix and the console's undo. It writes nothing, and blocks only
 * if its arguments do.
 * <p>
 * Clients are not rolled back with the keys. Deleting the key of a lock's holder, or
 * restoring that of an earlier holder, would give the lock two holders. Lock queues are
 * recognized by their key names, but any single key with a lease can be a lock, too. So a
 * key is never detached from a lease that a client can renew. Likewise, an earlier state
 * of a counter or a queue would give out its ids or items a second time.
 */
public final class RestoreRule {

	/**
	 * Values of this size and above are only compared, so a hash can stand for them,
	 * except in keys with a null byte.
	 */
	public static final int OPAQUE_VALUE_BYTES = 32;

	private static final ByteString SLASH = ByteString.copyFromUtf8("/");

	private static final Pattern ENDS_WITH_LEASE = Pattern.compile("/[0-9a-f]{8,16}\\z");

	private static final Pattern INSTANT = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]{8,18}Z");

	private static final Pattern COUNTER_NAME = Pattern.compile("(?<![a-z])counters/");

	private static final Pattern NUMBER = Pattern.compile("-?\\d{1,19}");

	private static final Pattern PADDED_NUMBER = Pattern.compile("[-0]0\\d{19}");

	/** Any key of a queue with the default prefix, a waiting item, or a generated id. */
	private static final Pattern QUEUE = Pattern.compile("queues/[^/]+/(format\\z|(queued|delayed|failed|reasons)/)"
			+ "|/queued/[^/]+\\z|/(delayed/\\w{12}/\\d+|failed|reasons)/[0-9a-f]{16}-[0-9a-f]{12}-[0-9a-f]{16}\\z");

	/** The v2 API has no deeper directories, even with the slashes of its prefix. */
	private static final int DIRECTORIES_MAX = 100;

	private final State earlier;

	private final State current;

	private final Predicate<KeyValue> leaseExists;

	private final boolean onlyMissing;

	private final boolean countersAndQueues;

	/**
	 * Creates the rule for two states.
	 * @param earlier the state to return to
	 * @param current the present state
	 * @param leaseExists whether the lease of an earlier key still exists
	 * @param onlyMissing whether no existing key is changed or deleted
	 * @param countersAndQueues whether these return like other keys
	 */
	public RestoreRule(State earlier, State current, Predicate<KeyValue> leaseExists, boolean onlyMissing,
			boolean countersAndQueues) {
		this.earlier = earlier;
		this.current = current;
		this.leaseExists = leaseExists;
		this.onlyMissing = onlyMissing;
		this.countersAndQueues = countersAndQueues;
	}

	/**
	 * Returns the value of a counter. If its key does not show what it is, leading zeros
	 * distinguish it from other numbers.
	 * @param key the key, with the namespace of the client
	 * @param value the number
	 * @return a decimal number
	 */
	public static ByteString counterValue(ByteString key, long value) {
		return ByteString.copyFromUtf8(
				contains(key, COUNTER_NAME) ? Long.toString(value) : String.format(Locale.ROOT, "%021d", value));
	}

	/**
	 * Decides about a key.
	 * @param key the key
	 * @param now the time of day
	 * @return what to do
	 */
	public Step decide(ByteString key, Instant now) {
		ByteString owner = KeyWithMetadata.ownerOf(key);
		if (owner != null && (this.earlier.get(owner) != null || this.current.get(owner) != null)) {
			return Nothing.COMPANION;
		}
		KeyWithMetadata wanted = KeyWithMetadata.read(this.earlier, key);
		KeyWithMetadata found = KeyWithMetadata.read(this.current, key);
		if (isContender(wanted.stored()) || isContender(found.stored())) {
			return new Skip(SkipReason.LOCK);
		}
		if (wanted.hasContentOf(found)) {
			return Nothing.UNCHANGED;
		}
		if (this.onlyMissing && found.stored() != null) {
			return new Skip(SkipReason.EXISTS);
		}
		if (!this.countersAndQueues
				&& (isCounter(wanted.stored()) || isCounter(found.stored()) || contains(key, QUEUE))) {
			return new Skip(SkipReason.COUNTER_OR_QUEUE);
		}
		if (isRenewable(found.lease()) && found.lease() != wanted.lease()) {
			return new Skip(SkipReason.HELD);
		}
		if (wanted.stored() != null && (hasExpired(wanted, now) || isInExpiredDirectory(key, now))) {
			return new Skip(SkipReason.EXPIRED);
		}
		return new Write(wanted.lease(), wanted.deadline(), wanted.companionsReplacing(found));
	}

	private static boolean isContender(@Nullable KeyValue key) {
		if (key == null || key.getLease() == 0) {
			return false;
		}
		return key.getKey().endsWith(LockKeys.key(SLASH, key.getLease())) || isShedLock(key);
	}

	/** Matches a ShedLock key: a lease ID as suffix and an expiration time as value. */
	private static boolean isShedLock(KeyValue key) {
		return isRenewable(key.getLease()) && key.getValue().size() < OPAQUE_VALUE_BYTES
				&& INSTANT.matcher(key.getValue().toStringUtf8()).matches() && contains(key.getKey(), ENDS_WITH_LEASE);
	}

	private static boolean isCounter(@Nullable KeyValue key) {
		String value = (key != null && key.getValue().size() < OPAQUE_VALUE_BYTES) ? key.getValue().toStringUtf8() : "";
		return PADDED_NUMBER.matcher(value).matches()
				|| (key != null && NUMBER.matcher(value).matches() && contains(key.getKey(), COUNTER_NAME));
	}

	private static boolean contains(ByteString key, Pattern pattern) {
		return pattern.matcher(key.toString(StandardCharsets.ISO_8859_1)).find();
	}

	private static boolean isRenewable(long lease) {
		return lease != 0 && DeadlineLeases.deadline(lease) == null;
	}

	private boolean hasExpired(KeyWithMetadata key, Instant now) {
		Instant deadline = key.deadline();
		if (deadline != null) {
			return !now.isBefore(deadline);
		}
		KeyValue leased = key.leased();
		return leased != null && !this.leaseExists.test(leased);
	}

	/** Keys in a v2 directory expire with it, but are not attached to its lease. */
	private boolean isInExpiredDirectory(ByteString key, Instant now) {
		int depth = 0;
		for (int end = 1; end < key.size() && depth < DIRECTORIES_MAX; end++) {
			if (key.byteAt(end - 1) == '/') {
				depth++;
				ByteString directory = key.substring(0, end);
				Instant expiration = KeyWithMetadata.read(this.earlier, directory).expiration();
				if (expiration != null && !now.isBefore(expiration) && this.current.get(directory) == null) {
					return true;
				}
			}
		}
		return false;
	}

	/** The keys at one time. */
	@FunctionalInterface
	public interface State {

		/**
		 * Reads a key.
		 * @param key the key
		 * @return its value, lease and revision, {@code null} if it does not exist
		 */
		@Nullable KeyValue get(ByteString key);

	}

	/** What to do with a key. */
	public sealed interface Step permits Nothing, Skip, Write {

	}

	/** There is nothing to write and nothing to list. */
	public enum Nothing implements Step {

		/** The key is as it was. */
		UNCHANGED,

		/** The key only describes another one, and is part of that one's step. */
		COMPANION

	}

	/**
	 * The key is left as it is, and listed.
	 *
	 * @param reason why
	 */
	public record Skip(SkipReason reason) implements Step {
	}

	/**
	 * The key gets its earlier value and lease, or is deleted if it did not exist. The
	 * transaction must require that the key is still as in the present state.
	 *
	 * @param lease the lease that the transaction needs, 0 for none
	 * @param deadline until when that lease is granted again if it is gone; {@code null}
	 * if the key then counts as expired
	 * @param companions further operations of the same transaction
	 */
	public record Write(long lease, @Nullable Instant deadline, List<RequestOp> companions) implements Step {
	}

}
