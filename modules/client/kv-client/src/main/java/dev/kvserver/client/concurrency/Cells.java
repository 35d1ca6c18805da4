package dev.kvserver.client.concurrency;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Marker;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.write.Expiry;
import dev.kvserver.client.value.KvDecodeException;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.jspecify.annotations.Nullable;

/**
 * The keys that make up a counter, as of one revision. Each key is called a cell, and the
 * counter's value is the sum of its cells. The first cell is the key of the counter
 * itself. The others, {@code <key>/cell-00} to {@code <key>/cell-63}, only exist if
 * instances have contended for the counter. They are ignored unless the first cell
 * exists. The {@link Marker} key is treated like a cell: it is read with the cells and
 * gets the same expiry. However, nothing is ever added to it.
 *
 * @param key the key of the counter
 * @param entries the cells that exist
 * @param revision the revision of the store
 */
record Cells(ByteString key, List<KvEntry> entries, long revision) {

	private static final int COUNT = 64;

	private static final String INFIX = "/cell-";

	private static final int SUFFIX_BYTES = INFIX.length() + 2;

	private static final Pattern AMONG_CELLS = Pattern.compile(INFIX + "\\d");

	/**
	 * Whether a counter with this name could have its key in the range that holds another
	 * counter's cells.
	 */
	static boolean collidesWithCells(String name) {
		return AMONG_CELLS.matcher(name).find();
	}

	/**
	 * Reads all cells in one request.
	 * @param revision the revision at which to read; 0 for the current one
	 */
	static CompletableFuture<Cells> read(StoreReader reader, ByteString key, long revision) {
		return reader.readAsync(TxnRequest.newBuilder().addAllSuccess(reads(key, revision)).build())
			.thenApply((response) -> of(key, response));
	}

	/** The operations that read all cells. */
	static List<RequestOp> reads(ByteString key, long revision) {
		RangeRequest.Builder read = RangeRequest.newBuilder().setRevision(revision);
		return List.of(Requests.op(read.setKey(key).build()),
				Requests.op(read.setKey(cell(key, 0)).setRangeEnd(cell(key, COUNT)).build()));
	}

	/**
	 * Extracts the cells from the response to a transaction that ran the {@link #reads}
	 * operations.
	 */
	static Cells of(ByteString key, TxnResponse response) {
		ByteString marker = Marker.key(key);
		List<KvEntry> entries = response.getResponsesList()
			.stream()
			.flatMap((result) -> result.getResponseRange().getKvsList().stream())
			// Skip unrelated keys that other clients may have written in the range.
			.filter((pair) -> pair.getKey().size() == key.size() || pair.getKey().equals(marker)
					|| (pair.getKey().size() == key.size() + SUFFIX_BYTES
							&& Character.isDigit(pair.getKey().byteAt(key.size() + SUFFIX_BYTES - 1))))
			.map(KvEntry::of)
			.toList();
		return new Cells(key, entries, response.getHeader().getRevision());
	}

	private static ByteString cell(ByteString key, int index) {
		return key.concat(Keys.of(INFIX + ((index < 10) ? "0" : "") + index));
	}

	/** The operation that writes the marker. */
	static RequestOp mark(ByteString key, long lease) {
		return Requests.putOp(Marker.key(key), format(0), lease);
	}

	/** Whether the counter has a marker with the same lease as its first key. */
	boolean isMarked() {
		KvEntry first = find(this.key);
		KvEntry marker = find(Marker.key(this.key));
		return first != null && marker != null && marker.lease() == first.lease();
	}

	/**
	 * The operation that deletes the additional cells. It keeps the first cell and the
	 * marker.
	 */
	static RequestOp deleteFurther(ByteString key) {
		return Requests.op(DeleteRangeRequest.newBuilder().setKey(cell(key, 0)).setRangeEnd(Marker.key(key)).build());
	}

	/** The condition that no cell has been created since these cells were read. */
	Compare noneCreated() {
		return Requests.createdAt(cell(this.key, 0), this.revision + 1)
			.toBuilder()
			.setRangeEnd(cell(this.key, COUNT))
			.setResult(Compare.CompareResult.LESS)
			.build();
	}

	/**
	 * The condition that a live counter is still live, or that an expired counter is
	 * still expired. The counter's first cell, {@code first}, determines which case
	 * applies. Moving a live counter's deadline does not break the condition.
	 */
	static Compare sameLifetime(Clock clock, KvEntry first) {
		if (!hasDeadline(first) || Expiry.isExpired(clock, first)) {
			return Requests.hasLease(first.key(), first.lease());
		}
		return Expiry.notExpired(clock, first.key());
	}

	static boolean hasDeadline(KvEntry cell) {
		return DeadlineLeases.deadline(cell.lease()) != null;
	}

	/** Encodes a number as a cell value. */
	static ByteString format(long number) {
		return Keys.of(Long.toString(number));
	}

	/**
	 * Returns the cells that make up the counter's current value. The result is empty if
	 * the counter was deleted or has expired.
	 */
	Cells live(Clock clock) {
		KvEntry first = find(this.key);
		return (first != null && Expiry.isExpired(clock, first)) ? new Cells(this.key, List.of(), this.revision)
				: beforeExpiry(clock);
	}

	/**
	 * Returns the cells that make up the counter's value, ignoring whether the counter
	 * itself has expired.
	 */
	Cells beforeExpiry(Clock clock) {
		KvEntry first = find(this.key);
		List<KvEntry> counted = this.entries.stream()
			.filter((cell) -> first != null && (cell.lease() == first.lease() || !Expiry.isExpired(clock, cell)))
			.toList();
		return new Cells(this.key, counted, this.revision);
	}

	/**
	 * Returns the sum of these cells.
	 * @throws KvDecodeException if a cell contains something other than a {@code long}
	 */
	long sum() {
		return this.entries.stream().mapToLong(Cells::parse).sum();
	}

	/** Returns the number in a cell. */
	static long parse(KvEntry cell) {
		try {
			return Long.parseLong(cell.text());
		}
		catch (NumberFormatException ex) {
			throw new KvDecodeException(cell,
					new IllegalArgumentException("A counter must be a decimal number of 64 bits"));
		}
	}

	/** Returns a cell, or {@code null} if it does not exist. */
	@Nullable KvEntry find(ByteString cell) {
		return this.entries.stream().filter((entry) -> entry.key().equals(cell)).findAny().orElse(null);
	}

	/**
	 * Chooses a cell that nobody else seems to use. Existing cells are preferred, so a
	 * counter has about as many cells as its peak number of contending instances. To keep
	 * many instances from all choosing the same cell, each further conflict doubles the
	 * number of new cells to choose from.
	 * @param since a cell counts as used if it was changed after this revision
	 * @param conflicts how many conflicts the write has had
	 */
	ByteString unusedSince(long since, int conflicts) {
		List<ByteString> unused = this.entries.stream()
			.filter((entry) -> entry.modRevision() <= since && !entry.key().equals(Marker.key(this.key)))
			.map(KvEntry::key)
			.toList();
		long further = (conflicts > 2) ? (long) Math.pow(2, conflicts - 2) : (unused.isEmpty() ? 1 : 0);
		Stream<ByteString> missing = IntStream.range(0, COUNT)
			.mapToObj((index) -> cell(this.key, index))
			.filter((cell) -> find(cell) == null);
		List<ByteString> choice = Stream.concat(unused.stream(), missing.limit(further)).toList();
		ThreadLocalRandom random = ThreadLocalRandom.current();
		return choice.isEmpty() ? cell(this.key, random.nextInt(COUNT)) : choice.get(random.nextInt(choice.size()));
	}

}
