package dev.kvserver.spring.boot.test;

import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.access.StoreReset;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Namespace;
import io.grpc.Status;
import org.assertj.core.api.AssertProvider;
import org.jspecify.annotations.Nullable;

/**
 * Controls the server of a test: its data, its clock, and failures. Keys and values are
 * strings. AssertJ's {@code assertThat(kv)} returns a {@link KvAssert}.
 * <p>
 * If a test method has its own namespace, all keys are relative to it. Time, connections,
 * compaction and the quota affect the whole server.
 * <p>
 * Resetting, {@link #advance advancing} the clock, expiring a lease and ending an outage
 * all block until the application has recovered. For example, the application is the
 * leader again, unless another candidate has taken over.
 * <p>
 * Thread-safe. Methods that call the server block for at most 30 seconds.
 */
public final class TestKv implements AssertProvider<KvAssert> {

	static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final KvServer server;

	/** The store without faults and namespaces. */
	private final KvStore plain;

	private final Clock clock;

	private final TestScopes scopes;

	private final FaultInterceptor interceptor;

	private final ScopedKvStore store;

	private final Set<HeldCall> heldCalls = ConcurrentHashMap.newKeySet();

	private final TestApplication application;

	TestKv(KvServer server, Clock clock, Namespace namespace, TestApplication application) {
		this.application = application;
		this.server = server;
		this.plain = server.store();
		this.clock = clock;
		this.scopes = new TestScopes(namespace, this.plain);
		this.interceptor = new FaultInterceptor(this.scopes.shared().faults());
		this.store = new ScopedKvStore(this.scopes);
		this.scopes.shared().setStartRevision(revision() + 1);
	}

	/**
	 * Runs outside the test's scope, since watches opened in that scope are closed when
	 * the test ends.
	 */
	private void awaitRecovery() {
		this.scopes.run(null, () -> this.application.awaitRecovery(this.server, this::isImpaired));
	}

	private boolean isImpaired() {
		return ServerInternals.of(this.server).controls().hasAlarm(AlarmType.NOSPACE)
				|| this.heldCalls.stream().anyMatch(HeldCall::isHeld);
	}

	/** Returns the store for the application, with faults and namespaces. */
	KvStore store() {
		return this.store;
	}

	/**
	 * Makes a client run each listener in the scope of the test that has registered it.
	 */
	void setThreads(KvClientBuilder client) {
		ExecutorService threads = DaemonThreads.cachedPool("kv-test-listener");
		client.executor((task) -> threads.execute(this.scopes.keep(task))).onClose(threads::shutdown);
	}

	/** Makes a client renew its leases by the clock of the server. */
	void setTime(KvClientBuilder client) {
		ClientInternals.withTimer(client, new TestTimer(this.clock, this.scopes));
	}

	/** Returns the interceptor for calls over the network. */
	FaultInterceptor interceptor() {
		return this.interceptor;
	}

	/**
	 * The URL of the server, for clients of etcd.
	 * @return the URL with the actual port
	 * @throws IllegalStateException if the server has no port, see
	 * {@link AutoConfigureTestKv#transport()}
	 */
	public String endpoint() {
		InetSocketAddress address = this.server.addresses().get(0);
		return "http://" + address.getHostString() + ":" + address.getPort();
	}

	/**
	 * The prefix that the keys of the calling test method have in the store.
	 * @return the namespace, empty if the method sees all keys
	 */
	public String namespace() {
		return this.scopes.current().namespace();
	}

	// Fixtures

	/**
	 * Resets the server, as before each test method: deletes all keys and leases, disarms
	 * alarms, removes injected faults, and ends the watches of the test. Held calls fail,
	 * waiters for locks are cancelled, and holders lose their locks. Revisions continue
	 * to increase. Watches of the application stay open and receive the delete events.
	 * With a namespace, only its keys are deleted. Caches of the application are emptied.
	 */
	public void reset() {
		clear();
		awaitReady();
	}

	/** Keeps the automatic reset from erasing data that outlasts the test. */
	void requireStoreInMemory() {
		StoreOptions store = this.server.options().store();
		if (store.dataDirectory() != null || store.database() != null || store.backup() != null
				|| this.server.options().cluster().peers() != null) {
			throw new IllegalStateException("@AutoConfigureTestKv does not erase this store, since the application "
					+ "keeps it in a directory, a database, a cluster or backups. Either leave out 'replace = NONE' "
					+ "and the beans that locate the store, or set 'reset = NEVER'. A test can then erase the store "
					+ "with TestKv.reset()");
		}
	}

	/** Waits for the application. Assertions on events only see later changes. */
	void awaitReady() {
		awaitRecovery();
		this.scopes.current().setStartRevision(revision() + 1);
	}

