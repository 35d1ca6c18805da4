package dev.kvserver.client.queue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the markers of queues that have become empty. An application with a queue for
 * each job would otherwise fill its budget with them. Thread-safe, and does not block.
 * <p>
 * A queue is checked after an acknowledgement. Its last item can also be cancelled, or
 * its worker can stop first, so all queues are swept when their budget is half full.
 */
final class MarkerCleanup {

	/** All acknowledgements within this time share one check of their queue. */
	static final Duration DELAY = Duration.ofSeconds(10);

	private static final int PAGE_KEYS = 256;

	private static final Logger logger = LoggerFactory.getLogger(MarkerCleanup.class);

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	/** The keys of the markers whose check is due. */
	private final Set<ByteString> scheduled = ConcurrentHashMap.newKeySet();

	/** Set from the start of a sweep until the delay has passed after its end. */
	private final AtomicBoolean sweeping = new AtomicBoolean();

	private final ByteString prefix;

	MarkerCleanup(StoreReader reader, StoreWriter writer, ClientScheduler scheduler, String prefix) {
		this.prefix = Keys.of(prefix);
		this.reader = reader;
		this.writer = writer;
		this.scheduler = scheduler;
	}

	/** Deletes a marker after the delay, unless its queue has an item then. */
	void schedule(QueueFormat format) {
		if (this.scheduled.add(format.key())) {
			afterDelay(() -> {
				this.scheduled.remove(format.key());
				Futures.onDone(check(format), (response, failure) -> log(failure));
			});
		}
	}

	/** Begins to delete the markers of all empty queues, unless that was just done. */
	void sweep() {
		if (this.sweeping.compareAndSet(false, true)) {
			RangeRequest page = Requests.prefix(this.prefix).setKeysOnly(true).setLimit(PAGE_KEYS).build();
			Futures.onDone(Futures.detached(() -> sweepFrom(page)), (done, failure) -> {
				log(failure);
				afterDelay(() -> this.sweeping.set(false));
			});
		}
	}

	private CompletableFuture<Void> sweepFrom(RangeRequest request) {
		return this.reader.rangeAsync(request).thenCompose((page) -> {
			CompletableFuture<Void> checked = checkLoneMarkers(page);
			if (!page.getMore()) {
				return checked;
			}
			// The rest of the last queue is skipped, since it may be long.
			ByteString last = queueOf(page.getKvs(page.getKvsCount() - 1).getKey());
			RangeRequest next = request.toBuilder().setKey(keyAfter(last)).build();
			return checked.thenComposeAsync((done) -> sweepFrom(next), DaemonThreads.ASYNC);
		});
	}

	/** Checks the queues of which a page has only the marker. */
	private CompletableFuture<Void> checkLoneMarkers(RangeResponse page) {
		Map<ByteString, List<ByteString>> queues = page.getKvsList()
			.stream()
			.map(KeyValue::getKey)
			.collect(Collectors.groupingBy(this::queueOf));
		List<CompletableFuture<?>> checks = new ArrayList<>();
		queues.forEach((queue, keys) -> {
			QueueFormat format = new QueueFormat(queue);
			if (keys.equals(List.of(format.key()))) {
				checks.add(check(format));
			}
		});
		return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new));
	}

	/** Returns the prefix of the queue of a key, or the key itself if it is in none. */
	private ByteString queueOf(ByteString key) {
		int slash = key.toString(StandardCharsets.ISO_8859_1).indexOf('/', this.prefix.size());
		return (slash >= 0) ? key.substring(0, slash + 1) : key;
	}

	private static ByteString keyAfter(ByteString queue) {
		return queue.endsWith(Keys.of("/")) ? Requests.prefix(queue).getRangeEnd() : queue.concat(Keys.of("\0"));
	}

	/**
	 * The items are counted first, since etcd loads all their values for a comparison.
	 */
	private CompletableFuture<TxnResponse> check(QueueFormat format) {
		TxnRequest.Builder count = TxnRequest.newBuilder();
		for (ByteString items : format.itemPrefixes()) {
			count.addSuccess(Requests.op(Requests.prefix(items).setCountOnly(true).build()));
		}
		return this.reader.readAsync(count.build())
			.thenCompose(
					(counts) -> hasItems(counts) ? CompletableFuture.completedFuture(counts) : deleteIfEmpty(format));
	}

	private void afterDelay(Runnable action) {
		if (!this.scheduler.isClosed()) {
			this.scheduler.timer().schedule(() -> {
				if (!this.scheduler.isClosed()) {
					action.run();
				}
			}, DELAY);
		}
	}

	private static void log(@Nullable Throwable failure) {
		if (failure != null) {
			logger.debug("A marker may outlast its queue", failure);
		}
	}

	private static boolean hasItems(TxnResponse counts) {
		return counts.getResponsesList().stream().anyMatch((count) -> count.getResponseRange().getCount() > 0);
	}

	private CompletableFuture<TxnResponse> deleteIfEmpty(QueueFormat format) {
		TxnRequest.Builder deletion = format.deletion().toBuilder();
		format.itemPrefixes().forEach((items) -> deletion.addCompare(LockKeys.none(items)));
		return this.writer.submit(Write.of(deletion.build()).idempotent());
	}

}
