package dev.kvserver.spring.session;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.kvserver.client.internal.key.KeyFormats;
import org.jspecify.annotations.Nullable;

import static java.util.function.Predicate.not;

/**
 * The content of a session. Its data key has the id, the time of creation and the
 * attributes, and the rest is stored as a {@link SessionAccess}. Immutable.
 *
 * @param id the id of the session
 * @param created when it was created, in whole milliseconds
 * @param accessed when it was accessed last, in whole milliseconds; in a stored version,
 * this can {@linkplain SessionAccess lie ahead}
 * @param timeout how long it lives without an access; negative for no limit
 * @param attributes the encoded attributes by their names
 * @param indexes the hashes of the index values under which it is found
 * @param priority its eviction priority
 */
record SessionRecord(String id, Instant created, Instant accessed, Duration timeout, Map<String, ByteString> attributes,
		Set<String> indexes, EvictionPriority priority) {

	/** The format level that introduced this encoding. */
	private static final int LEVEL = 1;

	SessionRecord {
		// Map.copyOf takes quadratic time for names that were chosen to collide.
		attributes = Collections.unmodifiableMap(new HashMap<>(attributes));
		indexes = Collections.unmodifiableSet(new HashSet<>(indexes));
	}

	/** Returns when the session expires, or {@link Instant#MAX}. */
	Instant end() {
		return SessionAccess.end(this.accessed, this.timeout);
	}

	boolean hasEnded(Instant now) {
		return !now.isBefore(end());
	}

	/** Whether another version differs by more than the time of its access. */
	boolean differsFrom(SessionRecord other) {
		return !this.id.equals(other.id) || !this.attributes.equals(other.attributes) || this.priority != other.priority
				|| !this.timeout.equals(other.timeout);
	}

	/** Whether this stored version already lasts as long as an access requires. */
	boolean covers(Instant access) {
		return access.getEpochSecond() <= this.accessed.getEpochSecond();
	}

	/**
	 * Returns the earliest time at which the last access of this stored version can have
	 * been. It is exact if that access was stored with an allowance.
	 */
	Instant lastAccess() {
		return Comparators.max(this.accessed.minus(SessionAccess.allowance(this.timeout)),
				Comparators.min(this.created, this.accessed));
	}

	/** Whether this only differs from another version by a later access. */
	boolean isAccessOf(SessionRecord before) {
		return this.id.equals(before.id) && this.attributes.equals(before.attributes)
				&& this.timeout.equals(before.timeout) && !this.accessed.isBefore(before.accessed);
	}

	/**
	 * Whether the login or the CSRF token has been removed since an earlier version. The
	 * token counts because Spring Security removes it first during a logout.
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
	 * Merges the changes of a request into this stored version. Anything that the request
	 * has neither set nor changed keeps the value that concurrent requests have saved.
	 */
	SessionRecord merge(SessionRecord before, SessionRecord after, Assigned assigned, Instant now) {
		Map<String, ByteString> merged = new HashMap<>(this.attributes);
		assigned.attributes().forEach(merged::remove);
		before.attributes.keySet().stream().filter(not(after.attributes::containsKey)).forEach(merged::remove);
		after.attributes.forEach((name, value) -> {
			if (assigned.attributes().contains(name) || !value.equals(before.attributes.get(name))) {
				merged.put(name, value);
			}
		});
		Duration newTimeout = assigned.timeout() ? after.timeout : this.timeout;
		Instant access = assigned.access() ? after.accessed
				: mergeAccess(before, after, SessionAccess.allowance(newTimeout), now);
		return new SessionRecord(after.id, this.created, access, newTimeout, merged, this.indexes,
				(after.priority != before.priority) ? this.priority.afterAnotherRequest() : this.priority);
	}

	/**
	 * Other requests may have relied on the stored time, so it does not go back. A
	 * shorter allowance only takes away the part that is still in the future.
	 */
	private Instant mergeAccess(SessionRecord before, SessionRecord after, Duration allowance, Instant now) {
		boolean shorter = allowance.compareTo(SessionAccess.allowance(this.timeout)) < 0;
		Instant kept = shorter ? Comparators.min(this.accessed, now.truncatedTo(ChronoUnit.MILLIS)) : this.accessed;
		if (after.accessed.equals(before.accessed)) {
			return kept;
		}
		// A login gets no allowance, so that Spring Security's limit on sessions can tell
		// whether a session was used afterwards.
		boolean login = this.priority != EvictionPriority.LOGGED_IN
				&& (!this.id.equals(after.id) || after.hasLoginAttribute());
		return Comparators.max(kept, login ? after.accessed : after.accessed.plus(allowance));
	}

	SessionRecord afterRequestAt(Instant access) {
		return new SessionRecord(this.id, this.created, access, this.timeout, this.attributes, this.indexes,
				this.priority.afterAnotherRequest());
	}

	SessionAccess access(int dataBytes, long dataDigest) {
		return new SessionAccess(this.accessed, this.timeout, this.priority, this.indexes, dataBytes, dataDigest);
	}

	SessionRecord withIndexes(Set<String> hashes, boolean login) {
		return new SessionRecord(this.id, this.created, this.accessed, this.timeout, this.attributes, hashes,
				this.priority.withLogin(login));
	}

	SessionRecord withoutAttributes() {
		return new SessionRecord(this.id, this.created, this.accessed, this.timeout, Map.of(), this.indexes,
				this.priority);
	}

	ByteString encode() {
		ByteString.Output bytes = ByteString.newOutput();
		CodedOutputStream out = CodedOutputStream.newInstance(bytes, 256);
		try {
			out.writeUInt32NoTag(LEVEL);
			out.writeStringNoTag(this.id);
			out.writeInt64NoTag(this.created.toEpochMilli());
			out.writeUInt32NoTag(this.attributes.size());
			for (Map.Entry<String, ByteString> attribute : this.attributes.entrySet()) {
				out.writeStringNoTag(attribute.getKey());
				out.writeBytesNoTag(attribute.getValue());
			}
			out.flush();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return bytes.toByteString();
	}

	/**
	 * Returns {@code null} if the value is not a session. Throws an exception for an
	 * unsupported format, since returning {@code null} would look like a logout.
	 */
	static @Nullable SessionRecord decode(ByteString key, ByteString value, SessionAccess access) {
		CodedInputStream in = value.newCodedInput();
		in.enableAliasing(true);
		try {
			KeyFormats.require(LEVEL, in.readUInt32(), "The session", key);
			String id = in.readString();
			Instant created = Instant.ofEpochMilli(in.readInt64());
			Map<String, ByteString> attributes = new HashMap<>();
			for (int left = in.readUInt32(); left > 0; left--) {
				attributes.put(in.readString(), in.readBytes());
			}
			return new SessionRecord(id, created, access.accessed(), access.timeout(), attributes, access.indexes(),
					access.priority());
		}
		catch (IOException ex) {
			return null;
		}
	}

	/**
	 * The parts of a session that a request has set explicitly. They overwrite the values
	 * that concurrent requests have saved, even if the request has set a value equal to
	 * the one that it read.
	 *
	 * @param attributes the names of the attributes that were set or removed
	 * @param timeout whether the timeout was set
	 * @param access whether the time of the last access was set back
	 */
	record Assigned(Set<String> attributes, boolean timeout, boolean access) {

		static final Assigned NOTHING = new Assigned(Set.of(), false, false);

		boolean isEmpty() {
			return this.attributes.isEmpty() && !this.timeout && !this.access;
		}

		Assigned and(Assigned other) {
			Set<String> names = new HashSet<>(this.attributes);
			names.addAll(other.attributes);
			return new Assigned(names, this.timeout || other.timeout, this.access || other.access);
		}

	}

}
