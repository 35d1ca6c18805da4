package dev.kvserver.client.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static dev.kvserver.client.TwoInstances.LONG;
import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/** Which attempts count, and what is kept about an item that was given up. */
class QueueFailureTests {

	@AutoClose
	private final TwoInstances instances = new TwoInstances();

	private final VirtualTimer timer = new VirtualTimer();

	private final KvClient client = this.instances.client(this.instances.store,
			(builder) -> ClientInternals.withTimer(builder, this.timer).requestTimeout(Duration.ofDays(1)));

	private final KvQueues queues = new KvQueues(this.client, "", Duration.ofDays(1), "one");

	private final KvQueue<String> queue = this.queues.queue("a", KvCodec.text(), 1);

	private String reason(String id) {
		return requireNonNull(this.queue.failure(id)).reason();
	}

	private static <T> KvClaim<T> next(KvQueue<T> queue) throws InterruptedException {
		return requireNonNull(queue.poll(Duration.ZERO));
	}

	@Test
	void lastAttemptKeepsItsExceptionUntilTheItemIsRetriedOrDeleted() throws Exception {
		KvQueue<String> twice = this.queues.queue("a", KvCodec.text(), 2);
		String id = twice.add("x");
		next(twice).fail(new IOException("first"));
		assertThat(twice.poll(Duration.ZERO)).isNull();
		assertThat(twice.failure(id)).isNull();
		this.timer.advance(Duration.ofSeconds(1));
		next(twice).fail(new IllegalStateException("second", new IOException("cause")));
		KvQueue.Failure failure = requireNonNull(twice.failure(id));
		assertThat(failure.instance()).isEqualTo("one");
		assertThat(failure.time()).isEqualTo(this.timer.now());
		assertThat(failure.reason())
			.startsWith("java.lang.IllegalStateException: second\nCaused by: java.io.IOException: cause\n\tat ");
		assertThat(twice.retryFailed()).isOne();
		assertThat(this.client.getAll("")).map(KvEntry::keyText).containsExactly("a/format", "a/queued/" + id);
		next(this.queue).close();
		assertThat(this.queue.poll(Duration.ZERO)).isNull();
		assertThat(reason(id)).contains("without an acknowledgement");
		assertThat(this.queue.failed().delete(id)).isTrue();
		assertThat(this.client.getAll("")).map(KvEntry::keyText).containsExactly("a/format");
	}

	@Test
	void largestItemFailsWithABoundedReasonThatHasTheRootCause() throws Exception {
		// The first item shares its request with the marker.
		this.queue.add("first");
		next(this.queue).acknowledge();
		String id = this.queue.add("x".repeat(1536 * 1024 - 300));
		Throwable failure = new IOException("root");
		for (int i = 0; i < 20; i++) {
			failure = new IllegalStateException("long \u20ac\n".repeat(1_000), failure);
		}
		next(this.queue).fail(failure);
		assertThat(reason(id)).contains("Caused by: java.io.IOException: root\n");
		assertThat(requireNonNull(this.client.get("a/reasons/" + id)).value().size()).isLessThanOrEqualTo(512);
	}

	@Test
	void largestItemOfAnotherClientCanFail() throws Exception {
		int size = 1536 * 1024;
		while (this.client.putAsync("a/queued/0", ByteString.copyFromUtf8("x".repeat(size)))
			.exceptionally((tooLarge) -> 0L)
			.get() == 0) {
			size -= 4;
		}
		next(this.queue).fail(new IOException("failed"));
		assertThat(this.client.get("a/failed/0")).isNotNull();
	}

	@Test
	void confidentialItemIsNotQuoted() throws Exception {
		KvQueue<Integer> numbers = this.queues.queue("a",
				KvCodec.of((number) -> ByteString.copyFromUtf8(number.toString()),
						(bytes) -> Integer.valueOf(bytes.toStringUtf8())),
				KvRetryPolicy.builder().maxAttempts(1).unreadableTimeout(Duration.ZERO).keepMessages(false).build());
		String unreadable = this.queue.add("secret");
		String failing = numbers.add(1);
		next(numbers).fail(new IOException("secret"));
		assertThat(reason(unreadable)).contains("NumberFormatException").doesNotContain("secret");
		assertThat(reason(failing)).contains("IOException").doesNotContain("secret");
	}

	@Test
	void nextWorkerKeepsTheExceptionIfTheMoveHasFailed() throws Exception {
		String id = this.queue.add("x");
		KvClient failing = this.instances.client(new ForwardingStore(this.instances.store) {
			@Override
			public CompletableFuture<PutResponse> put(PutRequest request) {
				return CompletableFuture.failedFuture(new IllegalStateException("refused"));
			}
		});
		KvClaim<String> claim = next(new KvQueues(failing, "", LONG).queue("a", KvCodec.text(), 1));
		assertThatRuntimeException().isThrownBy(() -> claim.fail(new IOException("real")));
		assertThat(this.queue.failure(id)).isNull();
		await().until(() -> this.queue.poll(Duration.ZERO) == null && this.queue.size() == 0);
		assertThat(reason(id)).startsWith("java.io.IOException: real");
	}

	@Test
	void itemThatWasDeletedOrAcknowledgedDoesNotFail() throws Exception {
		this.queue.add("x");
		this.queue.add("y");
		KvClaim<String> deleted = next(this.queue);
		this.queue.queued().delete(deleted.id());
		deleted.fail(new IOException());
		KvClaim<String> done = next(this.queue);
		done.acknowledge();
		done.fail(new IOException());
		assertThat(this.client.getAll("")).map(KvEntry::keyText).containsExactly("a/format");
	}

	@Test
	void stopsCostNoAttemptAndKeepTheAge() throws Exception {
		this.queue.add("x");
		this.timer.advance(Duration.ofMinutes(1));
		next(this.queue).putBack();
		next(this.queue).putBack();
		KvClaim<String> revoked = next(this.queue);
		this.queues.releaseAll();
		assertThat(revoked.isHeld()).isFalse();
		assertThat(next(this.queue).attempt()).isOne();
		assertThat(this.queue.statistics().age()).isGreaterThanOrEqualTo(Duration.ofMinutes(1));
		this.client.close();
		KvClient later = this.instances.client(this.instances.store,
				(builder) -> ClientInternals.withTimer(builder, this.timer));
		assertThat(next(new KvQueues(later, "", LONG).queue("a", KvCodec.text(), 1)).attempt()).isOne();
	}

}
