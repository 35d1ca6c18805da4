package dev.kvserver.client.value;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.update.BufferedWrite;
import dev.kvserver.client.internal.update.NestedWrites;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.internal.write.WriteEvidence;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * A transaction with conditions and two branches, which the server runs as one step. If
 * all conditions hold, the server runs the operations after {@link #then()}. If not, it
 * runs those after {@link Branch#otherwise()}:
 *
 * <pre>{@code
 * KvTxn.Result result = KvTxn.begin(client)
 *     .ifAbsent(seats, "A1").ifHeld(lock)
 *     .then().put(seats, "A1", booking)
 *     .otherwise().get(seats, "A1")
 *     .commit();
 * }</pre>
 *
 * The transaction is never applied twice. If the response is lost, the client can still
 * determine the result, provided that the {@code then} branch contains only writes and
 * the {@code otherwise} branch contains no writes. If you need logic between reading and
 * writing, use {@link KvStm} instead.
 * <p>
 * All {@link KvValues} must belong to the same client as the transaction. Keys are given
 * without their prefix. A branch can write each key only once. By default, a transaction
 * can have 128 conditions, and 128 operations in each branch. The server's setting
 * {@code max-txn-ops} changes that limit.
 * <p>
 * This class is not thread-safe. Only {@link Branch#commit()} sends requests and blocks.
 */
public final class KvTxn {

	private final KvClient client;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final NestedWrites nestedWrites;

	/**
	 * The functions that build the conditions from the compared keys' current entries.
	 */
	private final List<Function<Map<ByteString, KvEntry>, Compare>> conditions = new ArrayList<>();

	/** The keys that the conditions compare. */
	private final Set<ByteString> compared = new LinkedHashSet<>();

	private final Branch success = new Branch();

	private final Branch failure = new Branch();

	private KvTxn(KvClient client) {
		this.client = client;
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader();
		this.writer = parts.writer();
		this.scheduler = parts.scheduler();
		this.nestedWrites = parts.updates().nestedWrites();
	}

	/**
	 * Begins a transaction with conditions and two branches.
	 * @param client the client
	 * @return the transaction
	 */
	public static KvTxn begin(KvClient client) {
		return new KvTxn(client);
	}

	/**
	 * Requires that a key has no value.
	 * @param values the values
	 * @param key the key
	 * @return this transaction
	 */
	public KvTxn ifAbsent(KvValues<?> values, String key) {
		return ifRevision(values, key, 0);
	}

	/**
	 * Requires that a key has a value.
	 * @param values the values
	 * @param key the key
	 * @return this transaction
	 */
	public KvTxn ifExists(KvValues<?> values, String key) {
		Compare absent = Requests.modifiedAt(values.name(this.client, key), 0);
		return compare(values, absent.toBuilder().setResult(Compare.CompareResult.GREATER).build());
	}

	/**
	 * Requires that a key has not changed since it was read.
	 * @param values the values
	 * @param key the key
	 * @param revision its {@link KvTypedEntry#revision()}; 0 if it must have no value
	 * @return this transaction
	 */
	public KvTxn ifRevision(KvValues<?> values, String key, long revision) {
		return compare(values, Requests.modifiedAt(values.name(this.client, key), revision));
	}

	/**
	 * Requires that a key has the given value. The encoded bytes are compared, so JSON
	 * whose properties are in another order counts as a different value.
	 * <p>
	 * The server cannot compare an encrypted value. So the client first reads and
	 * compares such a value. The condition then only holds if nobody writes the key
	 * between that read and the commit.
	 * @param <T> the type of the value
	 * @param values the values
	 * @param key the key
	 * @param value the value
	 * @return this transaction
	 */
	public <T> KvTxn ifValue(KvValues<T> values, String key, T value) {
		return compare(values, Requests.hasValue(values.name(this.client, key), values.encode(value)));
	}

	private KvTxn compare(KvValues<?> values, Compare condition) {
		this.compared.add(condition.getKey());
		this.conditions.add((stored) -> values.toStoredCondition(condition, stored.get(condition.getKey())));
		return this;
	}

	/**
	 * Requires that a lock or a leadership is held.
	 * @param ownership a lock or a leadership of the same client
	 * @return this transaction
	 */
	public KvTxn ifHeld(KvOwnership ownership) {
		return when(ownership.condition());
	}

	/**
	 * Adds an arbitrary etcd condition, such as {@link KvOwnership#condition()}.
	 * @param condition the condition, with the full key, including its prefix
	 * @return this transaction
	 */
	public KvTxn when(Compare condition) {
		this.conditions.add((stored) -> condition);
		return this;
	}

	/**
	 * Begins the branch that runs if all conditions hold, or if there are none.
	 * @return the branch
	 */
	public Branch then() {
		return this.success;
	}

	private Result commit() {
		List<BufferedWrite> writes = Stream.concat(this.success.writes.stream(), this.failure.writes.stream()).toList();
		writes.forEach((write) -> this.nestedWrites.checkWrite(write.key()));
		Map<ByteString, KvEntry> stored = new HashMap<>();
		WriteEvidence evidence = new WriteEvidence(readCompared(stored), false);
		List<Compare> compares = this.conditions.stream().map((condition) -> condition.apply(stored)).toList();
		TxnResponse response = this.writer.execute(toWrite(compares, writes, evidence));
		Branch taken = response.getSucceeded() ? this.success : this.failure;
		Map<ByteString, @Nullable KvEntry> read = new HashMap<>();
		taken.reads.forEach((key, index) -> read.put(key,
				Expiry.liveEntry(this.scheduler.timer(), response.getResponses(index).getResponseRange())));
		return new Result(this.client, response.getSucceeded(), response.getHeader().getRevision(), read);
	}

	private Write toWrite(List<Compare> compares, List<BufferedWrite> writes, WriteEvidence evidence) {
		Write.Transaction txn = Write.expiring(BufferedWrite.deadlines(writes, this.scheduler.timer().now()),
				(leases) -> request(compares, leases));
		return isRecoverable() ? txn.atMostOnce(evidence) : txn.unrecoverable();
	}

	private TxnRequest request(List<Compare> compares, LongSupplier leases) {
		TxnRequest.Builder request = TxnRequest.newBuilder().addAllCompare(compares);
		this.success.operations.forEach((each) -> request.addSuccess(each.apply(leases)));
		this.failure.operations.forEach((each) -> request.addFailure(each.apply(leases)));
		return request.build();
	}

	/**
	 * Whether the result can be reconstructed after a lost response. Without the
	 * response, the client can only find out whether the writes in the {@code then}
	 * branch were applied.
	 */
	private boolean isRecoverable() {
		return !this.success.writes.isEmpty() && this.success.reads.isEmpty() && this.failure.writes.isEmpty();
	}

	/**
	 * Reads the compared keys into the map, and returns the revision of the read, or 0 if
	 * there is nothing to read. Also deletes expired keys, since the server's comparisons
	 * would see them.
	 */
	private long readCompared(Map<ByteString, KvEntry> stored) {
		if (this.compared.isEmpty()) {
			return 0;
		}
		TxnRequest.Builder reads = TxnRequest.newBuilder();
		this.compared.forEach((key) -> reads.addSuccess(Requests.getOp(key)));
		TxnResponse response = this.reader.read(reads.build());
		for (ResponseOp each : response.getResponsesList()) {
			RangeResponse found = each.getResponseRange();
			KvEntry live = Expiry.liveEntry(this.scheduler.timer(), found);
			if (live != null) {
				stored.put(live.key(), live);
			}
			else if (found.getKvsCount() > 0) {
				ByteString key = found.getKvs(0).getKey();
				TxnRequest delete = Requests.txnIf(Requests.modifiedAt(key, found.getKvs(0).getModRevision()),
						Requests.deleteOp(key));
				this.writer.execute(Write.of(delete).idempotent());
			}
		}
		return response.getHeader().getRevision();
	}

	/** A branch of the transaction, whose operations run in order. */
	public final class Branch {

		private final List<Function<LongSupplier, RequestOp>> operations = new ArrayList<>();

		/** The index of the last read of each key. */
		private final Map<ByteString, Integer> reads = new HashMap<>();

		private final List<BufferedWrite> writes = new ArrayList<>();

		private Branch() {
		}

		/**
		 * Sets a value that does not expire.
		 * @param <T> the type of the value
		 * @param values the values
		 * @param key the key
		 * @param value the value, which is encoded immediately
		 * @return this branch
		 */
		public <T> Branch put(KvValues<T> values, String key, T value) {
			return add(BufferedWrite.put(values.name(KvTxn.this.client, key), values.toStored(key, value), null));
		}

		/**
		 * Sets a value that expires.
		 * @param <T> the type of the value
		 * @param values the values
		 * @param key the key
		 * @param value the value, which is encoded immediately
		 * @param timeToLive measured from the commit; see {@link KvValues}
		 * @return this branch
		 */
		public <T> Branch put(KvValues<T> values, String key, T value, Duration timeToLive) {
			return add(BufferedWrite.put(values.name(KvTxn.this.client, key), values.toStored(key, value),
					Objects.requireNonNull(timeToLive, "timeToLive")));
		}

		/**
		 * Deletes a value, if there is one.
		 * @param values the values
		 * @param key the key
		 * @return this branch
		 */
		public Branch delete(KvValues<?> values, String key) {
			return add(BufferedWrite.delete(values.name(KvTxn.this.client, key)));
		}

		private Branch add(BufferedWrite write) {
			this.writes.add(write);
			this.operations.add(write::toOp);
			return this;
		}

		/**
		 * Reads a value for {@link Result#get}.
		 * @param values the values
		 * @param key the key
		 * @return this branch
		 */
		public Branch get(KvValues<?> values, String key) {
			ByteString name = values.name(KvTxn.this.client, key);
			this.reads.put(name, this.operations.size());
			this.operations.add((leases) -> Requests.getOp(name));
			return this;
		}

		/**
		 * Begins the branch that runs if a condition does not hold.
		 * @return that branch
		 */
		public Branch otherwise() {
			return KvTxn.this.failure;
		}

		/**
		 * Runs the transaction, and blocks until its writes are durable.
		 * @return the outcome
		 * @throws dev.kvserver.api.KvException if it fails
		 */
		public Result commit() {
			return KvTxn.this.commit();
		}

	}

	/** The outcome of a transaction. Immutable. */
	public static final class Result {

		private final KvClient client;

		private final boolean succeeded;

		private final long revision;

		private final Map<ByteString, @Nullable KvEntry> read;

		private Result(KvClient client, boolean succeeded, long revision, Map<ByteString, @Nullable KvEntry> read) {
			this.client = client;
			this.succeeded = succeeded;
			this.revision = revision;
			this.read = read;
		}

		/**
		 * Which branch was taken.
		 * @return whether all conditions held
		 */
		public boolean succeeded() {
			return this.succeeded;
		}

		/**
		 * The revision of the store after the transaction.
		 * @return the revision, which is also the revision of the transaction's writes
		 */
		public long revision() {
			return this.revision;
		}

		/**
		 * Returns a value that the branch has read.
		 * @param <T> the type of the value
		 * @param values the values
		 * @param key the key
		 * @return the value, or {@code null} if there was none
		 * @throws IllegalArgumentException if the branch that was taken does not read it
		 * @throws KvDecodeException if it cannot be decoded
		 */
		public <T> @Nullable T get(KvValues<T> values, String key) {
			ByteString name = values.name(this.client, key);
			if (!this.read.containsKey(name)) {
				throw new IllegalArgumentException("The branch '%s' does not read %s"
					.formatted(this.succeeded ? "then" : "otherwise", Text.quote(name)));
			}
			KvEntry entry = this.read.get(name);
			return (entry != null) ? values.typed(entry).value() : null;
		}

	}

}
