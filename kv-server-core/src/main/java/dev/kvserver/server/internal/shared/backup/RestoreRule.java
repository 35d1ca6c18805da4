package dev.kvserver.server.internal.shared.backup;

import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Marker;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Decides what happens to a key when a part of a running store is rolled back. Used by
 * both the restore of a prefix and the console's undo. It writes nothing, and blocks only
 * if its arguments do.
 * <p>
 * Clients are not rolled back with the keys. Deleting the key of a lock's holder, or
 * restoring that of an earlier holder, would give the lock two holders. By etcd's recipe,
 * the key of a contender ends with the id of its own lease. But any other key with a
 * lease can be a lock, too. So a key is never detached from a lease that a client can
 * renew. Likewise, an earlier state of a counter would give out its ids a second time. A
 * counter has recorded what it is with a {@link Marker}, which counts if either state has
 * it.
 */
public final class RestoreRule {

	/**
	 * Values of this size and above are only compared, so a hash can stand for them,
	 * except in keys with a null byte.
	 */
	public static final int OPAQUE_VALUE_BYTES = 32;

	private static final ByteString SLASH = ByteString.copyFromUtf8("/");

	/** The v2 API has no deeper directories, even with the slashes of its prefix. */
	private static final int MAX_DIRECTORIES = 100;

	private final State earlier;

	private final State current;

	private final Predicate<KeyValue> leaseExists;

	private final boolean onlyMissing;

	private final boolean counters;

	/**
	 * Creates the rule for two states.
	 * @param earlier the state to return to
	 * @param current the present state
	 * @param leaseExists whether the lease of an earlier key still exists
	 * @param onlyMissing whether no existing key is changed or deleted
	 * @param counters whether counters return like other keys
	 */
	public RestoreRule(State earlier, State current, Predicate<KeyValue> leaseExists, boolean onlyMissing,
			boolean counters) {
		this.earlier = earlier;
		this.current = current;
		this.leaseExists = leaseExists;
		this.onlyMissing = onlyMissing;
		this.counters = counters;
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
		if (!this.counters && isMarker(key)) {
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
		if (!this.counters && isCounter(key)) {
			return new Skip(SkipReason.COUNTER);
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
		return key != null && key.getLease() != 0 && key.getKey().endsWith(LockKeys.key(SLASH, key.getLease()));
	}

	private boolean isCounter(ByteString key) {
		return Marker.candidatesFor(key).anyMatch(this::isMarker);
	}

	private boolean isMarker(ByteString key) {
		return Marker.isPossibleAt(key) && (hasMarker(this.earlier, key) || hasMarker(this.current, key));
	}

	private static boolean hasMarker(State state, ByteString key) {
		KeyValue entry = state.get(key);
		return entry != null && Marker.matches(entry);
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
		for (int end = 1; end < key.size() && depth < MAX_DIRECTORIES; end++) {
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

		/** The key only describes others, and needs no step of its own. */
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
