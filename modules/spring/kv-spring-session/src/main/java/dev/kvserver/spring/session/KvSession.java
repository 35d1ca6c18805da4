package dev.kvserver.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.spring.session.SessionRecord.Assigned;
import org.jspecify.annotations.Nullable;

import org.springframework.session.FlushMode;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.util.ClassUtils;

/**
 * A session as one request sees it. It does not show the changes that other requests make
 * after it was read. Attributes are decoded when they are first used; one that cannot be
 * decoded is {@code null}. Times have whole milliseconds. Thread-safe.
 */
public final class KvSession implements Session {

	/** A request is expected to end within this time, or within half of the timeout. */
	private static final Duration REQUEST_TIME = Duration.ofMinutes(5);

	/** A last access that lies further in the future comes from a wrong clock. */
	private static final Duration MAX_SKEW = Duration.ofMinutes(1);

	private final SessionStore store;

	/** {@code null} if the methods of the session must not block. */
	private final @Nullable FlushMode flushMode;

	/** The session as it was read or created. */
	private final SessionRecord first;

	private final boolean wasRead;

	/** When this object was created, according to the system clock. */
	private final Instant constructed = Instant.now();

	/** The attributes as they were read or last encoded. */
	private final Map<String, ByteString> encoded;

	/** The attributes that the application has read or set. */
	private final Map<String, Object> values = new HashMap<>();

	/**
	 * How the attributes that were read encode as long as nobody changes them. Two
	 * decoded copies can differ, such as sets of objects with identity hash codes.
	 */
	private final Map<String, ByteString> unchanged = new HashMap<>();

	/**
	 * The names of the attributes that the application has set or removed since the last
	 * save.
	 */
	private final Set<String> assigned = new HashSet<>();

	/**
	 * The names of the attributes that were set to the object that they already had,
	 * since the last save. They are only saved if that object has changed.
	 */
	private final Set<String> setAgain = new HashSet<>();

	private volatile FailedSaves.@Nullable Failure saveFailure;

	private boolean timeoutAssigned;

	private boolean accessSetBack;

	private boolean missedAttribute;

	private boolean readByActuator;

	private EvictionPriority priority;

	private String id;

	/** The time from which the timeout counts. */
	private Instant accessed;

	/** The time that the application sees, which is without an allowance. */
	private Instant lastAccess;

	private Duration timeout;

	/** The result of the last save, which the next save waits for. */
	private CompletableFuture<Saved> saved;

	/** Creates a session that is not in the store. */
	KvSession(SessionStore store, SessionRecord content) {
		this(store, content, null, null);
	}

	KvSession(SessionStore store, StoredSession stored, @Nullable FlushMode flushMode) {
		this(store, stored.content(), stored, flushMode);
	}

	private KvSession(SessionStore store, SessionRecord content, @Nullable StoredSession stored,
			@Nullable FlushMode flushMode) {
		this.store = store;
		this.flushMode = flushMode;
		this.first = content;
		this.encoded = new HashMap<>(content.attributes());
		this.wasRead = stored != null;
		this.priority = content.priority();
		this.id = content.id();
		this.accessed = content.accessed();
		this.lastAccess = content.lastAccess();
		this.timeout = content.timeout();
		this.saved = CompletableFuture.completedFuture(new Saved(content, stored));
	}

	static KvSession create(SessionStore store, @Nullable FlushMode flushMode) {
		Instant now = store.now().truncatedTo(ChronoUnit.MILLIS);
		SessionSettings settings = store.settings();
		return new KvSession(store, new SessionRecord(settings.ids().generate(), now, now, settings.timeout(), Map.of(),
				Set.of(), EvictionPriority.NEW), null, flushMode);
	}

	@Override
	public synchronized String getId() {
		return this.id;
	}

	/**
	 * Gives the session a new id. In a servlet application, a stored session is saved at
	 * once, so that a logout in the same request finds it.
	 */
	@Override
	public String changeSessionId() {
		String changed = this.store.settings().ids().generate();
		synchronized (this) {
			this.id = changed;
		}
		if (this.flushMode != null && isStored()) {
			KvSessionRepository.await(this::save);
		}
		return changed;
	}

	/** Whether the session was read from the store, has been saved or is being saved. */
	synchronized boolean isStored() {
		return !this.saved.isDone() || this.saved.join().stored() != null;
	}

	/** Returns the session as it was read, as an object whose changes are never saved. */
	KvSession copy() {
		return new KvSession(this.store, this.first);
	}

	@Override
	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" }) // Spring's
																		// signature
	public synchronized <T> @Nullable T getAttribute(String name) {
		ByteString bytes = this.encoded.get(name);
		if (bytes != null) {
			this.missedAttribute |= this.values.computeIfAbsent(name, (key) -> read(key, bytes)) == null;
		}
		return (T) this.values.get(name);
	}

