package dev.kvserver.server.internal.store.mvcc;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.replication.apply.ApplyLoop;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.apply.TxnReader;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.checkpoint.CheckpointFile;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;
import dev.kvserver.server.internal.store.mvcc.view.RangeChunk;
import dev.kvserver.server.internal.store.mvcc.view.RangeSize;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.SimulatedCrash;
import dev.kvserver.server.internal.store.storage.SimulatedDisk;
import dev.kvserver.server.internal.store.storage.SimulatedStorage;
import dev.kvserver.server.internal.support.memory.ResponseMemory;
import dev.kvserver.server.options.AuthOptions;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A random run of a store and its {@link ReferenceStore}: batches of requests, steps of
 * compactions, and crashes that lose unflushed data, which is then restored from the log.
 * Compares both after each step.
 */
final class ModelRun {

	private static final Path DIRECTORY = Path.of("/data");

	private static final int[] BATCH_LIMITS = { 1, 2, 5, 1_000 };

	/** A value is cached only if it is below a 64th of this. */
	private static final long[] CACHE_BYTES = { 0, 300, 2_000, 1 << 20 };

	private final SplittableRandom random;

	private final ReferenceStore reference = new ReferenceStore();

	private final ReferenceApplier referenceApplier = new ReferenceApplier(this.reference);

	private final RequestGenerator generator;

	private final MvccOptions options;

	private final List<LogEntry> log = new ArrayList<>();

	private final List<Answer> waiting = new ArrayList<>();

	/** The background jobs of the store that have not run yet. */
	private final Deque<Runnable> background = new ArrayDeque<>();

	/** Low, so that there are many checkpoints. */
	private final int minCheckpoint;

	private SimulatedDisk disk = new SimulatedDisk();

	private SimulatedStorage storage = new SimulatedStorage();

	private ModelChecks checks;

	private MvccStore store;

	private ApplyLoop loop;

	ModelRun(long seed) {
		this.random = new SplittableRandom(seed);
		this.generator = new RequestGenerator(this.random, this.reference);
		this.options = new MvccOptions(CACHE_BYTES[this.random.nextInt(CACHE_BYTES.length)],
				BATCH_LIMITS[this.random.nextInt(BATCH_LIMITS.length)]);
		this.minCheckpoint = this.random.nextInt(1, 60);
		this.disk.createDirectories(DIRECTORY);
		this.store = open();
		this.checks = new ModelChecks(this.store, this.reference, this.random);
		this.loop = newLoop();
	}

	private MvccStore open() {
		CheckpointFile checkpoint = new CheckpointFile(this.disk, DIRECTORY.resolve("index"), this.minCheckpoint);
		return MvccStore.open(this.storage, this.options, this.background::add, checkpoint);
	}

	private ApplyLoop newLoop() {
		Lessor lessor = new Lessor(1, true);
		lessor.load(this.storage);
		this.store.forEachAttached((key, lease) -> lessor.attach(lease, key));
		lessor.publish();
		ApplyLoop made = new ApplyLoop(ReplicatedState.load(this.storage, new FormatLevel(this.storage, Build.CURRENT),
				this.store, lessor, Membership.load(this.storage, 0, List.of(), "3.7.0"),
				new AuthStore(TokenProvider.of(AuthOptions.DEFAULTS, 1 << 20, () -> 0), false)), 0, 0);
		made.connect(this.checks, (bytes) -> {
		});
		return made;
	}

	void run(int steps) {
		for (int i = 0; i < steps; i++) {
			switch (this.random.nextInt(12)) {
				case 0 -> restart();
				case 1 -> this.storage.flush();
				case 2, 3 -> compactSome();
				case 4 -> runJob();
				default -> applyBatch();
			}
			this.checks.check();
			for (int reads = 2; reads > 0; reads--) {
				read();
			}
		}
		do {
			runJob();
			compactSome();
		}
		while (this.store.isCompacting() || !this.background.isEmpty());
		assertThat(this.waiting).as("physical compactions without an answer").isEmpty();
		this.checks.check();
		restart();
		this.checks.check();
	}

	/** Runs the oldest job; sometimes the disk fails or the power is lost. */
	private void runJob() {
		Runnable job = this.background.poll();
		if (job == null) {
			return;
		}
		if (this.random.nextInt(4) == 0) {
			int call = this.disk.calls() + this.random.nextInt(1, 10);
			if (this.random.nextBoolean()) {
				this.disk.failAt(call);
			}
			else {
				this.disk.crashAt(call);
			}
		}
		try {
			job.run();
		}
		catch (SimulatedCrash ex) {
			crash();
		}
	}

	private void applyBatch() {
		List<LogEntry> batch = new ArrayList<>();
		List<Answer> answers = new ArrayList<>();
		for (int i = this.random.nextInt(1, 9); i > 0; i--) {
			InternalRaftRequest request = this.generator.request();
			Answer answer = new Answer(request, outcome(() -> this.referenceApplier.apply(request)));
			LogEntry entry = new LogEntry(this.log.size() + 1L, 0, request, answer);
			this.log.add(entry);
			batch.add(entry);
			answers.add(answer);
		}
		this.loop.apply(batch);
		for (Answer answer : answers) {
			if (answer.outcome == null && answer.request.getCompaction().getPhysical()) {
				this.waiting.add(answer);
			}
			else {
				answer.check();
			}
		}
	}

	private void compactSome() {
		this.loop.doWork();
		this.waiting.removeIf((answer) -> {
			if (answer.outcome != null) {
				answer.check();
			}
			return answer.outcome != null;
		});
	}

