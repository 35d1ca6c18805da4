package dev.kvserver.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.jspecify.annotations.Nullable;

import static dev.kvserver.testing.Waiting.await;

/**
 * An embedded and an external client of one server. With {@code -Dkv.endpoint}, both are
 * external clients of that server, such as a real etcd, in a namespace of their own.
 */
public final class TwoInstances implements AutoCloseable {

	/** So long that nothing expires on a slow machine. */
	public static final Duration LONG = Duration.ofSeconds(60);

	private static final String ENDPOINT = System.getProperty("kv.endpoint", "");

	private final @Nullable TestServer server = ENDPOINT.isEmpty() ? new TestServer() : null;

	private final GrpcKvStore grpc = GrpcKvStore
		.builder(List.of((this.server != null) ? this.server.endpoint() : ENDPOINT))
		.requestTimeout(LONG)
		.build();

	private final String namespace = UUID.randomUUID() + "/";

	private final List<KvClient> clients = new ArrayList<>();

	private final ExecutorService threads = Executors.newCachedThreadPool();

	public final KvStore store = (this.server != null) ? this.server.server().store() : this.grpc;

	public final UnreliableStore line = new UnreliableStore(this.store);

	public final KvClient near = client(this.line);

	public final KvClient far = client(this.grpc);

	/** A further client, which is closed with the others. */
	public KvClient client(KvStore through) {
		return client(through, UnaryOperator.identity());
	}

	public KvClient client(KvStore through, UnaryOperator<KvClientBuilder> settings) {
		KvClient client = settings
			.apply(KvClient.builder(through)
				.namespace(this.namespace)
				.requestTimeout(LONG)
				.backoff(Duration.ofMillis(1), Duration.ofMillis(10)))
			.build();
		this.clients.add(client);
		return client;
	}

	/** A client with a short timeout, whose leases are gone whenever it uses them. */
	public KvClient losingLeases() {
		return client(new ForwardingStore(this.store) {

			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				return puts(request) ? CompletableFuture.supplyAsync(() -> {
					throw EtcdError.LEASE_NOT_FOUND.exception();
				}) : super.txn(request);
			}

		}, (builder) -> builder.requestTimeout(Duration.ofMillis(200)));
	}

	private static boolean puts(TxnRequest request) {
		return request.getSuccessList().stream().anyMatch(RequestOp::hasRequestPut)
				|| request.getFailureList().stream().anyMatch((nested) -> puts(nested.getRequestTxn()));
	}

	/** Whether the server tells the outcome of a lost write, which an etcd does not. */
	public boolean hasReceipts() {
		return this.server != null;
	}

	public KvLocks locks(KvClient client) {
		return new KvLocks(client, "", LONG);
	}

	public <T> Future<T> start(Callable<T> task) {
		return this.threads.submit(task);
	}

	public static <T> T get(Future<T> future) throws Exception {
		return future.get(LONG.toSeconds(), TimeUnit.SECONDS);
	}

	public void awaitKeys(String prefix, int count) {
		await(count + " keys in " + prefix).until(() -> this.far.getAll(prefix).size() == count);
	}

	/** Does what the server does when the process of a holder has died. */
	public void expire(KvOwnership hold) {
		long lease = this.far.getAll(hold.condition().getKey().toStringUtf8()).get(0).lease();
		this.store.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()).join();
	}

	@Override
	public void close() {
		this.line.restore();
		this.threads.shutdownNow();
		this.clients.forEach(KvClient::close);
		this.grpc.close();
		if (this.server != null) {
			this.server.close();
		}
	}

}