	/** Resets the server without waiting for the application. */
	void clear() {
		TestScope scope = this.scopes.current();
		scope.faults().clear();
		scope.closeWatches();
		if (scope.isShared()) {
			this.heldCalls.clear();
			this.scopes.run(null, () -> this.application.reset(this.server, List.of(this.server)));
		}
		else {
			// All tests share the locks of a client.
			this.scopes.runIfOnlyTest(() -> {
				this.application.cancelWaiters();
				this.scopes.run(null, this.application::revokeOwnerships);
			});
			await(scope.store().deleteRange(Requests.deletePrefix(ByteString.EMPTY)));
			scope.leases().forEach((id) -> revoke(this.plain, id));
			scope.leases().clear();
			this.application.discardLocalState();
		}
	}

	/**
	 * Called on the thread of a test method before it starts. Loads the files of
	 * {@link KvData}. Followed by {@link #awaitReady}.
	 */
	void begin(boolean reset, Class<?> type, Method method) {
		TestScope scope = this.scopes.begin();
		if (reset && scope.isShared()) {
			clear();
		}
		DataFiles.load(type, method, this::putAll);
	}

	/** Called on the thread of a test method after it has ended. */
	void end() {
		TestScope scope = this.scopes.current();
		scope.closeWatches();
		if (!scope.isShared()) {
			clear();
		}
		this.scopes.end();
	}

	/**
	 * Sets a key.
	 * @param key the key, not empty
	 * @param value its new value
	 * @return the revision of the change
	 */
	public long put(String key, String value) {
		return put(key, value, 0);
	}

	/**
	 * Sets a key that is deleted with a lease.
	 * @param key the key, not empty
	 * @param value its new value
	 * @param lease the lease, 0 for none
	 * @return the revision of the change
	 */
	public long put(String key, String value, long lease) {
		return await(begin(key, value, lease)).getHeader().getRevision();
	}

	/**
	 * Sets keys, one after the other.
	 * @param entries the keys, in this order, and their values
	 */
	public void putAll(Map<String, String> entries) {
		List<CompletableFuture<PutResponse>> puts = new ArrayList<>();
		entries.forEach((key, value) -> puts.add(begin(key, value, 0)));
		puts.forEach(TestKv::await);
	}

	private CompletableFuture<PutResponse> begin(String key, String value, long lease) {
		PutRequest request = Requests.put(Keys.of(key), ByteString.copyFromUtf8(value), lease);
		return this.scopes.current().store().put(request);
	}

	/**
	 * Reads a key.
	 * @param key the key, not empty
	 * @return its value, or {@code null} if there is no such key
	 */
	public @Nullable String get(String key) {
		KeyValue kv = find(key);
		return (kv != null) ? kv.getValue().toStringUtf8() : null;
	}

	/** Returns a key with its metadata, or {@code null}. */
	@Nullable KeyValue find(String key) {
		RangeResponse response = range(Requests.range(Keys.of(key)));
		return (response.getKvsCount() > 0) ? response.getKvs(0) : null;
	}

	/**
	 * Deletes a key.
	 * @param key the key, not empty
	 * @return whether it existed
	 */
	public boolean delete(String key) {
		DeleteRangeRequest request = Requests.delete(Keys.of(key));
		return await(this.scopes.current().store().deleteRange(request)).getDeleted() > 0;
	}