	/** Restarts the store, with or without a crash. */
	private void restart() {
		if (this.random.nextBoolean()) {
			crash();
			return;
		}
		try {
			this.store.close();
			this.storage.flush();
			reopen(this.storage.unflushedCount());
		}
		catch (SimulatedCrash ex) {
			crash();
		}
	}

	/** Loses some of the data that was not flushed. */
	private void crash() {
		this.disk = this.disk.afterPowerLoss(this.random);
		reopen(this.random.nextInt(this.storage.unflushedCount() + 1));
	}

	/**
	 * Opens the store again and applies the log entries that the storage does not have.
	 */
	private void reopen(int survivors) {
		this.background.clear();
		this.storage = this.storage.crash(survivors);
		this.store = open();
		this.checks.compareWithFullScan(this.store, Fixtures.openStore(this.storage, this.options));
		this.checks.reopened(this.store);
		this.loop = newLoop();
		this.waiting.clear();
		int replayed = (int) this.store.view().appliedIndex();
		while (replayed < this.log.size()) {
			int end = Math.min(this.log.size(), replayed + this.random.nextInt(1, 20));
			List<LogEntry> batch = new ArrayList<>();
			for (LogEntry entry : this.log.subList(replayed, end)) {
				batch.add(new LogEntry(entry.index(), entry.term(), entry.request(), null));
			}
			this.loop.apply(batch);
			replayed = end;
		}
	}

	private void read() {
		RangeRequest request = this.generator.range();
		Object expected = outcome(() -> this.reference.range(request).build());
		assertThat(outcome(() -> this.store.read((txn) -> txn.range(request, unlimited())).build())).as("%s", request)
			.isEqualTo(expected);
		if (expected instanceof RangeResponse response) {
			checkCost(request, response);
			if (isStreamable(request)) {
				assertThat(stream(request)).as("%s", request).isEqualTo(response);
			}
		}
		TxnRequest txn = this.generator.readOnlyTxn();
		assertThat(outcome(() -> this.store.read((read) -> TxnReader.read(read, txn, unlimited())).build()))
			.as("%s", txn)
			.isEqualTo(outcome(() -> this.referenceApplier.txn(txn)));
		ByteString key = this.generator.key();
		this.checks.checkKey(key, this.generator.revision());
		this.checks.checkHash(this.generator.revision());
		this.checks.checkHash(this.reference.compactRevision());
	}

	private static ResponseMemory unlimited() {
		return ResponseMemory.uncounted(Long.MAX_VALUE);
	}

	/** The cost that the index returns must be that of the response. */
	private void checkCost(RangeRequest request, RangeResponse response) {
		if (isStreamable(request) && request.getRevision() == 0 && !request.getKeysOnly()) {
			long bytes = response.getKvsList().stream().mapToLong(KeyValues::memoryBytes).sum();
			assertThat(this.store.view().size(request)).as("%s", request)
				.isEqualTo(new RangeSize(response.getKvsCount(), bytes));
		}
	}

	private static boolean isStreamable(RangeRequest request) {
		return request.getSortTarget() == RangeRequest.SortTarget.KEY
				&& request.getSortOrder() != RangeRequest.SortOrder.DESCEND && !request.getCountOnly()
				&& request.getMinModRevision() == 0 && request.getMaxModRevision() == 0
				&& request.getMinCreateRevision() == 0 && request.getMaxCreateRevision() == 0;
	}

	/** Reads a range in chunks and merges them. */
	private RangeResponse stream(RangeRequest request) {
		StoreView pinned = this.store.view();
		RangeResponse.Builder whole = RangeResponse.newBuilder();
		RangeRequest.Builder next = request.toBuilder();
		while (true) {
			long left = (request.getLimit() > 0) ? request.getLimit() - whole.getKvsCount() : Long.MAX_VALUE;
			RangeChunk chunk = this.store.chunk(pinned, next.setLimit(Math.min(left, 3)).build(),
					this.random.nextInt(40));
			RangeResponse.Builder part = chunk.response();
			boolean last = !part.getMore() || left == part.getKvsCount();
			whole.addAllKvs(part.getKvsList());
			if (last) {
				whole.getHeaderBuilder().setRevision(pinned.revision());
				return whole.setMore(part.getMore()).setCount(whole.getKvsCount() + chunk.countRemaining()).build();
			}
			next.setKey(part.getKvs(part.getKvsCount() - 1).getKey().concat(ByteString.copyFrom(new byte[1])));
		}
	}

	/** The response, or the error for the client. */
	private static Object outcome(Supplier<Message> request) {
		try {
			return request.get();
		}
		catch (EtcdException ex) {
			return ex.error();
		}
	}

	/** The expected and the actual outcome of a request. */
	private static final class Answer implements Completion {

		private final InternalRaftRequest request;

		private final Object expected;

		private @Nullable Object outcome;

		Answer(InternalRaftRequest request, Object expected) {
			this.request = request;
			this.expected = expected;
		}

		@Override
		public void done(Message response) {
			answered(response);
		}

		@Override
		public void failed(Throwable failure) {
			answered((failure instanceof EtcdException refusal) ? refusal.error() : failure);
		}

		private void answered(Object answer) {
			assertThat(this.outcome).as("an earlier answer").isNull();
			this.outcome = answer;
		}

		void check() {
			assertThat(this.outcome).as("%s", this.request).isEqualTo(this.expected);
		}

	}

}
