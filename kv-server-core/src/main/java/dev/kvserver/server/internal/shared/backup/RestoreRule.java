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
 * both the prefix restore and the console's undo. It writes nothing, and blocks only if
 * the callbacks passed to it block.
 * <p>
 * Clients are not rolled back with the keys. Deleting the key of a lock's holder, or
 * restoring an earlier holder's key, would give the lock two holders. In etcd's lock
 * recipe, a contender's key ends with the id of its lease. However, any other key with a
 * lease can be a lock, too, so a key is never detached from a lease that a client can
 * renew. Likewise, a counter that is rolled back would issue the same ids again. A
 * counter is recognized by its {@link Marker}, in either the earlier or the current
 * state. The same goes for a {@linkplain SessionKey web session}, which would return
 * after its logout.
 */
public final class RestoreRule {

	/**
	 * Apart from their first {@link #HEADER_BYTES}, values of at least this size are only
	 * compared for equality, so callers can replace the rest with a hash, unless the key
	 * contains a null byte.
	 */
	public static final int OPAQUE_VALUE_BYTES = 32;

	/** The number of bytes by which an encrypted value is recognized. */
	public static final int HEADER_BYTES = 2;

	private static final ByteString SLASH = ByteString.copyFromUtf8("/");

	/** Exceeds the v2 API's directory depth, including the slashes in its prefix. */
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
	 * @param onlyMissing whether to leave all existing keys unchanged
	 * @param counters whether counters are rolled back like other keys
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
	 * Whether a key can show that other keys belong to a counter or a session. Both
	 * states must provide such a key even if it is not among the keys to restore.
	 */
	public static boolean protectsOthers(ByteString key) {
		return Marker.isPossibleAt(key) || SessionKey.parse(key) != null;
	}

	/**
	 * Decides how to restore a key.
	 * @param key the key
	 * @param now the current time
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
		if (isSession(key)) {
			return new Skip(SkipReason.SESSION);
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

	private boolean isSession(ByteString key) {
		SessionKey session = SessionKey.parse(key);
		return session != null && (session.existsIn(this.earlier) || session.existsIn(this.current));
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

	/** The keys at one point in time. */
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

	/** There is nothing to write and nothing to report. */
	public enum Nothing implements Step {

		/** The key is as it was. */
		UNCHANGED,

		/** The key only holds metadata for other keys, and needs no separate step. */
		COMPANION

	}

	/**
	 * The key is left as it is, and reported as skipped.
	 *
	 * @param reason why the key is skipped
	 */
	public record Skip(SkipReason reason) implements Step {
	}

	/**
	 * The key gets its earlier value and lease, or is deleted if it did not exist. The
	 * transaction must require that the key has not changed since the current state was
	 * read.
	 *
	 * @param lease the lease that the transaction needs, 0 for none
	 * @param deadline the expiration time with which to grant the lease again if it no
	 * longer exists; {@code null} if a missing lease means that the key has expired
	 * @param companions further operations of the same transaction
	 */
	public record Write(long lease, @Nullable Instant deadline, List<RequestOp> companions) implements Step {
	}

}
