package dev.kvserver.client.value;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvConflictException;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.PagedRead;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.update.BufferedWrite;
import dev.kvserver.client.internal.update.Change;
import dev.kvserver.client.internal.update.KeyUpdates;
import dev.kvserver.client.internal.update.UnconditionalWrites;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.Compare;

/**
 * A view of all keys that share a prefix. All values in the view have the same type. A
 * {@link KvCodec} converts the values. The store only has the encoded bytes, so other
 * clients can read and write them, too. All methods take and return keys without the
 * prefix.
 * <p>
 * A value can have a time to live. Its deadline is fixed when the value is written, and
 * is rounded up to a whole second. Once the deadline has passed on the reading machine's
 * clock, this class treats the value as absent. The server deletes the key a moment
 * later. The deletion takes longer after a server restart or a leader change. Watches and
 * other clients see the key until the server has deleted it.
 * <p>
 * This class is thread-safe, and cheap to create. Except for {@code updateAsync}, its
 * methods block. They wait up to the request timeout for each request, and throw a
 * {@link KvException} if a request fails. A stored value is never {@code null}. If the
 * response to a write is lost, the client tries to find out whether the write was
 * applied. A write is never applied twice.
 *
 * @param <T> the type of the values
 */
public final class KvValues<T> {

	static {
		Accessor.ALSO_DELETING.define(KvValues.class, (values) -> values::alsoDeleting);
	}

	private static final String UNREADABLE = "It is not encrypted with a secret of this client. Add the secret of its "
			+ "writer to 'kv.encryption.previous-secrets' or KvClientBuilder.secrets. If that is lost, or the value "
			+ "is forged or plain, replace it with put, or delete it";

	private static final Logger logger = LoggerFactory.getLogger(KvValues.class);

	private final KvClient client;

	private final StoreReader reader;

	private final StoreWatcher watcher;

	private final KeyUpdates updates;

	private final ClientScheduler scheduler;

	private final ValueEncryption encryption;

	private final UnconditionalWrites unconditional;

	private final ByteString prefix;

	private final KvCodec<T> codec;

	private final boolean encrypted;

	/**
	 * The prefix for companion keys. A companion key describes a value, and is deleted
	 * together with that value.
	 */
	private final @Nullable String companions;

	private KvValues(KvClient client, ByteString prefix, KvCodec<T> codec, boolean encrypted,
			@Nullable String companions) {
		this.companions = companions;
		this.client = client;
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader();
		this.watcher = parts.watcher();
		this.updates = parts.updates();
		this.scheduler = parts.scheduler();
		this.encryption = parts.encryption();
		this.unconditional = new UnconditionalWrites(this.reader, parts.writer(), this.scheduler);
		this.prefix = prefix;
		this.codec = Objects.requireNonNull(codec, "codec");
		this.encrypted = encrypted;
	}

	/**
	 * Creates a typed view of the keys that have the given prefix. Sends no request.
	 * @param <T> the type of the values
	 * @param client the client
	 * @param prefix the prefix, such as {@code orders/}; empty for all keys
	 * @param codec converts the values
	 * @return the view
	 */
	public static <T> KvValues<T> of(KvClient client, String prefix, KvCodec<T> codec) {
		ClientInternals.of(client).features().use("typed values");
		return new KvValues<>(client, Keys.of(prefix), codec, false, null);
	}

	/**
	 * Returns a view of the same keys that encrypts and authenticates values with the
	 * client's secret. The keys are not encrypted. This method fails if the client has no
	 * secret.
	 * <p>
	 * The view only accepts a value that was written with that secret, and for the same
	 * key. Reading, listing, comparing or updating any other value throws a
	 * {@link KvDecodeException}, and watches skip such a value. The same calls fail if a
	 * later release has written the value in a format that this release does not know.
	 * <p>
	 * In a Spring Boot application, nothing is encrypted or decrypted until the secret
	 * has been verified against the secret fingerprints that are kept in the store.
	 * @return the view
	 */
	public KvValues<T> encrypted() {
		this.encryption.loadSecrets();
		return new KvValues<>(this.client, this.prefix, this.codec, true, this.companions);
	}

	/**
	 * Returns a view whose {@link #delete} method first deletes the same key under
	 * another prefix.
	 */
	private KvValues<T> alsoDeleting(String otherPrefix) {
		return new KvValues<>(this.client, this.prefix, this.codec, this.encrypted, otherPrefix);
	}