	private @Nullable Object read(String name, ByteString bytes) {
		Object value = this.store.decodeAttribute(name, bytes);
		if (value != null && this.wasRead && isMutable(value)) {
			this.unchanged.put(name, encode(name, value));
		}
		return value;
	}

	/** Only a mutable value has to be encoded to find out whether it has changed. */
	private static boolean isMutable(Object value) {
		return !(value instanceof String) && !ClassUtils.isPrimitiveWrapper(value.getClass());
	}

	@Override
	public synchronized Set<String> getAttributeNames() {
		Set<String> names = new HashSet<>(this.encoded.keySet());
		names.addAll(this.values.keySet());
		return names;
	}

	/**
	 * Sets an attribute. Setting the very object that was read only saves it if it has
	 * changed, since Spring sets each session-scoped bean again after a request that has
	 * used it.
	 */
	@Override
	public void setAttribute(String name, @Nullable Object value) {
		change(() -> {
			if (value != null && value == this.values.get(name)) {
				this.setAgain.add(name);
				return;
			}
			this.assigned.add(name);
			this.unchanged.remove(name);
			if (value != null) {
				this.values.put(name, value);
			}
			else {
				this.values.remove(name);
				this.encoded.remove(name);
			}
		});
	}

	@Override
	public void removeAttribute(String name) {
		setAttribute(name, null);
	}

	@Override
	public Instant getCreationTime() {
		return this.first.created();
	}

	/**
	 * Sets the time of the last access. Spring passes the current time of the system. If
	 * the client uses a different clock, as in tests, that clock's current time is used
	 * instead. If the stored session could expire during the request, the time is stored
	 * at once, in the background.
	 */
	@Override
	public void setLastAccessedTime(Instant time) {
		Instant earliest = Instant.now();
		Instant now = this.store.now();
		Instant latest = Instant.now();
		boolean otherClock = now.isBefore(earliest) || now.isAfter(latest);
		boolean current = !time.isBefore(this.constructed) && !time.isAfter(latest);
		change(() -> {
			this.accessed = ((otherClock && current) ? now : time).truncatedTo(ChronoUnit.MILLIS);
			this.accessSetBack |= this.accessed.isBefore(current ? this.lastAccess.minus(MAX_SKEW) : this.lastAccess);
			this.lastAccess = this.accessed;
			if (this.wasRead) {
				this.priority = this.priority.afterAnotherRequest();
				if (current && couldExpireDuringRequest(now)) {
					Instant access = this.accessed;
					CompletableFuture<Saved> previous = this.saved;
					// If this fails, the request's regular save stores the time.
					this.saved = previous.thenCompose((last) -> storeAccess(last, access))
						.exceptionally((failure) -> previous.join());
				}
			}
		});
	}

	private boolean couldExpireDuringRequest(Instant now) {
		return !this.first.end().equals(Instant.MAX) && (this.first.hasEnded(now.plus(REQUEST_TIME))
				|| this.first.hasEnded(now.plus(this.first.timeout().dividedBy(2))));
	}

	private CompletableFuture<Saved> storeAccess(Saved last, Instant access) {
		return last.unsaved().isEmpty() ? store(last, last.content().afterRequestAt(access), Assigned.NOTHING)
				: CompletableFuture.completedFuture(last);
	}

	/**
	 * Returns the time of the last access. Not every access is stored, so a session that
	 * was just read can show a time that is too early by a sixtieth of its timeout, but
	 * by no more than a minute.
	 */
	@Override
	public synchronized Instant getLastAccessedTime() {
		return this.lastAccess;
	}

	/** Returns the latest time at which the last access can have been. */
	synchronized Instant latestAccess() {
		Instant covered = this.accessed.truncatedTo(ChronoUnit.SECONDS).plusMillis(999);
		return Comparators.max(this.lastAccess, Comparators.min(covered, this.store.now()));
	}

	/**
	 * Sets the timeout. Zero expires the session at once, and a negative value means no
	 * limit.
	 */
	@Override
	public void setMaxInactiveInterval(Duration interval) {
		change(() -> {
			this.timeout = interval;
			this.timeoutAssigned = true;
		});
	}

	@Override
	public synchronized Duration getMaxInactiveInterval() {
		return this.timeout;
	}

	@Override
	public synchronized boolean isExpired() {
		return content(Map.of()).hasEnded(this.store.now());
	}

	private void change(Runnable change) {
		synchronized (this) {
			change.run();
		}
		if (this.flushMode == FlushMode.IMMEDIATE) {
			KvSessionRepository.await(this::save);
		}
	}

