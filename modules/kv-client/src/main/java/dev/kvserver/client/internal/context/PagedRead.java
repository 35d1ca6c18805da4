package dev.kvserver.client.internal.context;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvEntry;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of any size as of one revision, in pages of limited size. If the revision
 * is compacted meanwhile, the read starts again.
 */
public final class PagedRead {

	public static final int FIRST_PAGE = 500;

	private static final int PAGE_MAX = 10_000;

	private static final int PAGE_BYTES = 1 << 20;

	private static final int RESTARTS_MAX = 5;

	private final KvStore store;

	private final RequestTimeout timeouts;

	private final ByteString start;

	private final ByteString end;

	private final CompletableFuture<Result> result = new CompletableFuture<>();

	private final List<KvEntry> entries = new ArrayList<>();

	private ByteString next;

	private long revision;

	private int pageSize = FIRST_PAGE;

	private int restarts;

	private PagedRead(KvStore store, RequestTimeout timeouts, ByteString start, ByteString end) {
		this.store = store;
		this.timeouts = timeouts;
		this.start = start;
		this.next = start;
		this.end = end;
	}

	/**
	 * Returns all keys of a range in their order, and the revision as of which they were
	 * read.
	 */
	static CompletableFuture<Result> of(KvStore store, RequestTimeout timeouts, ByteString start, ByteString end) {
		PagedRead read = new PagedRead(store, timeouts, start, end);
		read.continueReading();
		return read.result;
	}

	/**
	 * Loops over responses that are already there, so that the stack does not grow with
	 * the number of pages.
	 */
	private void continueReading() {
		try {
			readPages();
		}
		catch (RuntimeException ex) {
			this.result.completeExceptionally(ex);
		}
	}

	@SuppressWarnings("FutureReturnValueIgnored") // the result has the outcome
	private void readPages() {
		while (!this.result.isDone()) {
			CompletableFuture<RangeResponse> page = this.timeouts.withTimeout(this.store.range(request()));
			if (!page.isDone()) {
				page.whenComplete((response, failure) -> {
					take(response, failure);
					continueReading();
				});
				return;
			}
			if (page.isCompletedExceptionally()) {
				page.whenComplete(this::take);
			}
			else {
				take(page.join(), null);
			}
		}
	}

	private RangeRequest request() {
		return RangeRequest.newBuilder()
			.setKey(this.next)
			.setRangeEnd(this.end)
			.setRevision(this.revision)
			.setLimit(this.pageSize)
			.build();
	}

	private void take(@Nullable RangeResponse response, @Nullable Throwable failure) {
		if (response != null) {
			add(response);
		}
		else if (failure != null && isRevisionLost(failure) && this.restarts++ < RESTARTS_MAX) {
			this.entries.clear();
			this.next = this.start;
			this.revision = 0;
		}
		else {
			this.result.completeExceptionally(
					(failure != null) ? Futures.unwrap(failure) : new IllegalStateException("no response"));
		}
	}

	/** Whether a revision was compacted, or the server has lost its data. */
	public static boolean isRevisionLost(Throwable failure) {
		return Futures.failedWith(failure, EtcdError.COMPACTED) || Futures.failedWith(failure, EtcdError.FUTURE_REV);
	}

	private void add(RangeResponse response) {
		if (this.revision == 0) {
			this.revision = response.getHeader().getRevision();
		}
		long bytes = 0;
		for (KeyValue pair : response.getKvsList()) {
			this.entries.add(KvEntry.of(pair));
			bytes += pair.getKey().size() + pair.getValue().size();
		}
		int count = response.getKvsCount();
		if (!response.getMore() || count == 0) {
			this.result.complete(new Result(List.copyOf(this.entries), this.revision));
			return;
		}
		this.next = Keys.after(response.getKvs(count - 1).getKey());
		this.pageSize = (int) Math.max(1, Math.min(PAGE_MAX, PAGE_BYTES * (long) count / Math.max(1, bytes)));
	}

	/**
	 * The result of a read.
	 *
	 * @param entries in the order of the keys
	 * @param revision as of which
	 */
	record Result(List<KvEntry> entries, long revision) {

	}

}