	/**
	 * Reads a value.
	 * @param key the key
	 * @return the value, or {@code null} if there is none
	 * @throws KvDecodeException if it cannot be decoded
	 */
	public @Nullable T get(String key) {
		KvTypedEntry<T> entry = entry(key);
		return (entry != null) ? entry.value() : null;
	}

	/**
	 * Reads a value with its revision and its expiry.
	 * @param key the key
	 * @return the entry, or {@code null} if there is no value
	 */
	public @Nullable KvTypedEntry<T> entry(String key) {
		KvEntry entry = Expiry.liveEntry(this.scheduler.timer(), this.reader.range(Requests.range(name(key))));
		return (entry != null) ? typed(entry) : null;
	}

	/**
	 * Sets a value that does not expire.
	 * @param key the key
	 * @param value the value
	 * @return the revision of the write
	 */
	public long put(String key, T value) {
		return put(BufferedWrite.put(name(key), toStored(key, value), null));
	}

	/**
	 * Sets a value that expires.
	 * @param key the key
	 * @param value the value
	 * @param timeToLive above 0, up to 100 years
	 * @return the revision of the write
	 */
	public long put(String key, T value, Duration timeToLive) {
		return put(
				BufferedWrite.put(name(key), toStored(key, value), Objects.requireNonNull(timeToLive, "timeToLive")));
	}

	private long put(BufferedWrite write) {
		this.updates.nestedWrites().checkWrite(write.key());
		return this.unconditional.put(write);
	}

	/**
	 * Sets a value that does not expire, unless the key already has a value.
	 * @param key the key
	 * @param value the value
	 * @return whether it was set
	 */
	public boolean putIfAbsent(String key, T value) {
		return ifAbsent(key, (stm) -> stm.put(this, key, value));
	}

	/**
	 * Sets a value that expires, unless the key already has a value.
	 * @param key the key
	 * @param value the value
	 * @param timeToLive above 0, up to 100 years
	 * @return whether it was set
	 */
	public boolean putIfAbsent(String key, T value, Duration timeToLive) {
		Expiry.check(timeToLive);
		return ifAbsent(key, (stm) -> stm.put(this, key, value, timeToLive));
	}

	private boolean ifAbsent(String key, Consumer<KvStm> put) {
		return KvStm.expectingAbsent(this.client, name(key), (stm) -> {
			boolean absent = !stm.exists(this, key);
			if (absent) {
				put.accept(stm);
			}
			return absent;
		});
	}

	/**
	 * Changes a value atomically, as {@link KvStm#atomically} does. This method reads the
	 * value, and passes it to a function on the calling thread. It writes the result only
	 * if nobody has changed the key in the meantime. Otherwise, it calls the function
	 * again with the newer value.
	 * <p>
	 * The value keeps the time at which it expires, and the stored parts that the codec
	 * {@linkplain KvCodec#encoderForUpdate does not know}. If the result has the same
	 * bytes as the stored value, nothing is written. Otherwise, each update creates its
	 * own revision.
	 * <p>
	 * An embedded store is first read locally, so the function can receive a value that
	 * another instance has already replaced, even under a lock. Its result or exception
	 * is then discarded, and it is called again with the current value.
	 * <p>
	 * To avoid conflicts, updates to the same key take turns, both within a client and
	 * between clients. If many callers update the same key, the function can receive a
	 * value that another update has computed but not yet written. If that write fails,
	 * the function's result is discarded. So the function should have no side effects. If
	 * the function writes the same key through this client, that write throws an
	 * {@link IllegalStateException}.
	 * @param key the key
	 * @param function receives the value, or {@code null} if there is none. It returns
	 * the new value, or {@code null} to delete the key. If it throws an exception,
	 * nothing is written
	 * @return the new value, or {@code null} if there is none
	 * @throws KvDecodeException if the value cannot be decoded
	 * @throws KvConflictException after 30 seconds of conflicts. Time spent waiting for
	 * earlier updates does not count toward that limit. The call keeps waiting as long as
	 * those updates make progress
	 */
	public @Nullable T update(String key, UnaryOperator<@Nullable T> function) {
		return updateInOrder(key, null, function);
	}

