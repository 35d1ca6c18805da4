package dev.kvserver.client.queue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A queue has its marker for as long as it has items. */
class QueueMarkerTests {

	@AutoClose
	private final TwoInstances instances = new TwoInstances();

	private final VirtualTimer timer = new VirtualTimer();

	private final KvClient client = this.instances.client(this.instances.store,
			(builder) -> ClientInternals.withTimer(builder, this.timer).requestTimeout(Duration.ofDays(1)));

	private final KvQueues queues = new KvQueues(this.client, "", Duration.ofDays(1), "one");

	private final KvQueue<String> queue = this.queues.queue("a", KvCodec.text(), 1);

	@Test
	void onlyEmptyQueuesLoseTheirMarkers() throws Exception {
		List<String> parts = List.of("queued", "delayed", "failed");
		for (String part : parts) {
			KvQueue<String> other = this.queues.queue(part, KvCodec.text());
			other.add("x");
			other.take().acknowledge();
			this.client.put(part + "/" + part + "/1", "x");
		}
		this.queue.add("x");
		this.queue.take().acknowledge();
		assertThat(this.client.get("a/format")).isNotNull();
		this.timer.advance(MarkerCleanup.DELAY);
		await().until(() -> this.client.getAll("a/").isEmpty());
		assertThat(parts).allMatch((part) -> this.client.get(part + "/format") != null);
	}

	@Test
	void markersOfCancelledItemsDoNotFillTheBudget() {
		this.client.put("queues/long/format", "format-level=1");
		for (int i = 0; i < 600; i++) {
			this.client.put("queues/long/queued/" + i, "x");
			this.client.put("queues/job" + i + "/format", "format-level=1");
			this.client.put("queues/task" + i + "/format", "format-level=1");
		}
		this.client.put("queues/other/format", "of a stranger");
		KvClient limited = this.instances.client(this.instances.store, (builder) -> builder.queueBudgetBytes(1 << 20));
		KvQueue<String> mail = new KvQueues(limited).queue("mail", KvCodec.text());
		await().ignoreExceptionsInstanceOf(KvException.class).until(() -> {
			mail.queued().delete(mail.add("x"));
			return this.client.getAll("queues/task").isEmpty();
		});
		assertThat(this.client.getAll("queues/job")).isEmpty();
		assertThat(this.client.getAll("queues/long/")).hasSize(601);
		assertThat(this.client.get("queues/other/format")).isNotNull();
	}

	@Test
	void additionWritesAMarkerThatWasDeletedAfterItsRead() {
		this.queue.add("x");
		AtomicBoolean first = new AtomicBoolean(true);
		KvClient overtaken = this.instances.client(new ForwardingStore(this.instances.store) {
			@Override
			public CompletableFuture<TxnResponse> txn(TxnRequest request) {
				if (!Requests.isRead(request) && first.getAndSet(false)) {
					return QueueMarkerTests.this.client.deleteAsync("a/format")
						.thenCompose((deleted) -> super.txn(request));
				}
				return super.txn(request);
			}
		});
		new KvQueues(overtaken, "", Duration.ofDays(1)).queue("a", KvCodec.text()).add("y");
		assertThat(first).isFalse();
		assertThat(this.client.get("a/format")).isNotNull();
		assertThat(this.queue.size()).isEqualTo(2);
	}

}
