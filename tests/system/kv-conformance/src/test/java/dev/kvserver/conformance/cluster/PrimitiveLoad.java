package dev.kvserver.conformance.cluster;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounter;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.concurrency.KvSemaphore;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.conformance.cluster.PrimitiveHistory.Count;
import dev.kvserver.conformance.cluster.PrimitiveHistory.Kind;
import dev.kvserver.conformance.cluster.PrimitiveHistory.Permit;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.testing.Waiting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Instances of an application that share a counter and a semaphore of {@code kv-client},
 * and record what they see. Each request goes to a random member.
 */
final class PrimitiveLoad implements AutoCloseable {

	private static final Logger LOGGER = LoggerFactory.getLogger(PrimitiveLoad.class);

	private static final int INSTANCES = 2;

	private static final int THREADS = 2;

	/** Also the time to live of permits, so that some are lost. */
	private static final Duration TIMEOUT = Duration.ofSeconds(3);

	private static final Duration PAUSE = Duration.ofMillis(100);

	private final ProcessCluster<?> cluster;

	private final Dice dice;

	private final BooleanSupplier over;

	private final List<KvClient> clients = new ArrayList<>();

	/** By the member. Guarded by this. */
	private final Map<Integer, GrpcKvStore> stores = new HashMap<>();

	/** Those of the stores. Guarded by this. */
	private final Map<Integer, String> endpoints = new HashMap<>();

	private final Queue<Count> counts = new ConcurrentLinkedQueue<>();

	private final Queue<Permit> permits = new ConcurrentLinkedQueue<>();

	private volatile boolean closed;

	PrimitiveLoad(ProcessCluster<?> cluster, Dice dice, BooleanSupplier over) {
		this.cluster = cluster;
		this.dice = dice;
		this.over = over;
	}

	/** Returns the work of each thread. It goes on until there is something to check. */
	List<Runnable> threads() {
		KvStore anyMember = (KvStore) Proxy.newProxyInstance(KvStore.class.getClassLoader(),
				new Class<?>[] { KvStore.class }, (proxy, method, arguments) -> method.invoke(anyStore(), arguments));
		List<Runnable> threads = new ArrayList<>();
		for (int instance = 0; instance < INSTANCES; instance++) {
			KvClient client = KvClient.builder(anyMember).requestTimeout(TIMEOUT).build();
			this.clients.add(client);
			KvCounter counter = new KvCounters(client, PrimitiveHistory.PREFIX).counter(PrimitiveHistory.COUNTER);
			KvSemaphore semaphore = new KvLocks(client, PrimitiveHistory.PREFIX, TIMEOUT)
				.semaphore(PrimitiveHistory.SEMAPHORE, PrimitiveHistory.PERMITS);
			for (int thread = 0; thread < THREADS; thread++) {
				threads.add(() -> repeat(this.counts, () -> count(counter)));
				threads.add(() -> repeat(this.permits, () -> hold(client, semaphore)));
			}
		}
		return threads;
	}

	/** A member has another port after each start. */
	private synchronized KvStore anyStore() {
		int member = this.dice.pick(this.cluster.all());
		String endpoint = this.cluster.connection(member).channel().authority();
		GrpcKvStore store = this.stores.get(member);
		if (store != null && (this.closed || endpoint.equals(this.endpoints.get(member)))) {
			return store;
		}
		if (store != null) {
			store.close();
		}
		store = GrpcKvStore.builder(List.of(endpoint)).requestTimeout(TIMEOUT).build();
		this.stores.put(member, store);
		this.endpoints.put(member, endpoint);
		return store;
	}

	private void repeat(Queue<?> results, Runnable step) {
		while (!this.closed && (!this.over.getAsBoolean() || results.isEmpty())) {
			try {
				step.run();
			}
			catch (KvException ex) {
				LOGGER.debug("A request has failed", ex);
			}
			Waiting.pause(PAUSE);
		}
	}

	private void count(KvCounter counter) {
		long called = System.nanoTime();
		try {
			long value = counter.incrementAndGet();
			this.counts.add(new Count(Kind.INCREMENT, called, System.nanoTime(), value));
		}
		catch (KvException ex) {
			if (ex.isOutcomeUnknown()) {
				this.counts.add(new Count(Kind.UNKNOWN, called, System.nanoTime(), 0));
			}
		}
		called = System.nanoTime();
		long value = counter.get();
		this.counts.add(new Count(Kind.READ, called, System.nanoTime(), value));
	}

	private void hold(KvClient client, KvSemaphore semaphore) {
		try (KvOwnership permit = semaphore.tryAcquire(TIMEOUT)) {
			if (permit == null) {
				return;
			}
			long from = System.nanoTime();
			long revision = revision(client);
			Waiting.pause(PAUSE.multipliedBy(2));
			long until = System.nanoTime();
			if (permit.isHeld()) {
				this.permits.add(new Permit(permit.token(), from, until, revision));
			}
		}
		catch (InterruptedException ex) {
			throw new AssertionError(ex);
		}
	}

	private static long revision(KvClient client) {
		RangeRequest.Builder read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(PrimitiveHistory.PREFIX));
		try {
			return client.txn(TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(read)).build())
				.getHeader()
				.getRevision();
		}
		catch (KvException ex) {
			return Long.MAX_VALUE;
		}
	}

	PrimitiveHistory history() {
		return new PrimitiveHistory(List.copyOf(this.counts), List.copyOf(this.permits));
	}

	@Override
	public void close() {
		this.closed = true;
		this.clients.forEach(KvClient::close);
		synchronized (this) {
			this.stores.values().forEach(GrpcKvStore::close);
		}
	}

}
