package dev.kvserver.server.internal.store.mvcc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.options.AuthOptions;

import static java.util.Objects.requireNonNull;

/**
 * Applying committed requests and building their responses, without the network and the
 * log. The store has a million keys with values of 256 bytes.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(value = 1, jvmArgsAppend = "-Xmx3g")
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class ApplyBenchmark {

	private static final int BATCH = 100;

	private static final int VALUE_BYTES = 256;

	/** Where the store keeps its bytes. */
	@Param({ "memory", "rocks" })
	public String storage = "memory";

	/** Memory for cached values: all of them, or none. */
	@Param({ "1000000000", "0" })
	public long valueCacheBytes;

	private final SplittableRandom random = new SplittableRandom(1);

	private final DiscardedResponse completion = new DiscardedResponse();

	private @Nullable Path directory;

	private @Nullable Storage opened;

	private @Nullable MvccStore store;

	private @Nullable ApplyLoop loop;

	private long index;

	/**
	 * Fills the store.
	 * @throws IOException if its directory cannot be created
	 */
	@Setup
	public void fill() throws IOException {
		this.directory = Files.createTempDirectory("apply-benchmark");
		Storage made = this.storage.equals("memory") ? new MemoryStorage()
				: RocksStorage.open(this.directory, RocksOptions.DEFAULTS);
		this.opened = made;
		this.store = MvccStore.open(made, new MvccOptions(this.valueCacheBytes, 1_000), Runnable::run, null);
		ReplicatedState state = ReplicatedState.load(made, new FormatLevel(made, Build.CURRENT), this.store,
				new Lessor(2, true), Membership.load(made, 1, List.of(), "3.7.0"),
				new AuthStore(TokenProvider.of(AuthOptions.DEFAULTS, 1 << 20, () -> 0), false));
		this.loop = new ApplyLoop(state, 1, 1);
		for (int i = 0; i < BenchmarkKeys.COUNT; i += BATCH) {
			List<LogEntry> batch = new ArrayList<>();
			for (int k = i; k < i + BATCH; k++) {
				batch.add(entry(put(BenchmarkKeys.scattered(k))));
			}
			this.loop.apply(batch);
		}
	}

	/**
	 * Removes the store.
	 * @throws IOException if that fails
	 */
	@TearDown
	public void remove() throws IOException {
		requireNonNull(this.opened).close();
		try (Stream<Path> files = Files.walk(requireNonNull(this.directory))) {
			files.sorted(Comparator.reverseOrder()).forEach((file) -> {
				try {
					Files.delete(file);
				}
				catch (IOException ex) {
					throw new UncheckedIOException(ex);
				}
			});
		}
	}

	private LogEntry entry(InternalRaftRequest.Builder request) {
		try {
			// As from the network: every request with arrays of its own.
			InternalRaftRequest parsed = InternalRaftRequest.parseFrom(request.build().toByteArray());
			return new LogEntry(++this.index, 1, parsed, this.completion);
		}
		catch (InvalidProtocolBufferException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private InternalRaftRequest.Builder put(int i) {
		return InternalRaftRequest.newBuilder().setPut(putOf(i));
	}

	private PutRequest putOf(int i) {
		byte[] value = new byte[VALUE_BYTES];
		value[0] = (byte) i;
		return PutRequest.newBuilder().setKey(Bytes.wrap(BenchmarkKeys.key(i))).setValue(Bytes.wrap(value)).build();
	}

	/** Applies a hundred puts of existing keys as one batch. */
	@Benchmark
	@OperationsPerInvocation(BATCH)
	public void puts() {
		List<LogEntry> batch = new ArrayList<>(BATCH);
		for (int i = 0; i < BATCH; i++) {
			batch.add(entry(put(this.random.nextInt(BenchmarkKeys.COUNT))));
		}
		requireNonNull(this.loop).apply(batch);
	}

	/**
	 * Only makes the hundred puts: to be taken off the others.
	 * @return the puts
	 */
	@Benchmark
	@OperationsPerInvocation(BATCH)
	public Object requests() {
		List<LogEntry> batch = new ArrayList<>(BATCH);
		for (int i = 0; i < BATCH; i++) {
			batch.add(entry(put(this.random.nextInt(BenchmarkKeys.COUNT))));
		}
		return batch;
	}

	/** Applies a hundred txns as Kubernetes updates an object. */
	@Benchmark
	@OperationsPerInvocation(BATCH)
	public void txns() {
		StoreView view = requireNonNull(this.store).view();
		List<LogEntry> batch = new ArrayList<>(BATCH);
		for (int i = 0; i < BATCH; i++) {
			PutRequest put = putOf(this.random.nextInt(BenchmarkKeys.COUNT));
			ByteString key = put.getKey();
			KeyIndex before = requireNonNull(view.index().get(Bytes.of(key)));
			TxnRequest txn = TxnRequest.newBuilder()
				.addCompare(Compare.newBuilder()
					.setKey(key)
					.setTarget(Compare.CompareTarget.MOD)
					.setModRevision(before.modRevision()))
				.addSuccess(RequestOp.newBuilder().setRequestPut(put))
				.addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
				.build();
			batch.add(entry(InternalRaftRequest.newBuilder().setTxn(txn)));
		}
		requireNonNull(this.loop).apply(batch);
	}

	/**
	 * Reads one key.
	 * @return the response
	 */
	@Benchmark
	public RangeResponse get() {
		ByteString key = Bytes.wrap(BenchmarkKeys.key(this.random.nextInt(BenchmarkKeys.COUNT)));
		return range(RangeRequest.newBuilder().setKey(key).build());
	}

	/**
	 * Reads a thousand keys.
	 * @return the response
	 */
	@Benchmark
	public RangeResponse range1000() {
		return range(all().setLimit(1_000).build());
	}

	/**
	 * Counts all keys from one on.
	 * @return the response
	 */
	@Benchmark
	public RangeResponse count() {
		return range(all().setCountOnly(true).build());
	}

	private RangeResponse range(RangeRequest request) {
		ResponseMemory memory = ResponseMemory.uncounted(Long.MAX_VALUE);
		return requireNonNull(this.store).read((txn) -> txn.range(request, memory)).build();
	}

	private RangeRequest.Builder all() {
		ByteString key = Bytes.wrap(BenchmarkKeys.key(this.random.nextInt(BenchmarkKeys.COUNT)));
		return RangeRequest.newBuilder().setKey(key).setRangeEnd(ByteString.copyFrom(new byte[1]));
	}

	/** Ignores responses. */
	private static final class DiscardedResponse implements Completion {

		@Override
		public void done(Message response) {
			// The response was already built, which is what the benchmark measures.
		}

		@Override
		public void failed(Throwable failure) {
			throw new IllegalStateException(failure);
		}

	}

}
