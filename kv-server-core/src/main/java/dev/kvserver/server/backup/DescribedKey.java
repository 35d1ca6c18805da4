package dev.kvserver.server.backup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.DeadlineLeases;
import dev.kvserver.api.coordination.QueueKeys;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * A key with the companions in which the v2 API keeps its time to live. They only count
 * if they have the revision of the key, so they return in its transaction. The classes
 * {@code Layout} and {@code Meta} of {@code kv-v2} define them.
 *
 * @param stored the key, {@code null} if it does not exist
 * @param meta the description of its last change, {@code null} for none
 * @param timer the key on the lease of a directory, {@code null} for none
 */
record DescribedKey(@Nullable KeyValue stored, @Nullable KeyValue meta, @Nullable KeyValue timer) {

	private static final ByteString META = ByteString.copyFromUtf8("\0.meta");

	private static final ByteString TIMER = ByteString.copyFromUtf8("\0.timer");

	private static final Pattern TIMES = Pattern.compile("\"time\":(\\d{1,15}),\"ttl\":(-?\\d{1,15}),");

	/** Returns the key that a companion describes, and {@code null} for other keys. */
	static @Nullable ByteString ownerOf(ByteString key) {
		ByteString suffix = key.endsWith(META) ? META : TIMER;
		return key.endsWith(suffix) ? key.substring(0, key.size() - suffix.size()) : null;
	}

	static DescribedKey read(RestoreRule.State state, ByteString key) {
		KeyValue stored = state.get(key);
		if (stored == null) {
			return new DescribedKey(null, null, null);
		}
		KeyValue meta = state.get(key.concat(META));
		if (meta != null && TIMES.matcher(meta.getValue().toStringUtf8()).find()) {
			meta = (meta.getModRevision() == stored.getModRevision()) ? announced(meta) : null;
		}
		return new DescribedKey(stored, meta, state.get(key.concat(TIMER)));
	}

	/** Watchers are not told of a refresh, but must learn that a value returns. */
	private static KeyValue announced(KeyValue meta) {
		String json = meta.getValue().toStringUtf8().replace("\"refresh\":true", "\"refresh\":false");
		return meta.toBuilder().setValue(ByteString.copyFromUtf8(json)).build();
	}

	/** The key whose lease ends this one, {@code null} for none. */
	@Nullable KeyValue leased() {
		KeyValue key = (this.timer != null) ? this.timer : this.stored;
		return (key != null && key.getLease() != 0) ? key : null;
	}

	long lease() {
		KeyValue leased = leased();
		return (leased != null) ? leased.getLease() : 0;
	}

	/** The end of the key, {@code null} if it has none, or only its lease knows it. */
	@Nullable Instant deadline() {
		Instant expiration = expiration();
		return (expiration != null) ? expiration : DeadlineLeases.deadline(lease());
	}

	/** The end that the v2 API has noted, {@code null} for none. */
	@Nullable Instant expiration() {
		Matcher times = TIMES.matcher((this.meta != null) ? this.meta.getValue().toStringUtf8() : "");
		long seconds = times.find() ? Long.parseLong(times.group(2)) : -1;
		return (seconds >= 0) ? Instant.ofEpochMilli(Long.parseLong(times.group(1))).plusSeconds(seconds) : null;
	}

	boolean hasContentOf(DescribedKey other) {
		return same(this.stored, other.stored) && same(this.meta, other.meta) && same(this.timer, other.timer);
	}

	private static boolean same(@Nullable KeyValue one, @Nullable KeyValue other) {
		if (one == null || other == null) {
			return one == null && other == null;
		}
		return one.getLease() == other.getLease() && one.getValue().equals(other.getValue());
	}

	/** The operations that replace the companions of another state of the key. */
	List<RequestOp> companionsReplacing(DescribedKey found) {
		List<RequestOp> operations = new ArrayList<>();
		replace(found.meta, this.meta, operations);
		replace(found.timer, this.timer, operations);
		return List.copyOf(operations);
	}

	private static void replace(@Nullable KeyValue found, @Nullable KeyValue wanted, List<RequestOp> operations) {
		if (wanted != null) {
			operations.add(QueueKeys.put(wanted.getKey(), wanted.getValue(), wanted.getLease()));
		}
		else if (found != null) {
			operations.add(QueueKeys.delete(found.getKey()));
		}
	}

}