	/**
	 * Stores the changes since the last successful save.
	 * @throws IllegalArgumentException if an attribute cannot be encoded
	 */
	synchronized CompletableFuture<@Nullable Void> save() {
		boolean savesRead = this.store.settings().saveMode() != SaveMode.ON_SET_ATTRIBUTE;
		this.values.forEach((name, value) -> {
			if (this.assigned.contains(name) || (isMutable(value) && (savesRead || this.setAgain.contains(name)))) {
				ByteString bytes = encode(name, value);
				if (!bytes.equals(this.unchanged.get(name))) {
					this.unchanged.remove(name);
					this.encoded.merge(name, bytes,
							(before, now) -> (isMutable(value) && isSame(name, before, now)) ? before : now);
				}
			}
		});
		Assigned set = new Assigned(new HashSet<>(this.assigned), this.timeoutAssigned, this.accessSetBack);
		this.assigned.clear();
		this.setAgain.clear();
		this.timeoutAssigned = false;
		this.accessSetBack = false;
		SessionRecord after = content(this.encoded);
		CompletableFuture<Saved> previous = this.saved;
		CompletableFuture<Saved> result = previous.thenCompose((last) -> store(last, after, last.unsaved().and(set)));
		this.saved = result.exceptionally((failure) -> previous.join().after(failure, set));
		return result.thenAccept((last) -> {
		});
	}

	/**
	 * Whether two encodings represent the same value. An unchanged object can encode
	 * differently after it was decoded, for example a map that now has more buckets.
	 * Saving the new bytes would undo the changes of other requests.
	 */
	private boolean isSame(String name, ByteString before, ByteString now) {
		if (before.equals(now)) {
			return true;
		}
		Object copy = this.store.decodeAttribute(name, before);
		return copy != null && encode(name, copy).equals(now);
	}

	/** Whether an attribute or the timeout was set since the last save. */
	synchronized boolean hasAssignments() {
		return !this.assigned.isEmpty() || this.timeoutAssigned;
	}

	synchronized void markAsReadByActuator() {
		this.readByActuator = true;
	}

	/** Whether a request for the Actuator has read the session, and changed nothing. */
	synchronized boolean isUnchangedActuatorRead() {
		return this.readByActuator && this.setAgain.isEmpty()
				&& this.assigned.stream().noneMatch(this.values::containsKey) && this.id.equals(this.first.id())
				&& this.timeout.equals(this.first.timeout()) && this.encoded.equals(this.first.attributes());
	}

	FailedSaves.@Nullable Failure saveFailure() {
		return this.saveFailure;
	}

	void saveFailure(FailedSaves.Failure failure) {
		this.saveFailure = failure;
	}

	/** Whether a requested attribute could not be decoded. */
	synchronized boolean hasMissedAttribute() {
		return this.missedAttribute;
	}

	private ByteString encode(String name, Object value) {
		try {
			return BlockingCall.outside(() -> this.store.settings().codec().encode(value));
		}
		catch (RuntimeException ex) {
			throw new IllegalArgumentException(
					"The session attribute " + Text.quote(name) + " cannot be stored: " + ex.getMessage(), ex);
		}
	}

	private SessionRecord content(Map<String, ByteString> attributes) {
		return new SessionRecord(this.id, this.first.created(), this.accessed, this.timeout, attributes, Set.of(),
				this.priority);
	}

	private CompletableFuture<Saved> store(Saved last, SessionRecord after, Assigned set) {
		if (last.unknown() != null) {
			return CompletableFuture.failedFuture(last.unknown());
		}
		StoredSession known = last.stored();
		if (known == null) {
			return after.hasEnded(this.store.now()) ? CompletableFuture.completedFuture(last)
					: this.store.create(after).thenApply((stored) -> new Saved(after, stored));
		}
		boolean covered = after.accessed().equals(last.content().accessed())
				|| known.content().covers(after.accessed());
		if (covered && !after.differsFrom(last.content()) && set.isEmpty()) {
			return CompletableFuture.completedFuture(last);
		}
		return this.store.update(known, last.content(), after, set)
			.thenApply((stored) -> (stored != null) ? new Saved(after, stored) : last);
	}

	/**
	 * The state after a save.
	 *
	 * @param content this session as it was read or last saved
	 * @param stored the last known version, which can have changes of other requests;
	 * {@code null} if the session is new
	 * @param unknown the failure of a save that may have been applied. That save is not
	 * retried, since that could undo later changes
	 * @param unsaved the assignments of the saves that have failed since the last
	 * successful save
	 */
	private record Saved(SessionRecord content, @Nullable StoredSession stored, @Nullable KvException unknown,
			Assigned unsaved) {

		Saved(SessionRecord content, @Nullable StoredSession stored) {
			this(content, stored, null, Assigned.NOTHING);
		}

		Saved after(Throwable failure, Assigned set) {
			Throwable cause = Futures.cause(failure);
			return new Saved(this.content, this.stored,
					(cause instanceof KvException ex && ex.isOutcomeUnknown()) ? ex : this.unknown,
					this.unsaved.and(set));
		}

	}

}