	/**
	 * Changes a value like {@link #update(String, UnaryOperator)}, and sets a time to
	 * live if the value is created.
	 * @param key the key
	 * @param timeToLive the time to live of a newly created value; above 0, up to 100
	 * years
	 * @param function returns the new value
	 * @return the new value, or {@code null} if there is none
	 */
	public @Nullable T update(String key, Duration timeToLive, UnaryOperator<@Nullable T> function) {
		return updateInOrder(key, Expiry.check(timeToLive), function);
	}

	/**
	 * Changes a value atomically, without blocking. If many threads update the same key,
	 * this method is much faster than {@link #update(String, UnaryOperator)}, because it
	 * combines their updates. The value keeps the time at which it expires.
	 * <p>
	 * Updates that arrive while the key is being written are collected for the next
	 * write. Their functions are called in the order of arrival, and each receives the
	 * result of the previous one. Only the last result is written, so watches and the
	 * history do not contain the intermediate results. If a function throws an exception,
	 * only its own update fails, and changes nothing.
	 * <p>
	 * The function may run on any thread, and must not block. It can receive a stale
	 * value. In that case, its result is discarded, and it is called again.
	 * <p>
	 * Cancelling the future withdraws the update if it has not been sent yet. If a
	 * dependent stage blocks, it delays the results of the other updates in the same
	 * write.
	 * @param key the key
	 * @param function receives the value, or {@code null} if there is none. It returns
	 * the new value, or {@code null} to delete the key
	 * @return a future that completes with the result of the function when the write is
	 * durable. The future fails with any exception that the function throws, with a
	 * {@link KvDecodeException} if the value cannot be decoded, or with a
	 * {@link KvConflictException} after 30 seconds of conflicts
	 */
	public CompletableFuture<@Nullable T> updateAsync(String key, UnaryOperator<@Nullable T> function) {
		return updateCombined(key, null, function);
	}

	/**
	 * Changes a value like {@link #updateAsync(String, UnaryOperator)}, and sets a time
	 * to live if the value is created.
	 * @param key the key
	 * @param timeToLive the time to live of a newly created value; above 0, up to 100
	 * years
	 * @param function returns the new value
	 * @return the result of the function
	 */
	public CompletableFuture<@Nullable T> updateAsync(String key, Duration timeToLive,
			UnaryOperator<@Nullable T> function) {
		return updateCombined(key, Expiry.check(timeToLive), function);
	}

	private @Nullable T updateInOrder(String key, @Nullable Duration timeToLive, UnaryOperator<@Nullable T> function) {
		ByteString name = name(key);
		return this.updates.<@Nullable T>run(name, KvStm.DEFAULT_TIMEOUT,
				(stored) -> change(function, name, stored, true, timeToLive));
	}

	private CompletableFuture<@Nullable T> updateCombined(String key, @Nullable Duration timeToLive,
			UnaryOperator<@Nullable T> function) {
		ByteString name = name(key);
		Supplier<CompletableFuture<@Nullable T>> update = () -> this.updates.<@Nullable T>submit(name,
				KvStm.DEFAULT_TIMEOUT, (stored) -> change(function, name, stored, true, timeToLive));
		return this.encrypted ? this.encryption.<@Nullable T>afterGate(update) : update.get();
	}

	/**
	 * Calls the function of an update, and determines the write. Nothing is written if
	 * the stored entry already has the same value. The time to live applies only to a
	 * newly created value.
	 * @param isStored whether the current entry is in the store, and not a transaction's
	 * own write
	 */
	@SuppressWarnings("NullAway") // it ignores the nullness of type arguments
	Change<@Nullable T> change(UnaryOperator<@Nullable T> function, ByteString name, @Nullable KvEntry current,
			boolean isStored, @Nullable Duration timeToLive) {
		if (current == null) {
			T created = function.apply(null);
			return (created != null) ? Change.<@Nullable T>put(encrypt(name, encode(created)), timeToLive, created)
					: Change.<@Nullable T>none(null);
		}
		KvEntry plaintext = decrypt(current);
		T before = this.codec.decodeValueOf(plaintext);
		Function<T, ByteString> encoder = this.codec.encoderForUpdate(plaintext.value(), before);
		T after = function.apply(before);
		if (after == null) {
			return Change.<@Nullable T>delete(null);
		}
		ByteString encoded = encoder.apply(after);
		return (isStored && isUnchanged(current, encoded)) ? Change.<@Nullable T>none(after)
				: Change.<@Nullable T>replace(encrypt(name, encoded), after);
	}

