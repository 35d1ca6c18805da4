package dev.kvserver.server.internal.service.maintenance;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.SnapshotResponse;
import dev.kvserver.server.TestCall;
import dev.kvserver.server.internal.service.rpc.LocalServer;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.StoreMetrics;
import io.grpc.CallOptions;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** The resources of Snapshot calls, and when they are released. */
class SnapshotStreamTests {

	private static final int VALUES = 300;

	private static final int VALUE_BYTES = 100_000;

	private final CountingStorage storage = new CountingStorage();

	/** Released for each call that the server has started. */
	private final Semaphore started = new Semaphore(0);

	/** Released for each cancelled call when the server knows it. */
	private final Semaphore cancelled = new Semaphore(0);

	private final ExecutorService executor = Executors.newSingleThreadExecutor();

	/** The delayed checks for stalled clients. */
	private final BlockingQueue<Runnable> checks = new LinkedBlockingQueue<>();

	private MemoryBudget memory = new MemoryBudget(1 << 30);

	@AfterEach
	void end() {
		this.executor.shutdownNow();
	}

	@Test
	@Tag("integration")
	void clientThatDoesNotReadOnlyGetsWhatFitsItsWindow() throws Exception {
		try (LocalServer server = open()) {
			Call call = new Call(server);
			call.read(1);
			assertThat(call.next()).isNotNull();
			awaitIdle();
			// Everything was read once to determine the size, and then what fits into the
			// window.
			assertThat(this.storage.values.get()).isLessThan(VALUES + VALUES / 4);
			assertThat(this.storage.pinned.get()).isEqualTo(1);
			call.read(Integer.MAX_VALUE);
			assertThat(call.end()).isEqualTo(Status.Code.OK);
			awaitUnpinned();
		}
	}

	@Test
	void cancelledCallReleasesTheStore() throws Exception {
		try (LocalServer server = open()) {
			Call call = new Call(server);
			call.read(1);
			assertThat(call.next()).isNotNull();
			assertThat(this.storage.pinned.get()).isEqualTo(1);
			call.cancel();
			awaitUnpinned();
		}
	}

	@Test
	void callCancelledDuringTheFirstReadReleasesTheStore() throws Exception {
		this.storage.resume = new CountDownLatch(1);
		try (LocalServer server = open()) {
			Call call = new Call(server);
			assertThat(this.storage.reached.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
			call.cancel();
			assertThat(call.end()).isEqualTo(Status.Code.CANCELLED);
			Call waiting = new Call(server);
			assertThat(this.started.tryAcquire(2, 60, TimeUnit.SECONDS)).isTrue();
			waiting.cancel();
			// The server is notified later than the client.
			assertThat(this.cancelled.tryAcquire(2, 60, TimeUnit.SECONDS)).isTrue();
			this.storage.resume.countDown();
			awaitUnpinned();
			assertThat(this.storage.values.get()).isLessThan(VALUES);
		}
	}

	@Test
	@Tag("integration")
	void tooManyCallsAreRejected() throws Exception {
		try (LocalServer server = open()) {
			Call[] calls = new Call[SnapshotStreams.MAX_CALLS];
			for (int i = 0; i < calls.length; i++) {
				calls[i] = new Call(server);
				calls[i].read(1);
				assertThat(calls[i].next()).isNotNull();
			}
			Call refused = new Call(server);
			refused.read(1);
			assertThat(refused.end()).isEqualTo(Status.Code.UNKNOWN);
			calls[0].read(Integer.MAX_VALUE);
			assertThat(calls[0].end()).isEqualTo(Status.Code.OK);
			for (Call call : calls) {
				call.cancel();
			}
			awaitUnpinned();
			Call next = new Call(server);
			next.read(Integer.MAX_VALUE);
			assertThat(next.end()).isEqualTo(Status.Code.OK);
		}
	}

	@Test
	void aCallIsRejectedIfOtherFilesHaveTheMemory() throws Exception {
		this.memory = new MemoryBudget(2 * VALUE_BYTES);
		try (LocalServer server = open()) {
			Call first = new Call(server);
			first.read(1);
			assertThat(first.next()).isNotNull();
			assertThat(this.memory.bytes()).isEqualTo(2 * VALUE_BYTES);
			Call second = new Call(server);
			second.read(1);
			assertThat(second.end()).isEqualTo(Status.Code.UNKNOWN);
			first.cancel();
			await("the memory of the file").until(() -> this.memory.bytes() == 0);
		}
	}

	@Test
	@Tag("integration")
	void callsOfClientsThatDoNotReadAreAborted() throws Exception {
		try (LocalServer server = open()) {
			Call[] calls = new Call[SnapshotStreams.MAX_CALLS];
			for (int i = 0; i < calls.length; i++) {
				calls[i] = new Call(server);
				calls[i].read(1);
				assertThat(calls[i].next()).isNotNull();
			}
			runChecks();
			assertThat(this.storage.pinned.get()).isEqualTo(SnapshotStreams.MAX_CALLS);
			// Data that is still on its way to the client counts as progress.
			while (this.storage.pinned.get() > 1) {
				readUntilTheServerSendsMore(calls[0]);
				runChecks();
			}
			assertThat(this.storage.pinned.get()).isOne();
			calls[0].read(Integer.MAX_VALUE);
			assertThat(calls[0].end()).isEqualTo(Status.Code.OK);
			calls[1].read(Integer.MAX_VALUE);
			assertThat(calls[1].end()).isEqualTo(Status.Code.ABORTED);
			runChecks();
			assertThat(this.checks).isEmpty();
		}
	}

	/** Reads until the server has read more for the first call. */
	private void readUntilTheServerSendsMore(Call call) throws InterruptedException {
		AtomicInteger values = this.storage.valuesOfPins.get(0);
		int before = values.get();
		while (values.get() == before) {
			call.read(1);
			assertThat(call.next()).isNotNull();
		}
	}

	/** Runs the delayed checks. */
	private void runChecks() throws Exception {
		awaitIdle();
		List<Runnable> due = new ArrayList<>();
		this.checks.drainTo(due);
		due.forEach(Runnable::run);
		awaitIdle();
	}

	private LocalServer open() throws IOException {
		try (WriteBatch batch = this.storage.newBatch()) {
			for (int i = 0; i < VALUES; i++) {
				batch.put(Bucket.KEY, "%09d".formatted(i).getBytes(StandardCharsets.US_ASCII), new byte[VALUE_BYTES]);
			}
			this.storage.write(batch);
		}
		SnapshotMember member = new SnapshotMember(1, "m", List.of(), List.of(), "3.7.0", Build.CURRENT);
		SnapshotStreams snapshots = new SnapshotStreams(this.storage, () -> member, this.executor, this.checks::add,
				this.memory, new StoreMetrics().maintenance());
		MaintenanceGrpc.MaintenanceImplBase service = new MaintenanceGrpc.MaintenanceImplBase() {

			@Override
			public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> observer) {
				snapshots.start((ServerCallStreamObserver<SnapshotResponse>) observer);
				SnapshotStreamTests.this.started.release();
			}

		};
		return new LocalServer(() -> ServerInterceptors.intercept(service, new CancelledCalls()));
	}

