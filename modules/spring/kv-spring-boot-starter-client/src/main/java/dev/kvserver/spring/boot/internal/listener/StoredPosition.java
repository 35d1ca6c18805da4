package dev.kvserver.spring.boot.internal.listener;

import java.util.concurrent.CompletableFuture;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * The key with a listener's position, which is the next revision to handle. An empty
 * value stands for the revision after the key was written, since its writer cannot know
 * that revision in advance. Thread-safe; no method blocks.
 */
final class StoredPosition {

	/** The position of a listener that may have missed anything. */
	static final long UNKNOWN = 0;

	private static final Log logger = LogFactory.getLog(StoredPosition.class);

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ByteString key;

	/** The declared first revision, 0 if there is none. */
	private final long fromRevision;

	StoredPosition(StoreReader reader, StoreWriter writer, ByteString key, long fromRevision) {
		this.reader = reader;
		this.writer = writer;
		this.key = key;
		this.fromRevision = fromRevision;
	}

	/** The quoted key, for messages. */
	String name() {
		return Text.quote(this.key);
	}

	/** Reads the position. If there is none, the listener begins now. */
	CompletableFuture<Long> readOrBegin() {
		return readOrCreate(ByteString.EMPTY);
	}

	/**
	 * Reads the position. If somebody has deleted it, it is replaced with an earlier one,
	 * since beginning now would skip changes unnoticed.
	 */
	CompletableFuture<Long> readOrRestore(long lastKnown) {
		boolean notReached = this.fromRevision > 0 && (lastKnown == UNKNOWN || lastKnown == this.fromRevision);
		return readOrCreate(notReached ? ByteString.EMPTY : format(lastKnown));
	}

	private CompletableFuture<Long> readOrCreate(ByteString value) {
		TxnRequest request = TxnRequest.newBuilder()
			.addCompare(Requests.createdAt(this.key, 0))
			.addSuccess(Requests.putOp(this.key, value, 0))
			.addFailure(Requests.getOp(this.key))
			.build();
		return this.writer.submit(Write.of(request).idempotent().usingReserve()).thenApply((response) -> {
			if (response.getSucceeded()) {
				return parse(value, response.getHeader().getRevision());
			}
			KeyValue found = response.getResponses(0).getResponseRange().getKvs(0);
			return parse(found.getValue(), found.getModRevision());
		});
	}

	/**
	 * Writes the position, unless the leadership has ended.
	 * @return the position that a successor reads if the write has succeeded
	 */
	CompletableFuture<Long> write(long position, KvOwnership leadership) {
		TxnRequest request = Requests.txnIf(leadership.condition(), Requests.putOp(this.key, format(position), 0));
		// A listener may be what makes room in a full store.
		return this.writer.submit(Write.of(request).idempotent().usingReserve())
			.thenApply((response) -> response.getSucceeded()
					? skipOwnWrite(position, response.getHeader().getRevision()) : position);
	}

	/** Reads the store's current revision. */
	CompletableFuture<Long> readRevision() {
		return this.reader.rangeAsync(Requests.range(this.key))
			.thenApply((response) -> response.getHeader().getRevision());
	}

	private static ByteString format(long position) {
		return ByteString.copyFromUtf8(Long.toString(position));
	}

	private long parse(ByteString value, long writtenAt) {
		if (value.isEmpty()) {
			return (this.fromRevision > 0) ? this.fromRevision : writtenAt + 1;
		}
		Long position = Longs.tryParse(value.toStringUtf8());
		// A position that was copied from another store can be ahead of its own key.
		if (position == null || position < 0 || position > writtenAt + 1) {
			logger.warn("The key " + name() + " does not contain a revision of this store, so its listener "
					+ "continues as it would after a gap");
			return UNKNOWN;
		}
		return skipOwnWrite(position, writtenAt);
	}

	/** Without this step, each write in an idle store would leave its position behind. */
	private static long skipOwnWrite(long position, long writtenAt) {
		return (position == writtenAt) ? position + 1 : position;
	}

}
