package dev.kvserver.spring.session;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.format.KeyFormats;

import static java.util.function.Predicate.not;

/**
 * The content of a session, which is the value of one key. Immutable.
 * <p>
 * A session ends at the first multiple of a step after its timeout. The step is about a
 * fiftieth of the timeout. So most accesses do not move the end and need no write, and
 * sessions that end together can share a lease.
 * <p>
 * An access that moves the end only moves the key to a later lease, whose id tells the
 * end. Since leases are not authenticated, that only counts for a while after the access
 * in the value. Then the value is written again.
 *
 * @param id the id of the session
 * @param created when it was created, in whole milliseconds
 * @param accessed when it was accessed last, in whole milliseconds
 * @param timeout how long it lives without an access; 0 or less for no limit
 * @param attributes the encoded attributes by their names
 * @param indexes the hashes of the index values under which it is found
 * @param standing what it is worth if the budget is short
 */
record SessionRecord(String id, Instant created, Instant accessed, Duration timeout, Map<String, ByteString> attributes,
		Set<String> indexes, SessionStanding standing) {

	/** The end of a session without a timeout. */
	static final long NEVER = Long.MAX_VALUE;

	/** A longer timeout is no limit. etcd has no leases of more than 285 years. */
	private static final Duration TIMEOUT_MAX = Duration.ofDays(100 * 365);

	private static final int STEPS_MIN = 50;

	/**
	 * How far the access time in the value may lag behind. A writer without the secret
	 * can prolong a session by that much. With a click each minute, one in 15 writes the
	 * value.
	 */
	private static final Duration ACCESS_LAG_MAX = Duration.ofMinutes(15);

	/** The format level that introduced this encoding. */
	private static final int LEVEL = 1;

	SessionRecord {
		// Map.copyOf takes quadratic time for names that were chosen to collide.
		attributes = Collections.unmodifiableMap(new HashMap<>(attributes));
		indexes = Collections.unmodifiableSet(new HashSet<>(indexes));
	}

	/** Returns the second since 1970 in which the session ends, or {@link #NEVER}. */
	long endSeconds() {
		Instant deadline = deadline();
		if (deadline.equals(Instant.MAX)) {
			return NEVER;
		}
		long step = stepSeconds();
		return (Math.floorDiv(deadline.minusMillis(1).getEpochSecond(), step) + 1) * step;
	}

	/** With powers of two, sessions with different timeouts share their ends, too. */
	private long stepSeconds() {
		return Math.max(1, Long.highestOneBit(this.timeout.toSeconds() / STEPS_MIN));
	}

	/**
	 * Returns this value with the earliest access that can have moved it to its lease. A
	 * lease that is too late only counts in part: it may have got a later second than was
	 * asked for.
	 */
	SessionRecord onLease(long lease) {
		Instant end = DeadlineLeases.deadline(lease);
		if (end == null || endSeconds() == NEVER) {
			return this;
		}
		long step = stepSeconds();
		Instant earliest = lastAccessUntil((end.getEpochSecond() / step - 1) * step).plusMillis(1);
		Instant access = mayLag(this.accessed, earliest) ? earliest : this.accessed.plus(ACCESS_LAG_MAX);
		return access.isAfter(this.accessed) ? withAccess(access) : this;
	}

	/** Returns the last access with which the session ends in that second. */
	private Instant lastAccessUntil(long endSeconds) {
		return Instant.ofEpochSecond(endSeconds).minusMillis(this.timeout.toMillis());
	}

	/** Whether a value with an access time may remain after a later access. */
	static boolean mayLag(Instant written, Instant later) {
		return later.isBefore(written.plus(ACCESS_LAG_MAX));
	}

	boolean hasEnded(Instant now) {
		return now.getEpochSecond() >= endSeconds();
	}

	/**
	 * Whether the session has ended, or the application has ended it by a shorter timeout
	 * or an earlier access time. The latter is not rounded to a step.
	 */
	boolean isExpired(SessionRecord before, Instant now) {
		return hasEnded(now) || (deadline().isBefore(before.deadline()) && !now.isBefore(deadline()));
	}

	private Instant deadline() {
		return (this.timeout.isNegative() || this.timeout.isZero() || this.timeout.compareTo(TIMEOUT_MAX) > 0)
				? Instant.MAX : this.accessed.plus(this.timeout);
	}

	/** Whether the difference to another version of the session has to be stored. */
	boolean differsFrom(SessionRecord other) {
		return !this.id.equals(other.id) || !this.attributes.equals(other.attributes) || this.standing != other.standing
				|| !this.timeout.equals(other.timeout) || endSeconds() != other.endSeconds()
				|| this.accessed.isBefore(other.accessed.minusSeconds(1)) || !mayLag(other.accessed, this.accessed);
	}

	/** Whether this only differs from another version by a later access. */
	boolean isAccessOf(SessionRecord before) {
		return this.id.equals(before.id) && this.attributes.equals(before.attributes)
				&& this.timeout.equals(before.timeout) && !this.accessed.isBefore(before.accessed);
	}

	/**
	 * Whether this lacks the login of another version, or its CSRF token, which Spring
	 * Security removes first.
	 */
	boolean isLogoutOf(SessionRecord before) {
		return before.attributes.keySet()
			.stream()
			.filter(not(this.attributes::containsKey))
			.anyMatch((name) -> isLogin(name) || name.endsWith("CsrfTokenRepository.CSRF_TOKEN"));
	}

	/** Whether an attribute shows a login, even if it cannot be decoded. */
	boolean hasLoginAttribute() {
		return this.attributes.keySet().stream().anyMatch(SessionRecord::isLogin);
	}

	private static boolean isLogin(String attribute) {
		return attribute.equals("SPRING_SECURITY_CONTEXT") || PrincipalIndex.hasName(attribute);
	}

	/**
	 * Returns this session with the changes of a request. What the request has not
	 * changed keeps the value that concurrent requests have given it. A new timeout also
	 * has to cover the accesses that the old one did not need to store.
	 */
	SessionRecord merge(SessionRecord before, SessionRecord after, Instant now) {
		Map<String, ByteString> merged = new HashMap<>(this.attributes);
		before.attributes.keySet().stream().filter(not(after.attributes::containsKey)).forEach(merged::remove);
		after.attributes.forEach((name, value) -> {
			if (!value.equals(before.attributes.get(name))) {
				merged.put(name, value);
			}
		});
		boolean laterAccess = !this.accessed.equals(before.accessed) && this.accessed.isAfter(after.accessed);
		Instant access = laterAccess ? this.accessed : after.accessed;
		Duration interval = after.timeout.equals(before.timeout) ? this.timeout : after.timeout;
		if (!interval.equals(this.timeout) && !after.accessed.isBefore(before.accessed)) {
			access = Collections.max(List.of(access, lastPossibleAccess(now)));
		}
		return new SessionRecord(after.id, this.created, access, interval, merged, this.indexes,
				(after.standing != before.standing) ? this.standing.afterAnotherRequest() : this.standing);
	}

	/** Any later access would have been stored. */
	private Instant lastPossibleAccess(Instant now) {
		long end = endSeconds();
		return Collections.min(List.of(now.truncatedTo(ChronoUnit.MILLIS), this.accessed.plus(ACCESS_LAG_MAX),
				(end != NEVER) ? lastAccessUntil(end) : Instant.MAX));
	}

	private SessionRecord withAccess(Instant access) {
		return new SessionRecord(this.id, this.created, access, this.timeout, this.attributes, this.indexes,
				this.standing);
	}

	SessionRecord withIndexes(Set<String> hashes, boolean login) {
		return new SessionRecord(this.id, this.created, this.accessed, this.timeout, this.attributes, hashes,
				this.standing.withLogin(login));
	}

	SessionRecord withoutAttributes() {
		return new SessionRecord(this.id, this.created, this.accessed, this.timeout, Map.of(), this.indexes,
				this.standing);
	}

	ByteString encode() {
		ByteString.Output bytes = ByteString.newOutput();
		CodedOutputStream out = CodedOutputStream.newInstance(bytes, 256);
		try {
			out.writeUInt32NoTag(LEVEL);
			out.writeStringNoTag(this.id);
			out.writeInt64NoTag(this.created.toEpochMilli());
			out.writeInt64NoTag(this.accessed.toEpochMilli());
			out.writeSInt64NoTag(this.timeout.toSeconds());
			out.writeUInt32NoTag(this.timeout.toNanosPart());
			out.writeUInt32NoTag(this.indexes.size());
			for (String index : this.indexes) {
				out.writeStringNoTag(index);
			}
			out.writeUInt32NoTag(this.attributes.size());
			for (Map.Entry<String, ByteString> attribute : this.attributes.entrySet()) {
				out.writeStringNoTag(attribute.getKey());
				out.writeBytesNoTag(attribute.getValue());
			}
			if (this.standing != SessionStanding.LOGGED_IN) {
				out.writeUInt32NoTag(this.standing.code());
			}
			out.flush();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return bytes.toByteString();
	}

	/**
	 * Returns {@code null} if the value is not a session. Fails for another format, which
	 * must not look like a logout.
	 */
	static @Nullable SessionRecord decode(ByteString key, ByteString value) {
		CodedInputStream in = value.newCodedInput();
		in.enableAliasing(true);
		try {
			KeyFormats.require(LEVEL, in.readUInt32(), "The session", key);
			String id = in.readString();
			Instant created = Instant.ofEpochMilli(in.readInt64());
			Instant accessed = Instant.ofEpochMilli(in.readInt64());
			Duration timeout = Duration.ofSeconds(in.readSInt64(), in.readUInt32());
			Set<String> indexes = new HashSet<>();
			for (int left = in.readUInt32(); left > 0; left--) {
				indexes.add(in.readString());
			}
			Map<String, ByteString> attributes = new HashMap<>();
			for (int left = in.readUInt32(); left > 0; left--) {
				attributes.put(in.readString(), in.readBytes());
			}
			return new SessionRecord(id, created, accessed, timeout, attributes, indexes,
					in.isAtEnd() ? SessionStanding.LOGGED_IN : SessionStanding.of(in.readUInt32()));
		}
		catch (IOException | ArithmeticException ex) {
			return null;
		}
	}

}