	/**
	 * Deletes a value, even if it cannot be decoded.
	 * @param key the key
	 * @return whether the value existed; if several callers delete it concurrently, only
	 * one gets {@code true}
	 */
	public boolean delete(String key) {
		this.updates.nestedWrites().checkWrite(name(key));
		if (this.companions != null) {
			this.unconditional.delete(Keys.of(this.companions + key));
		}
		return this.unconditional.delete(name(key));
	}

	/**
	 * Reads all values as of one revision. Further pages are read while the stream is
	 * consumed. The stream fails if that revision is compacted before all pages are read.
	 * @return the entries in the order of their keys; the stream needs no closing
	 */
	public Stream<KvTypedEntry<T>> list() {
		return from(Keys.prefixStart(this.prefix), PagedRead.FIRST_PAGE).map(this::typed);
	}

	/**
	 * Reads one page. Each page is read at the current revision, so a page token never
	 * expires.
	 * @param limit the maximum number of entries, above 0; a page also ends when its size
	 * reaches a quarter of the maximum heap
	 * @param token {@link KvPage#next()} of the previous page; {@code null} for the first
	 * @return the page
	 * @throws IllegalArgumentException if the limit or the token is invalid
	 */
	public KvPage<T> list(int limit, @Nullable String token) {
		Checks.require(limit > 0, "limit", limit, "above 0");
		ByteString rest = (token != null) ? ByteString.copyFrom(Base64.getUrlDecoder().decode(token))
				: ByteString.EMPTY;
		Iterator<KvEntry> all = from(Keys.prefixStart(this.prefix.concat(rest)),
				Math.min(limit + 1L, PagedRead.FIRST_PAGE))
			.iterator();
		List<KvTypedEntry<T>> entries = new ArrayList<>();
		long bytes = 0;
		while (entries.size() < limit && bytes < HeapLimit.BYTES && all.hasNext()) {
			KvEntry entry = all.next();
			entries.add(typed(entry));
			bytes += HeapLimit.bytes(entry);
		}
		if (!all.hasNext()) {
			return new ValueRecords.KvPage<>(entries, null);
		}
		ByteString next = Keys.after(entries.get(entries.size() - 1).entry().key()).substring(this.prefix.size());
		return new ValueRecords.KvPage<>(entries,
				Base64.getUrlEncoder().withoutPadding().encodeToString(next.toByteArray()));
	}

	private Stream<KvEntry> from(ByteString start, long partKeys) {
		PagedRead read = new PagedRead(this.reader, Requests.prefix(this.prefix).setKey(start).build());
		Supplier<List<KvEntry>> next = () -> read.hasMore()
				? BlockingCall.run(() -> read.next(partKeys, HeapLimit.PART_BYTES)) : List.of();
		return Stream.iterate(next.get(), (part) -> !part.isEmpty(), (part) -> next.get())
			.flatMap(List::stream)
			.filter((entry) -> isLive(entry)
					&& !(this.encrypted && entry.key().startsWith(ValueEncryption.FINGERPRINTS)));
	}

	/**
	 * Delivers each change that is made after this method has returned. If the server
	 * compacts changes while the watch is disconnected, the listener receives all
	 * existing values, but not the deletions that it has missed.
	 * @param listener receives one change at a time, in order, and may block. If the
	 * listener throws an exception, for example from {@link KvTypedEntry#value()}, the
	 * exception is logged with the key and the revision, and the watch continues
	 * @return the watch, which ends when it or the client is closed
	 */
	public KvWatch watch(Consumer<KvTypedEntry<T>> listener) {
		return watch(KvWatchRequest.prefix(this.prefix.toStringUtf8()), listener);
	}

	/**
	 * Delivers the current values, and then each change. While the watch is disconnected,
	 * the server may compact the changes that the watch has missed. The listener then
	 * receives a deletion for each key that is gone, and all existing values again.
	 * @param listener as for {@link #watch(Consumer)}
	 * @return the watch, which ends when it or the client is closed
	 */
	public KvWatch watchWithInitialValues(Consumer<KvTypedEntry<T>> listener) {
		return watch(KvWatchRequest.prefix(this.prefix.toStringUtf8()).initialValues(), listener);
	}

