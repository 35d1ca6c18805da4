package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import org.jspecify.annotations.Nullable;

/** The key that has the record of a job. Thread-safe. */
final class JobKey implements KvWatchListener {

	/** No election has this name, since the percent sign of a role is escaped. */
	private static final String FOLDER = "%jobs/";

	/** Keeps the time to live within the range of a lease. */
	private static final long MAX_DAYS = 3650;

	private final String name;

	private final ByteString key;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final StoreWatcher watcher;

	private final ClientScheduler scheduler;

	private final Consumer<String> listener;

	/** Guarded by this. */
	private @Nullable KvWatch watch;

	/** Guarded by this. */
	private boolean closed;

	/**
	 * Creates the key.
	 * @param listener receives the values after {@link #watch}, and may block; a deletion
	 * is an empty value
	 */
	JobKey(KvClient client, String prefix, String role, String job, Consumer<String> listener) {
		ClientParts parts = ClientInternals.of(client);
		parts.features().add(FeatureRegistry.Kind.JOBS, prefix + FOLDER);
		this.name = prefix + FOLDER + KeyNames.escape(role) + "/" + KeyNames.escape(job);
		this.key = ByteString.copyFromUtf8(this.name);
		this.reader = parts.reader().background();
		this.writer = parts.writer().background();
		this.watcher = parts.watcher().background();
		this.scheduler = parts.scheduler();
		this.listener = listener;
	}

	@Nullable KvEntry read() {
		RangeResponse found = this.reader.range(Requests.range(this.key));
		return (found.getKvsCount() > 0) ? KvEntry.of(found.getKvs(0)) : null;
	}

	/** See {@link Job.Host#write}. The writes of a day share a lease. */
	CompletableFuture<Long> write(KvOwnership leadership, long revision, String value, Duration timeToLive) {
		Instant today = this.scheduler.timer().now().truncatedTo(ChronoUnit.DAYS);
		Instant deadline = today.plus(Duration.ofDays(Math.min(timeToLive.toDays(), MAX_DAYS) + 2));
		Write write = Write
			.expiring(deadline,
					(lease) -> TxnRequest.newBuilder()
						.addCompare(leadership.condition())
						.addCompare(Requests.modifiedAt(this.key, revision))
						.addSuccess(Requests.putOp(this.key, ByteString.copyFromUtf8(value), lease))
						.build())
			.idempotent();
		// A job may be what makes room in a full store.
		return this.writer.submit(write.usingReserve()).thenApply((response) -> {
			if (!response.getSucceeded()) {
				throw new IllegalStateException(Text.quote(this.name) + " has changed, or the leadership has ended");
			}
			return response.getHeader().getRevision();
		});
	}

	synchronized void watch() {
		if (!this.closed && !this.scheduler.isClosed()) {
			this.watch = this.watcher.watch(KvWatchRequest.key(this.name).initialValues(), this);
		}
	}

	@Override
	public void onEvents(List<KvEvent> events) {
		events.forEach((event) -> this.listener.accept(event.isDelete() ? "" : event.entry().text()));
	}

	/** Watches again, since an administrator may grant a missing permission. */
	@Override
	public void onFailed(RuntimeException cause) {
		this.scheduler.timer().schedule(this::watch, this.scheduler.maxBackoff());
	}

	synchronized void close() {
		this.closed = true;
		if (this.watch != null) {
			this.watch.close();
		}
	}

}
