package dev.kvserver.spring.cache.internal.store;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.Evictor;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Evicts {@link SharedValues}: scans the keys page by page, and deletes the oldest values
 * in each page. Age is measured from the last write, since most hits never reach the
 * store.
 * <p>
 * A value is deleted together with its marker. Otherwise, a load that began before the
 * value was put could store a stale value.
 */
public final class CacheEvictor implements Evictor {

	private static final int PAGE_KEYS = 1_000;

	/** An entry takes two operations, so a batch fits the default {@code max-txn-ops}. */
	private static final int MAX_BATCH_ENTRIES = 64;

	/**
	 * Kept small: values must be read to find their sizes, and each can be megabytes in
	 * size.
	 */
	private static final int MAX_READ_KEYS = 4;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ByteString misses;

	private final ByteString values;

	private volatile ByteString nextPage;

	public CacheEvictor(StoreReader reader, StoreWriter writer, String prefix) {
		this.reader = reader.background();
		this.writer = writer.background();
		this.misses = Keys.of(prefix + "misses/");
		this.values = Keys.of(prefix + "values/");
		this.nextPage = this.misses;
	}

	@Override
	public CompletableFuture<Long> evict(Budget.Shortage shortage) {
		RangeRequest page = Requests.prefix(this.values)
			.setKey(this.nextPage)
			.setKeysOnly(true)
			.setLimit(PAGE_KEYS)
			.build();
		return read(Stream.of(Requests.op(page))).thenCompose((responses) -> {
			RangeResponse found = responses.get(0).getResponseRange();
			this.nextPage = found.getMore() ? Keys.after(found.getKvs(found.getKvsCount() - 1).getKey()) : this.misses;
			return enoughOf(oldestOf(found), 0, shortage.excessBytes(), shortage);
		}).thenCompose(this::delete);
	}

	/** Returns the names of the entries in the older half of a page, the oldest first. */
	private List<ByteString> oldestOf(RangeResponse page) {
		Map<ByteString, Long> written = new HashMap<>();
		for (KeyValue key : page.getKvsList()) {
			Stream.of(this.misses, this.values)
				.filter(key.getKey()::startsWith)
				.forEach((prefix) -> written.merge(key.getKey().substring(prefix.size()), key.getModRevision(),
						Math::max));
		}
		return written.entrySet()
			.stream()
			.sorted(Map.Entry.comparingByValue())
			.limit(Math.min(MAX_BATCH_ENTRIES, (written.size() + 1) / 2))
			.map(Map.Entry::getKey)
			.toList();
	}

	/**
	 * Returns the shortest prefix of the list in which the entries from index
	 * {@code from} on take the given number of bytes.
	 */
	private CompletableFuture<List<ByteString>> enoughOf(List<ByteString> names, int from, long bytes,
			Budget.Shortage shortage) {
		if (bytes <= 0 || from == names.size()) {
			return CompletableFuture.completedFuture(names.subList(0, from));
		}
		return read(names.stream().skip(from).limit(MAX_READ_KEYS).map(this.values::concat).map(Requests::getOp))
			.thenCompose((responses) -> {
				long left = bytes;
				int taken = 0;
				while (left > 0 && taken < responses.size()) {
					left -= shortage.cost(1, responses.get(taken++).getSerializedSize());
				}
				return enoughOf(names, from + taken, left, shortage);
			});
	}

	/** Deletes fewer entries if the server does not accept so many operations. */
	private CompletableFuture<Long> delete(List<ByteString> names) {
		Stream<ByteString> keys = names.stream()
			.flatMap((name) -> Stream.of(this.values.concat(name), this.misses.concat(name)));
		Write write = Write.of(toTxn(keys.map(Requests::deleteOp))).idempotent();
		CompletableFuture<Long> deleted = this.writer.submit(write)
			.thenApply((response) -> countEntries(response.getResponsesList()));
		return (names.size() > 1)
				? Futures.recover(deleted, EtcdError.TOO_MANY_OPS, () -> delete(names.subList(0, names.size() / 2)))
				: deleted;
	}

	private static long countEntries(List<ResponseOp> responses) {
		return IntStream.range(0, responses.size())
			.filter((index) -> responses.get(index).getResponseDeleteRange().getDeleted() > 0)
			.map((index) -> index / 2)
			.distinct()
			.count();
	}

	private CompletableFuture<List<ResponseOp>> read(Stream<RequestOp> operations) {
		return this.reader.readAsync(toTxn(operations)).thenApply(TxnResponse::getResponsesList);
	}

	private static TxnRequest toTxn(Stream<RequestOp> operations) {
		return TxnRequest.newBuilder().addAllSuccess(operations.toList()).build();
	}

}
