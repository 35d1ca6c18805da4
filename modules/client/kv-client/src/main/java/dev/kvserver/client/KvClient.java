package dev.kvserver.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.text.Utf8;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.PagedRead;
import dev.kvserver.client.internal.update.NestedWrites;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * The client that applications use to read and write keys, with text or bytes as values.
 * It works on a {@link KvStore}, which is either the store of an embedded server or a
 * {@link GrpcKvStore}. On top of that store, it adds watches that reconnect, leases that
 * are renewed, a namespace, and a timeout for all requests.
 * <p>
 * Typed values, locks and service discovery are built on this client. They are in the
 * packages {@code value}, {@code concurrency} and {@code naming}.
 * <p>
 * This class is thread-safe. Methods whose names end in {@code Async} do not block. The
 * dependent stages of their futures never run on a thread of the server, so those stages
 * may block. The other methods block, at most for the request timeout.
 * <p>
 * Methods of both kinds fail with a {@link KvException}:
 * <ul>
 * <li>an {@link dev.kvserver.api.EtcdException} if the server returns one of etcd's
 * errors;</li>
 * <li>a {@link dev.kvserver.api.KvTimeoutException} if there is no response in time;</li>
 * <li>a {@link KvUnavailableException} if no server can be reached.</li>
 * </ul>
 * Keys are encoded as UTF-8. For keys with other bytes, use {@link #store()}.
 */
public final class KvClient implements AutoCloseable {

	static {
		Accessor.PARTS.define(KvClient.class, KvClient::partsOf);
	}

	private final ClientParts parts;

	private final KvStore store;

	private final RequestTimeout timeouts;

	private final NestedWrites nestedWrites;

	KvClient(ClientParts parts, RequestTimeout timeouts) {
		this.parts = parts;
		this.store = parts.store();
		this.timeouts = timeouts;
		this.nestedWrites = parts.updates().nestedWrites();
	}

	/**
	 * Creates a builder for a client that uses the given store.
	 * @param store the store; it is not closed with the client
	 * @return a builder
	 */
	public static KvClientBuilder builder(KvStore store) {
		return new KvClientBuilder(store);
	}

	/**
	 * The underlying store, restricted to the client's namespace. It accepts etcd's
	 * request types, and keys can contain any bytes. If the store belongs to an embedded
	 * server, requests to it have no timeout.
	 * @return the store
	 */
	public KvStore store() {
		return this.store;
	}

	/**
	 * The timeout of a request.
	 * @return the request timeout
	 */
	public Duration requestTimeout() {
		return this.timeouts.timeout();
	}

	/**
	 * Reads one key.
	 * @param key the key, not empty
	 * @return its value and revisions, or {@code null} if it does not exist
	 */
	public @Nullable KvEntry get(String key) {
		return BlockingCall.run(() -> getAsync(key));
	}

	/**
	 * Reads one key.
	 * @param key the key, not empty
	 * @return its value and revisions, or {@code null} if it does not exist
	 */
	public CompletableFuture<@Nullable KvEntry> getAsync(String key) {
		return this.timeouts.withTimeout(this.store.range(Requests.range(Keys.of(key))))
			.thenApply((response) -> (response.getKvsCount() > 0) ? KvEntry.of(response.getKvs(0)) : null);
	}

	/**
	 * Reads all keys with a prefix as of one revision, in pages. The request timeout
	 * applies to each page.
	 * @param prefix the prefix; empty for all keys
	 * @return the entries in key order
	 * @throws KvException if the entries take more than a quarter of the maximum heap
	 */
	public List<KvEntry> getAll(String prefix) {
		return BlockingCall.run(() -> getAllAsync(prefix));
	}

	/**
	 * Reads all keys with a prefix as of one revision, in pages. The request timeout
	 * applies to each page.
	 * @param prefix the prefix; empty for all keys
	 * @return the entries in key order; fails if the entries take more than a quarter of
	 * the maximum heap
	 */
	public CompletableFuture<List<KvEntry>> getAllAsync(String prefix) {
		return PagedRead.all(this.parts.reader(), Requests.prefix(Keys.of(prefix)).build());
	}

	/**
	 * Sets a key.
	 * @param key the key, not empty
	 * @param value the value
	 * @return the revision of the write
	 */
	public long put(String key, ByteString value) {
		return BlockingCall.run(() -> putAsync(key, value));
	}

	/**
	 * Sets a key to a string.
	 * @param key the key, not empty
	 * @param value the value, stored as UTF-8
	 * @return the revision of the write
	 */
	public long put(String key, String value) {
		return put(key, Utf8.encode("value", value));
	}

	/**
	 * Sets a key with a lease.
	 * @param key the key, not empty
	 * @param value the value
	 * @param lease the lease
	 * @return the revision of the write
	 */
	public long put(String key, ByteString value, KvLease lease) {
		return BlockingCall.run(() -> putAsync(key, value, lease));
	}

	/**
	 * Sets a key.
	 * @param key the key, not empty
	 * @param value the value
	 * @return the revision of the write
	 */
	public CompletableFuture<Long> putAsync(String key, ByteString value) {
		return send(Requests.put(Keys.of(key), value, 0));
	}

	/**
	 * Sets a key with a lease.
	 * @param key the key, not empty
	 * @param value the value
	 * @param lease the lease
	 * @return the revision of the write
	 */
	public CompletableFuture<Long> putAsync(String key, ByteString value, KvLease lease) {
		return send(Requests.put(Keys.of(key), value, lease.id()));
	}

	/**
	 * Sets a key unless it exists.
	 * @param key the key, not empty
	 * @param value the value
	 * @return the revision of the write, or 0 if the key exists
	 */
	public long putIfAbsent(String key, ByteString value) {
		return BlockingCall.run(() -> putIfAbsentAsync(key, value));
	}

	/**
	 * Sets a key unless it exists.
	 * @param key the key, not empty
	 * @param value the value
	 * @return the revision of the write, or 0 if the key exists
	 */
	public CompletableFuture<Long> putIfAbsentAsync(String key, ByteString value) {
		return putIf(Requests.createdAt(Keys.of(key), 0), Requests.put(Keys.of(key), value, 0));
	}

	/**
	 * Sets a key with a lease, unless it exists.
	 * @param key the key, not empty
	 * @param value the value
	 * @param lease the lease
	 * @return the revision of the write, or 0 if the key exists
	 */
	public CompletableFuture<Long> putIfAbsentAsync(String key, ByteString value, KvLease lease) {
		return putIf(Requests.createdAt(Keys.of(key), 0), Requests.put(Keys.of(key), value, lease.id()));
	}

	/**
	 * Sets a key if it has not changed since a revision. The key keeps its lease.
	 * @param key the key, not empty
	 * @param modRevision the {@link KvEntry#modRevision()} it must have; 0 for a key that
	 * must not exist
	 * @param value the new value
	 * @return the revision of the write, or 0 if the key has a different revision
	 */
	public long compareAndSet(String key, long modRevision, ByteString value) {
		return BlockingCall.run(() -> compareAndSetAsync(key, modRevision, value));
	}

	/**
	 * Sets a key if it has not changed since a revision. The key keeps its lease.
	 * @param key the key, not empty
	 * @param modRevision the {@link KvEntry#modRevision()} it must have; 0 for a key that
	 * must not exist
	 * @param value the new value
	 * @return the revision of the write, or 0 if the key has a different revision
	 */
	public CompletableFuture<Long> compareAndSetAsync(String key, long modRevision, ByteString value) {
		return putIf(Requests.modifiedAt(Keys.of(key), modRevision),
				Requests.put(Keys.of(key), value, 0).toBuilder().setIgnoreLease(modRevision != 0).build());
	}

	private CompletableFuture<Long> putIf(Compare condition, PutRequest put) {
		return txnAsync(Requests.txnIf(condition, Requests.op(put)))
			.thenApply((response) -> response.getSucceeded() ? response.getHeader().getRevision() : 0L);
	}

	/**
	 * Deletes a key.
	 * @param key the key, not empty
	 * @return whether it existed
	 */
	public boolean delete(String key) {
		return BlockingCall.run(() -> deleteAsync(key));
	}

	/**
	 * Deletes a key.
	 * @param key the key, not empty
	 * @return whether it existed
	 */
	public CompletableFuture<Boolean> deleteAsync(String key) {
		return send(Requests.delete(Keys.of(key))).thenApply((count) -> count > 0);
	}

	/**
	 * Deletes all keys with a prefix, in one revision.
	 * @param prefix the prefix; empty for all keys
	 * @return the number of deleted keys
	 */
	public long deleteAll(String prefix) {
		return BlockingCall.run(() -> deleteAllAsync(prefix));
	}

	/**
	 * Deletes all keys with a prefix, in one revision.
	 * @param prefix the prefix; empty for all keys
	 * @return the number of deleted keys
	 */
	public CompletableFuture<Long> deleteAllAsync(String prefix) {
		return send(Requests.deletePrefix(Keys.of(prefix)));
	}

	/**
	 * Runs a transaction.
	 * @param request etcd's request
	 * @return etcd's response
	 */
	public TxnResponse txn(TxnRequest request) {
		return BlockingCall.run(() -> txnAsync(request));
	}

	/**
	 * Runs a transaction.
	 * @param request etcd's request
	 * @return etcd's response
	 */
	public CompletableFuture<TxnResponse> txnAsync(TxnRequest request) {
		this.nestedWrites.checkWrites(request);
		return this.timeouts.withTimeout(this.store.txn(request));
	}

	/**
	 * Revokes a lease, which deletes all its keys. The lease may belong to any client.
	 * @param lease the id, as in {@link KvEntry#lease()}
	 * @return whether the lease existed
	 */
	public CompletableFuture<Boolean> revokeAsync(long lease) {
		CompletableFuture<Boolean> revoked = this.timeouts
			.withTimeout(this.store.leaseRevoke(Requests.leaseRevoke(lease)))
			.thenApply((response) -> true);
		return Futures.recover(revoked, EtcdError.LEASE_NOT_FOUND, () -> CompletableFuture.completedFuture(false));
	}

	/**
	 * Watches keys until the watch or the client is closed, or until the server rejects
	 * the watch. The watch reconnects after lost connections and server restarts. Does
	 * not block. Changes are guaranteed to be delivered if they are made after
	 * {@link KvWatch#started()} has completed.
	 * @param request what to watch
	 * @param listener receives the events
	 * @return the watch
	 * @throws IllegalStateException if the client is closed
	 */
	public KvWatch watch(KvWatchRequest request, KvWatchListener listener) {
		return this.parts.watcher().watch(request, listener);
	}

	/**
	 * Creates a watch for reactive code. Reactor, RxJava and Kotlin's coroutines can
	 * convert it to their own types. Each subscriber has its own watch, which ends when
	 * the subscription is cancelled or the server rejects the watch. The watch also ends
	 * when the client is closed, in which case the subscriber receives no signal.
	 * <p>
	 * Subscribers are called on the client's listener threads. If an event arrives while
	 * a subscriber has no demand, the listener thread blocks until the subscriber
	 * requests more. Further events wait on the server.
	 * @param request the keys and events to watch
	 * @return a publisher, which does not watch before it has a subscriber
	 */
	public Flow.Publisher<KvEvent> watchPublisher(KvWatchRequest request) {
		return new KvWatchPublisher(this.parts.watcher(), this.parts.lifecycle(), request);
	}

	/**
	 * Creates a lease and renews it until the lease or the client is closed.
	 * @param timeToLive how long the lease remains valid without a renewal; rounded up to
	 * seconds. The server may grant a longer time
	 * @param listener notified if the lease is lost
	 * @return the lease
	 */
	public KvLease lease(Duration timeToLive, Consumer<KvLease> listener) {
		return BlockingCall.run(() -> leaseAsync(timeToLive, listener));
	}

	/**
	 * Creates a lease and renews it until the lease or the client is closed.
	 * @param timeToLive how long the lease remains valid without a renewal; rounded up to
	 * seconds. The server may grant a longer time
	 * @param listener notified if the lease is lost
	 * @return the lease
	 * @throws IllegalStateException if the client is closed
	 */
	public CompletableFuture<KvLease> leaseAsync(Duration timeToLive, Consumer<KvLease> listener) {
		return this.parts.leases().keepAlive(timeToLive, listener);
	}

	/**
	 * Ends all elections and watches, and releases all locks and leases. Closing the
	 * client again has no effect.
	 * <p>
	 * If this client leads an election, this method waits up to the hand-over timeout for
	 * the leader's work to stop. All other cleanup may take up to twice the request
	 * timeout. An interrupt does not end the wait, and the interrupt flag stays set.
	 * Listener calls may still be in progress when this method returns.
	 */
	@Override
	public void close() {
		this.parts.close();
	}

	private CompletableFuture<Long> send(PutRequest request) {
		this.nestedWrites.checkWrite(request.getKey());
		return this.timeouts.withTimeout(this.store.put(request))
			.thenApply((response) -> response.getHeader().getRevision());
	}

	private CompletableFuture<Long> send(DeleteRangeRequest request) {
		this.nestedWrites.checkWrite(request.getKey(), request.getRangeEnd());
		return this.timeouts.withTimeout(this.store.deleteRange(request)).thenApply(DeleteRangeResponse::getDeleted);
	}

	static ClientParts partsOf(KvClient client) {
		return client.parts;
	}

}
