package dev.kvserver.server.internal.shared.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * A key with the companion keys in which the v2 API stores its TTL. The companions are
 * only valid at the same revision as the key, so one transaction restores them all. The
 * classes {@code KeyLayout} and {@code NodeMetadata} of {@code kv-v2} define their
 * format.
 *
 * @param stored the key, {@code null} if it does not exist
 * @param meta the description of its last change, {@code null} for none
 * @param timer the key that is attached to a directory's lease, {@code null} for none
 */
record KeyWithMetadata(@Nullable KeyValue stored, @Nullable KeyValue meta, @Nullable KeyValue timer) {

	private static final ByteString META = ByteString.copyFromUtf8("\0.meta");

	private static final ByteString TIMER = ByteString.copyFromUtf8("\0.timer");

	private static final Pattern TIMES = Pattern.compile("\"time\":(\\d{1,15}),\"ttl\":(-?\\d{1,15}),");

	/** Returns the key that a companion describes, and {@code null} for other keys. */
	static @Nullable ByteString ownerOf(ByteString key) {
		ByteString suffix = key.endsWith(META) ? META : TIMER;
		return key.endsWith(suffix) ? key.substring(0, key.size() - suffix.size()) : null;
	}

	static KeyWithMetadata read(RestoreRule.State state, ByteString key) {
		KeyValue stored = state.get(key);
		if (stored == null) {
			return new KeyWithMetadata(null, null, null);
		}
		KeyValue meta = state.get(key.concat(META));
		if (meta != null && TIMES.matcher(meta.getValue().toStringUtf8()).find()) {
			meta = (meta.getModRevision() == stored.getModRevision()) ? announced(meta) : null;
		}
		return new KeyWithMetadata(stored, meta, state.get(key.concat(TIMER)));
	}

	/** Clears the refresh flag, which would hide the restored value from watchers. */
	private static KeyValue announced(KeyValue meta) {
		String json = meta.getValue().toStringUtf8().replace("\"refresh\":true", "\"refresh\":false");
		return meta.toBuilder().setValue(ByteString.copyFromUtf8(json)).build();
	}

	/**
	 * Returns the timer key or, if there is no timer, the key itself. Returns
	 * {@code null} if that key has no lease.
	 */
	@Nullable KeyValue leased() {
		KeyValue key = (this.timer != null) ? this.timer : this.stored;
		return (key != null && key.getLease() != 0) ? key : null;
	}

	long lease() {
		KeyValue leased = leased();
		return (leased != null) ? leased.getLease() : 0;
	}

	/**
	 * Returns the expiration time, or {@code null} if the key does not expire at a fixed
	 * time.
	 */
	@Nullable Instant deadline() {
		Instant expiration = expiration();
		return (expiration != null) ? expiration : DeadlineLeases.deadline(lease());
	}

	/** Returns the expiration time in the v2 metadata, or {@code null}. */
	@Nullable Instant expiration() {
		Matcher times = TIMES.matcher((this.meta != null) ? this.meta.getValue().toStringUtf8() : "");
		long seconds = times.find() ? Long.parseLong(times.group(2)) : -1;
		return (seconds >= 0) ? Instant.ofEpochMilli(Long.parseLong(times.group(1))).plusSeconds(seconds) : null;
	}

	boolean hasContentOf(KeyWithMetadata other) {
		return same(this.stored, other.stored) && same(this.meta, other.meta) && same(this.timer, other.timer);
	}

	private static boolean same(@Nullable KeyValue one, @Nullable KeyValue other) {
		if (one == null || other == null) {
			return one == null && other == null;
		}
		return one.getLease() == other.getLease() && one.getValue().equals(other.getValue());
	}

	/** Returns the operations that overwrite the companion keys of the given key. */
	List<RequestOp> companionsReplacing(KeyWithMetadata found) {
		List<RequestOp> operations = new ArrayList<>();
		replace(found.meta, this.meta, operations);
		replace(found.timer, this.timer, operations);
		return List.copyOf(operations);
	}

	private static void replace(@Nullable KeyValue found, @Nullable KeyValue wanted, List<RequestOp> operations) {
		if (wanted != null) {
			operations.add(Requests.putOp(wanted.getKey(), wanted.getValue(), wanted.getLease()));
		}
		else if (found != null) {
			operations.add(Requests.deleteOp(found.getKey()));
		}
	}

}