	private KvWatch watch(KvWatchRequest request, Consumer<KvTypedEntry<T>> listener) {
		KvWatchListener changes = new Changes<>(this, listener);
		KvWatch watch = this.watcher.watch(request, this.encrypted ? this.encryption.decrypting(changes) : changes);
		try {
			Futures.await(new RequestTimeout(this.scheduler.requestTimeout(), false).withTimeout(watch.started()));
			return watch;
		}
		catch (RuntimeException ex) {
			watch.close();
			throw ex;
		}
	}

	/**
	 * Returns the full key for use in a transaction, after checking that the transaction
	 * belongs to the same client as this view.
	 */
	ByteString name(KvClient user, String key) {
		if (!ClientInternals.of(user).equals(ClientInternals.of(this.client))) {
			throw new IllegalArgumentException(this + " belongs to another client");
		}
		return name(key);
	}

	private ByteString name(String key) {
		return this.prefix.concat(Keys.of(Objects.requireNonNull(key, "key")));
	}

	ByteString encode(T value) {
		return this.codec.encode(Objects.requireNonNull(value, "value"));
	}

	ByteString toStored(String key, T value) {
		return encrypt(name(key), encode(value));
	}

	ByteString encrypt(ByteString name, ByteString encoded) {
		return this.encrypted ? this.encryption.awaitGate().encrypt(name, encoded) : encoded;
	}

	/**
	 * Decrypts an entry. An unreadable value causes an exception. If the value were
	 * treated as absent instead, callers would overwrite it.
	 */
	KvEntry decrypt(KvEntry stored) {
		KvEntry entry = this.encrypted ? this.encryption.awaitGate().decrypt(stored) : stored;
		if (entry == null) {
			throw new KvDecodeException(stored, new IllegalArgumentException(UNREADABLE));
		}
		return entry;
	}

	/** Whether writing an encoded value would change nothing. */
	private boolean isUnchanged(KvEntry stored, ByteString encoded) {
		return this.encrypted ? this.encryption.isCurrent(stored, encoded) : encoded.equals(stored.value());
	}

	/**
	 * Translates a condition on an encoded value into a condition on the stored entry,
	 * which may be encrypted.
	 */
	Compare toStoredCondition(Compare condition, @Nullable KvEntry stored) {
		if (!this.encrypted) {
			return condition;
		}
		KvEntry decrypted = (stored != null) ? decrypt(stored) : null;
		// This condition never holds, since no key has a negative revision.
		Compare never = Requests.modifiedAt(condition.getKey(), -1);
		if (decrypted == null && condition.getResult() == Compare.CompareResult.GREATER) {
			// The key was absent when it was read. A value written since then has not
			// been authenticated and could be forged, so the condition must fail.
			return never;
		}
		if (condition.getTarget() == Compare.CompareTarget.VALUE) {
			return (decrypted != null && decrypted.value().equals(condition.getValue()))
					? Requests.modifiedAt(condition.getKey(), decrypted.modRevision()) : never;
		}
		return condition;
	}

	KvTypedEntry<T> typed(KvEntry stored) {
		return ofPlaintext(decrypt(stored));
	}

	private KvTypedEntry<T> ofPlaintext(KvEntry entry) {
		return new KvTypedEntry<>(entry.key().substring(this.prefix.size()).toStringUtf8(), entry, this.codec);
	}

	private boolean isLive(KvEntry entry) {
		return !Expiry.isExpired(this.scheduler.timer(), entry);
	}

	@Override
	public String toString() {
		return "KvValues[" + Text.quote(this.prefix, "") + "]";
	}

	private static final class Changes<T> implements KvWatchListener {

		private final KvValues<T> values;

		private final Consumer<KvTypedEntry<T>> listener;

		Changes(KvValues<T> values, Consumer<KvTypedEntry<T>> listener) {
			this.values = values;
			this.listener = listener;

		}

		@Override
		public void onEvents(List<KvEvent> events) {
			for (KvEvent event : events) {
				try {
					this.listener.accept(this.values.ofPlaintext(event.entry()));
				}
				catch (RuntimeException ex) {
					logger.error("A listener has failed with {} at revision {}", Text.quote(event.key()),
							event.revision(), ex);
				}
			}
		}

		@Override
		public boolean acceptsPartialRevisions() {
			return true;
		}

		@Override
		public void onFailed(RuntimeException cause) {
			logger.error("A watch of {} has ended, since the server has rejected it", this.values, cause);
		}

	}

}