	/** Waits until the executor has run all its tasks. */
	private void awaitIdle() throws Exception {
		this.executor.submit(() -> {
		}).get(60, TimeUnit.SECONDS);
	}

	private void awaitUnpinned() throws Exception {
		awaitIdle();
		assertThat(this.storage.unpinned.tryAcquire(this.storage.pins.get(), 60, TimeUnit.SECONDS)).isTrue();
		assertThat(this.storage.pinned.get()).isZero();
		this.storage.unpinned.release(this.storage.pins.get());
	}

	/** A call that reads as many messages as requested. */
	private static final class Call extends TestCall<SnapshotRequest, SnapshotResponse> {

		Call(LocalServer server) {
			super(server.channel().newCall(MaintenanceGrpc.getSnapshotMethod(), CallOptions.DEFAULT));
			send(SnapshotRequest.getDefaultInstance());
			halfClose();
		}

		/** Skips the remaining responses. */
		Status.Code end() throws InterruptedException {
			Object next = take();
			while (!(next instanceof Status)) {
				next = take();
			}
			return ((Status) next).getCode();
		}

	}

	/** Counts the calls for which the server has been notified of the cancellation. */
	private final class CancelledCalls implements ServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

				@Override
				public void onCancel() {
					super.onCancel();
					SnapshotStreamTests.this.cancelled.release();
				}

			};
		}

	}

	/**
	 * Counts pins and the values that were read, and can block readers at the first
	 * value.
	 */
	private static final class CountingStorage implements Storage {

		private final MemoryStorage storage = new MemoryStorage();

		private final AtomicInteger pinned = new AtomicInteger();

		private final AtomicInteger pins = new AtomicInteger();

		private final Semaphore unpinned = new Semaphore(0);

		private final AtomicInteger values = new AtomicInteger();

		/** The number of values that were read from each pin. */
		private final List<AtomicInteger> valuesOfPins = new CopyOnWriteArrayList<>();

		private final Semaphore reached = new Semaphore(0);

		private volatile CountDownLatch resume = new CountDownLatch(0);

		@Override
		public byte @Nullable [] get(Bucket bucket, byte[] key) {
			return this.storage.get(bucket, key);
		}

		@Override
		public Scan scan(Bucket bucket, byte[] from, byte @Nullable [] end) {
			return this.storage.scan(bucket, from, end);
		}

		@Override
		public Pinned pin() {
			Pinned pin = this.storage.pin();
			this.pins.incrementAndGet();
			this.pinned.incrementAndGet();
			AtomicInteger valuesOfPin = new AtomicInteger();
			this.valuesOfPins.add(valuesOfPin);
			return new Pinned() {

				@Override
				public Scan scan(Bucket bucket) {
					Scan scan = pin.scan(bucket);
					return (bucket != Bucket.KEY) ? scan : counted(scan, valuesOfPin);
				}

				@Override
				public void close() {
					pin.close();
					CountingStorage.this.pinned.decrementAndGet();
					CountingStorage.this.unpinned.release();
				}

			};
		}

		private Scan counted(Scan scan, AtomicInteger valuesOfPin) {
			return new Scan() {

				@Override
				public boolean next() {
					return scan.next();
				}

				@Override
				public byte[] key() {
					return scan.key();
				}

				@Override
				public byte[] value() {
					CountingStorage.this.values.incrementAndGet();
					valuesOfPin.incrementAndGet();
					CountingStorage.this.reached.release();
					try {
						CountingStorage.this.resume.await();
					}
					catch (InterruptedException ex) {
						Thread.currentThread().interrupt();
					}
					return scan.value();
				}

				@Override
				public void close() {
					scan.close();
				}

			};
		}

		@Override
		public WriteBatch newBatch() {
			return this.storage.newBatch();
		}

		@Override
		public void write(WriteBatch batch) {
			this.storage.write(batch);
		}

		@Override
		public void flush() {
			this.storage.flush();
		}

		@Override
		public long sizeBytes() {
			return this.storage.sizeBytes();
		}

		@Override
		public void close() {
			this.storage.close();
		}

	}

}
