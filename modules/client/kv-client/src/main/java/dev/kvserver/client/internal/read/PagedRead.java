package dev.kvserver.client.internal.read;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Reads a range of any size as of one revision, in parts that consist of pages.
 * <p>
 * etcd's limit only counts keys, and each value can have megabytes. So the first page has
 * few keys, and each later page has as many keys as are expected to fill a megabyte. If
 * the values turn out to be much larger, the server or the transport rejects the
 * response, and the page is requested again with fewer keys. Not thread-safe: one part is
 * read at a time.
 */
public final class PagedRead {

	/** The number of keys that a stream reads before it returns the first one. */
	public static final int FIRST_PAGE = 500;

	private static final int PROBE_KEYS = 16;

	private static final int MAX_PAGE_KEYS = 10_000;

	private static final int PAGE_BYTES = 1 << 20;

	private static final int MAX_RESTARTS = 5;

	private final StoreReader reader;

	private final RangeRequest range;

	/** The first key of the next part. */
	private ByteString next;

	private long revision;

	private long count = -1;

	private boolean more = true;

	private int pageKeys = PROBE_KEYS;

	/**
	 * Decreases when a page is rejected, and increases slowly, since rejections are
	 * expensive.
	 */
	private int maxPageKeys = MAX_PAGE_KEYS;

	/** Prepares the read of a request without a limit or an order. */
	public PagedRead(StoreReader reader, RangeRequest range) {
		this.reader = reader;
		this.range = range;
		this.next = range.getKey();
		this.revision = range.getRevision();
	}

	/** Reads a whole range. Fails with {@link HeapLimit.Exceeded} if it is too large. */
	public static CompletableFuture<List<KvEntry>> all(StoreReader reader, RangeRequest range) {
		PagedRead read = new PagedRead(reader, range);
		return read.next(Long.MAX_VALUE, HeapLimit.BYTES).thenApply((entries) -> {
			if (read.hasMore()) {
				throw new HeapLimit.Exceeded("The keys from " + Text.quote(range.getKey()) + " on",
						"Read them in pages, as KvValues.list does");
			}
			return List.copyOf(entries);
		});
	}

	/** Whether a revision was compacted, or the server has lost its data. */
	public static boolean isRevisionLost(Throwable failure) {
		return Futures.failedWith(failure, EtcdError.COMPACTED) || Futures.failedWith(failure, EtcdError.FUTURE_REV);
	}

	/**
	 * Reads the next part. A failed part can be requested again. The first part starts
	 * again by itself if its revision is compacted.
	 * @param maxKeys the maximum number of keys, above 0
	 * @param enoughBytes the memory use after which no further page is read
	 * @return the entries in the order of their keys; none only at the end
	 */
	public CompletableFuture<List<KvEntry>> next(long maxKeys, long enoughBytes) {
		Part part = new Part(maxKeys, enoughBytes);
		part.continueReading();
		return part.result;
	}

	/** Whether {@link #next} may be called. */
	public boolean hasMore() {
		return this.more;
	}

	/** The revision of the last part. */
	long revision() {
		return this.revision;
	}

	/** The number of keys in the range when the first part was read, ignoring filters. */
	long count() {
		return this.count;
	}

	/**
	 * Unpins the revision. The remaining parts are read at the revision that is current
	 * when the next part is requested.
	 */
	void leaveRevision() {
		this.revision = 0;
	}

	/** Prepares another read of the same range, for the keys that have changed. */
	PagedRead changedAfter(long since) {
		PagedRead changes = new PagedRead(this.reader,
				this.range.toBuilder().clearRevision().setMinModRevision(since + 1).build());
		changes.pageKeys = this.pageKeys;
		return changes;
	}

	/** A part that is being read. The position only moves when it is complete. */
	private final class Part {

		private final CompletableFuture<List<KvEntry>> result = new CompletableFuture<>();

		private final List<KvEntry> entries = new ArrayList<>();

		private final RangeRequest.Builder request = PagedRead.this.range.toBuilder();

		private final long maxKeys;

		private final long enoughBytes;

		private long bytes;

		private int restarts;

		Part(long maxKeys, long enoughBytes) {
			this.maxKeys = maxKeys;
			this.enoughBytes = enoughBytes;
			begin();
		}

		private void begin() {
			this.entries.clear();
			this.bytes = 0;
			this.request.setKey(PagedRead.this.next).setRevision(PagedRead.this.revision);
		}

		void continueReading() {
			try {
				readPages();
			}
			catch (RuntimeException ex) {
				this.result.completeExceptionally(ex);
			}
		}

		/**
		 * Loops over responses that are already there, so that the stack does not grow
		 * with the number of pages.
		 */
		private void readPages() {
			while (!this.result.isDone()) {
				this.request.setLimit(Math.min(PagedRead.this.pageKeys, this.maxKeys - this.entries.size()));
				CompletableFuture<RangeResponse> page = PagedRead.this.reader.rangeAsync(this.request.build());
				if (!page.isDone()) {
					Futures.onDone(page, (response, failure) -> {
						take(response, failure);
						continueReading();
					});
					return;
				}
				Futures.onDone(page, this::take);
			}
		}

		private void take(@Nullable RangeResponse response, @Nullable Throwable failure) {
			if (response != null) {
				add(response);
				return;
			}
			RuntimeException cause = (failure != null) ? Futures.unwrap(failure)
					: new IllegalStateException("no response");
			if (CallFailures.isTooLarge(cause) && this.request.getLimit() > 1) {
				PagedRead.this.maxPageKeys = (int) Math.max(1, this.request.getLimit() / 8);
				PagedRead.this.pageKeys = PagedRead.this.maxPageKeys;
			}
			else if (isRevisionLost(cause) && PagedRead.this.revision == 0 && this.restarts++ < MAX_RESTARTS) {
				begin();
			}
			else {
				this.result.completeExceptionally(cause);
			}
		}

		private void add(RangeResponse response) {
			if (this.request.getRevision() == 0) {
				this.request.setRevision(response.getHeader().getRevision());
			}
			if (this.request.getKey().equals(PagedRead.this.range.getKey())) {
				PagedRead.this.count = response.getCount();
			}
			long pageBytes = 0;
			for (KeyValue pair : response.getKvsList()) {
				this.entries.add(KvEntry.of(pair));
				pageBytes += pair.getKey().size() + pair.getValue().size();
			}
			int keys = response.getKvsCount();
			this.bytes += pageBytes + (long) keys * HeapLimit.ENTRY_BYTES;
			if (keys > 0) {
				this.request.setKey(Keys.after(response.getKvs(keys - 1).getKey()));
				PagedRead.this.maxPageKeys = Math.min(MAX_PAGE_KEYS, 2 * PagedRead.this.maxPageKeys);
				PagedRead.this.pageKeys = (int) Math.max(1,
						Math.min(PagedRead.this.maxPageKeys, PAGE_BYTES * (long) keys / Math.max(1, pageBytes)));
			}
			boolean last = !response.getMore() || keys == 0;
			if (last || this.entries.size() >= this.maxKeys || this.bytes >= this.enoughBytes) {
				PagedRead.this.next = this.request.getKey();
				PagedRead.this.revision = this.request.getRevision();
				PagedRead.this.more = !last;
				this.result.complete(this.entries);
			}
		}

	}

}