	/**
	 * Reads all keys.
	 * @return the keys with their values, a copy
	 */
	public SortedMap<String, String> dump() {
		RangeResponse response = range(Requests.prefix(ByteString.EMPTY).build());
		SortedMap<String, String> dump = new TreeMap<>();
		for (KeyValue kv : response.getKvsList()) {
			dump.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8());
		}
		return dump;
	}

	/**
	 * The revision of the whole server.
	 * @return the revision, at least 1
	 */
	public long revision() {
		RangeRequest request = RangeRequest.newBuilder().setKey(Keys.OPEN_END).setCountOnly(true).build();
		return await(this.plain.range(request)).getHeader().getRevision();
	}

	private RangeResponse range(RangeRequest request) {
		return await(this.scopes.current().store().range(request));
	}

	// Leases and time

	/**
	 * Grants a lease.
	 * @param ttl the time to live, at least two seconds
	 * @return the ID of the lease
	 */
	public long grantLease(Duration ttl) {
		LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
		long id = await(this.plain.leaseGrant(request)).getID();
		if (!this.scopes.current().isShared()) {
			this.scopes.current().leases().add(id);
		}
		return id;
	}

	/**
	 * Ends a lease as if it had expired, which deletes its keys.
	 * @param id the lease
	 * @throws IllegalArgumentException if there is no such lease
	 */
	public void expireLease(long id) {
		if (!revoke(this.plain, id)) {
			throw new IllegalArgumentException("lease: " + Long.toHexString(id) + " (expected: an existing lease)");
		}
		awaitRecovery();
	}

	/**
	 * Expires the lease of a key. This simulates a leader, a lock holder or a registered
	 * service that cannot reach the server for too long.
	 * @param key a key with a lease
	 * @throws IllegalArgumentException if there is no such key, or it has no lease
	 */
	public void killSession(String key) {
		KeyValue kv = find(key);
		if (kv == null || kv.getLease() == 0) {
			throw new IllegalArgumentException("key: " + key + " (expected: a key with a lease)");
		}
		expireLease(kv.getLease());
	}

	/** Returns whether the lease existed. */
	private static boolean revoke(KvStore store, long id) {
		try {
			await(store.leaseRevoke(Requests.leaseRevoke(id)));
			return true;
		}
		catch (EtcdException ex) {
			if (ex.error() != EtcdError.LEASE_NOT_FOUND) {
				throw ex;
			}
			return false;
		}
	}

	/**
	 * Advances the clock, and waits until the server has processed everything that was
	 * due: leases and values have expired and their keys are deleted, unused tokens are
	 * invalid, and delayed calls were released.
	 * @param time the time to advance the clock by
	 * @throws IllegalStateException if the server's clock is not virtual
	 */
	public void advance(Duration time) {
		VirtualClock virtual = virtualClock();
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		virtual.advance(time);
		ServerInternals.of(this.server).controls().settle(TIMEOUT);
		awaitRecovery();
	}

	private VirtualClock virtualClock() {
		if (this.clock instanceof VirtualClock virtual) {
			return virtual;
		}
		throw new IllegalStateException("The server has no virtual clock, see @AutoConfigureTestKv(clock = ...)");
	}

	// Failures

	/**
	 * Makes the next call of a method fail. Can be called several times for several
	 * calls.
	 * @param method the method
	 * @param error one of etcd's errors
	 */
	public void failNext(KvMethod method, EtcdError error) {
		failNext(method, error.status());
	}

	/**
	 * Makes the next call of a method fail. Can be called several times for several
	 * calls. If the test method has its own namespace, this only affects calls of its
	 * thread to the embedded store.
	 * @param method the method
	 * @param status the status of the call
	 */
	public void failNext(KvMethod method, Status status) {
		this.scopes.current().faults().add(method, new Fault.Failure(status));
	}

	/**
	 * Holds the next call of a method until the test releases it.
	 * @param method the method
	 * @return the call
	 */
	public HeldCall delay(KvMethod method) {
		HeldCall call = new HeldCall(method);
		this.heldCalls.add(call);
		this.scopes.current().faults().add(method, new Fault.Hold(call, call::arrive));
		return call;
	}

	/**
	 * Holds the next call of a method until the virtual clock has been advanced by some
	 * time.
	 * @param method the method
	 * @param time the time, from the arrival of the call
	 * @return the call, which may be released earlier
	 * @throws IllegalStateException if the server's clock is not virtual
	 */
	public HeldCall delay(KvMethod method, Duration time) {
		VirtualClock virtual = virtualClock();
		HeldCall call = new HeldCall(method);
		this.heldCalls.add(call);
		this.scopes.current().faults().add(method, new Fault.Hold(call, () -> call.arrive(virtual, time)));
		return call;
	}

	/**
	 * Ends all open streams, as a server that stops does: watches, and over the network
	 * also lease renewals and observed elections. Clients open them again.
	 */
	public void dropStreams() {
		this.interceptor.dropStreams();
		this.store.dropWatches(EtcdError.STOPPED.exception());
	}

	/**
	 * Closes all connections abruptly, as a network failure does. If the application's
	 * own gRPC server serves the store, that includes all of its connections. Does not
	 * wait for clients to reconnect.
	 * @throws IllegalStateException if a server whose connections cannot be closed serves
	 * the store, such as a servlet container
	 */
	public void dropConnections() {
		this.application.dropConnections();
		ServerInternals.of(this.server).controls().cutConnections();
	}

	/**
	 * Compacts the whole history. Reads and watches of earlier revisions fail after that.
	 * @return the compacted revision
	 */
	public long compactNow() {
		long revision = revision();
		StoreReset.compact(this.plain, revision);
		return revision;
	}

	/**
	 * Raises the NOSPACE alarm. Writes that need space fail until the returned object is
	 * closed, or the server is reset.
	 * @return disarms the alarm when it is closed
	 */
	public Outage noSpace() {
		ServerInternals.of(this.server).controls().alarm(AlarmType.NOSPACE, true, TIMEOUT);
		return () -> {
			ServerInternals.of(this.server).controls().alarm(AlarmType.NOSPACE, false, TIMEOUT);
			awaitRecovery();
		};
	}

	/** A failure that ends when this is closed. */
	@FunctionalInterface
	public interface Outage extends AutoCloseable {

		/** Ends the failure. Closing again has no effect. */
		@Override
		void close();

	}

	// Assertions

	/**
	 * Opens a watch for the changes since the start of the test.
	 */
	EventLog events() {
		TestScope scope = this.scopes.current();
		EventLog log = new EventLog(this.plain, scope.namespace(), scope.startRevision());
		scope.watches().add(log);
		return log;
	}

	/**
	 * Called by AssertJ's {@code assertThat}.
	 * @return assertions for the store
	 */
	@Override
	public KvAssert assertThat() {
		return new KvAssert(this);
	}

	static <T> T await(CompletableFuture<T> future) {
		return Futures.join(future.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
	}

}
