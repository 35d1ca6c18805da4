package dev.kvserver.server.internal.replication.log;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.internal.replication.log.ProposalQueue.Offer;
import dev.kvserver.server.internal.support.metrics.ProposalMetrics;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ProposalQueueTests {

	private static final int THREADS = 4;

	private static final int EACH = 10_000;

	private static final ProposalMetrics METRICS = new ProposalMetrics(RequestKind.names());

	@Test
	void takesAllOldestFirst() {
		ProposalQueue queue = new ProposalQueue(1 << 20);
		Proposal a = proposal(0, 0);
		Proposal b = proposal(0, 1);
		Proposal c = proposal(0, 2);
		queue.offer(a);
		queue.offer(b);
		queue.offer(c);
		assertThat(chain(queue.takeAll())).containsExactly(a, b, c);
		assertThat(queue.takeAll()).isNull();
		queue.offer(proposal(0, 3));
		assertThat(chain(queue.takeAll())).hasSize(1);
	}

	@Test
	void oneRequestIsAlwaysAcceptedByAnEmptyQueue() {
		ProposalQueue queue = new ProposalQueue(1);
		assertThat(queue.offer(proposal(0, 0))).isEqualTo(Offer.ACCEPTED);
		assertThat(queue.offer(proposal(0, 1))).isEqualTo(Offer.FULL);
	}

	@Test
	void closedQueueReturnsWaitingProposalsOnceAndRejectsOthers() {
		ProposalQueue queue = new ProposalQueue(1 << 20);
		queue.offer(proposal(0, 0));
		assertThat(chain(queue.close())).hasSize(1);
		assertThat(queue.offer(proposal(0, 1))).isEqualTo(Offer.CLOSED);
		assertThat(queue.takeAll()).isNull();
		assertThat(queue.close()).isNull();
	}

	@Test
	void concurrentOffersAreNeitherLostNorReordered() throws Exception {
		ProposalQueue queue = new ProposalQueue(500 * Proposal.OBJECT_BYTES);
		AtomicInteger accepted = new AtomicInteger();
		CountDownLatch half = new CountDownLatch(THREADS * EACH / 2);
		List<Thread> threads = new ArrayList<>();
		for (int thread = 0; thread < THREADS; thread++) {
			int number = thread;
			List<Proposal> proposals = IntStream.range(0, EACH).mapToObj((i) -> proposal(number, i)).toList();
			threads.add(new Thread(() -> offerAll(queue, proposals, accepted, half)));
		}
		threads.forEach(Thread::start);
		List<Proposal> taken = new ArrayList<>();
		while (half.getCount() > 0) {
			List<Proposal> next = chain(queue.takeAll());
			queue.release(next.stream().mapToLong(Proposal::memoryBytes).sum());
			taken.addAll(next);
			Thread.onSpinWait();
		}
		taken.addAll(chain(queue.close()));
		for (Thread thread : threads) {
			thread.join();
		}
		assertThat(taken).hasSize(accepted.get()).doesNotHaveDuplicates();
		int[] last = { -1, -1, -1, -1 };
		for (Proposal proposal : taken) {
			int thread = (int) proposal.request().getPut().getLease();
			int number = Integer.parseInt(proposal.request().getPut().getKey().toStringUtf8());
			assertThat(number).isGreaterThan(last[thread]);
			last[thread] = number;
		}
	}

	/** Retries while the queue is full, until it is closed. */
	private static void offerAll(ProposalQueue queue, List<Proposal> proposals, AtomicInteger accepted,
			CountDownLatch half) {
		for (Proposal proposal : proposals) {
			Offer offer = queue.offer(proposal);
			while (offer == Offer.FULL) {
				Thread.onSpinWait();
				offer = queue.offer(proposal);
			}
			if (offer == Offer.CLOSED) {
				return;
			}
			accepted.incrementAndGet();
			half.countDown();
		}
	}

	private static Proposal proposal(int thread, int number) {
		InternalRaftRequest request = InternalRaftRequest.newBuilder()
			.setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("" + number)).setLease(thread))
			.build();
		return new Proposal(request, new Completion() {

			@Override
			public void done(Message response) {
				throw new AssertionError();
			}

			@Override
			public void failed(Throwable failure) {
				throw new AssertionError();
			}

		}, METRICS);
	}

	private static List<Proposal> chain(@Nullable Proposal oldest) {
		List<Proposal> chain = new ArrayList<>();
		for (Proposal proposal = oldest; proposal != null; proposal = proposal.next) {
			chain.add(proposal);
		}
		return chain;
	}

}
