package dev.kvserver.client.queue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the markers of queues that have become empty. An application with a queue for
 * each job would otherwise fill its budget with them. Thread-safe, and does not block.
 */
final class MarkerCleanup {

	/** All acknowledgements within this time share one check of their queue. */
	static final Duration DELAY = Duration.ofSeconds(10);

	private static final Logger logger = LoggerFactory.getLogger(MarkerCleanup.class);

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	/** The keys of the markers whose check is due. */
	private final Set<ByteString> scheduled = ConcurrentHashMap.newKeySet();

	MarkerCleanup(StoreReader reader, StoreWriter writer, ClientScheduler scheduler) {
		this.reader = reader;
		this.writer = writer;
		this.scheduler = scheduler;
	}

	/** Deletes a marker after the delay, unless one of the prefixes has an item then. */
	void schedule(QueueFormat format, List<ByteString> prefixes) {
		if (!this.scheduler.isClosed() && this.scheduled.add(format.key())) {
			this.scheduler.timer().schedule(() -> check(format, prefixes), DELAY);
		}
	}

	/**
	 * The items are counted first, since etcd loads all their values for a comparison.
	 */
	private void check(QueueFormat format, List<ByteString> prefixes) {
		this.scheduled.remove(format.key());
		if (this.scheduler.isClosed()) {
			return;
		}
		TxnRequest.Builder count = TxnRequest.newBuilder();
		prefixes.forEach((prefix) -> count.addSuccess(Requests.op(Requests.prefix(prefix).setCountOnly(true).build())));
		CompletableFuture<TxnResponse> done = this.reader.readAsync(count.build())
			.thenCompose((counts) -> hasItems(counts) ? CompletableFuture.completedFuture(counts)
					: deleteIfEmpty(format, prefixes));
		Futures.onDone(done, (response, failure) -> {
			if (failure != null) {
				logger.debug("The marker {} may outlast its queue", format.key().toStringUtf8(), failure);
			}
		});
	}

	private static boolean hasItems(TxnResponse counts) {
		return counts.getResponsesList().stream().anyMatch((count) -> count.getResponseRange().getCount() > 0);
	}

	private CompletableFuture<TxnResponse> deleteIfEmpty(QueueFormat format, List<ByteString> prefixes) {
		TxnRequest.Builder deletion = format.deletion().toBuilder();
		prefixes.forEach((prefix) -> deletion.addCompare(LockKeys.none(prefix)));
		return this.writer.submit(Write.of(deletion.build()).idempotent());
	}

}
