package dev.kvserver.client.internal.budget;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.context.ExpiringLeases;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * The leases of the entries that a budget can evict.
 * <p>
 * To find the least valuable entries, one would have to read them all, or to write a
 * second key for each. But entries already share leases. So each rank has its own leases,
 * and each of those takes a small part of the budget and has one key:
 *
 * <pre>
 * PREFIX/budget/RANK/TIME-LEASE
 * </pre>
 *
 * Revoking the first leases in the order of these keys evicts the oldest entries of the
 * lowest rank. An entry that has moved to another lease meanwhile is not affected, so an
 * eviction needs no comparison and no lock. Thread-safe; no method blocks.
 */
final class EvictableLeases {

	/** A lease takes at most this part of the budget, or one entry. */
	private static final double LEASE_SHARE = 1.0 / 64;

	/** Each watcher of the entries gets the events of a lease at once. */
	private static final double LEASE_BYTES_MAX = 4 << 20;

	private static final int REVOKED_MAX = 32;

	private final ClientContext client;

	private final String prefix;

	private final BudgetKind kind;

	private final List<ExpiringLeases> ranks;

	EvictableLeases(ClientContext client, String prefix, BudgetKind kind) {
		this.client = client;
		this.prefix = prefix + "budget/";
		this.kind = kind;
		this.ranks = Stream.generate(client.expiring()::newEvictable).limit(kind.ranks()).toList();
	}

	/**
	 * Runs a transaction that writes an entry. Until one has succeeded, each also writes
	 * the key of the lease.
	 * @param share which part of the budget the entry takes
	 */
	CompletableFuture<TxnResponse> write(Function<TxnRequest, CompletableFuture<TxnResponse>> sender, Eviction eviction,
			double share, long bytes, Function<ExpiringLeases.Shared, TxnRequest.Builder> request) {
		double load = Math.max(share / LEASE_SHARE, bytes / LEASE_BYTES_MAX);
		return this.ranks.get(eviction.rank()).writeAsync(eviction.deadline(), load, (lease) -> {
			TxnRequest.Builder txn = request.apply(lease);
			if (lease.isListed()) {
				return sender.apply(txn.build());
			}
			String key = "%s%012x-%x".formatted(rankPrefix(eviction.rank()), lease.opened().toEpochMilli(), lease.id());
			return sender.apply(txn.addSuccess(Requests.putOp(Keys.of(key), ByteString.EMPTY, lease.id())).build())
				.thenApply((response) -> {
					if (response.getSucceeded()) {
						lease.setListed();
					}
					return response;
				});
		});
	}

	private String rankPrefix(int rank) {
		return this.prefix + rank + "/";
	}

	/**
	 * Evicts the oldest entries of the lowest rank that has any to spare.
	 * @param share which part of the budget should become free; it can be less
	 * @param sparesNewest whether the newest entries of each rank stay
	 * @return the number of leases that were found, 0 if nothing can be evicted
	 */
	CompletableFuture<Integer> evict(double share, boolean sparesNewest) {
		int wanted = (int) Math.min(REVOKED_MAX, Math.ceil(share / LEASE_SHARE));
		IntUnaryOperator spared = (rank) -> sparesNewest ? this.kind.sparedLeases(rank) : 0;
		TxnRequest.Builder oldest = TxnRequest.newBuilder();
		for (int rank = 0; rank < this.ranks.size(); rank++) {
			long limit = (long) wanted + spared.applyAsInt(rank);
			oldest.addSuccess(Requests.op(Requests.prefix(Keys.of(rankPrefix(rank))).setLimit(limit).build()));
		}
		return this.client.txnAsync(oldest.build()).thenCompose((response) -> {
			List<KeyValue> evicted = IntStream.range(0, this.ranks.size()).mapToObj((rank) -> {
				List<KeyValue> leases = response.getResponses(rank).getResponseRange().getKvsList();
				return leases.subList(0, Math.max(0, leases.size() - spared.applyAsInt(rank)));
			}).filter((leases) -> !leases.isEmpty()).findFirst().orElse(List.of());
			return CompletableFuture.allOf(evicted.stream().map(this::revoke).toArray(CompletableFuture<?>[]::new))
				.thenApply((revoked) -> evicted.size());
		});
	}

	/** A key that was copied or forged has no such lease, and would be found for ever. */
	private CompletableFuture<?> revoke(KeyValue key) {
		CompletableFuture<Boolean> revoked = ExpiringLeases.isEvictable(key.getLease())
				? this.client.revokeAsync(key.getLease()) : CompletableFuture.completedFuture(false);
		return revoked.thenCompose((gone) -> gone ? CompletableFuture.completedFuture(0L)
				: this.client.deleteAsync(Requests.delete(key.getKey())));
	}

}
