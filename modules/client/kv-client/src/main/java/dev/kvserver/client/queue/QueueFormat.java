package dev.kvserver.client.queue;

import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Marker;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.key.KeyFormats;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * The key by which a later layout of a queue stops this release. It is also the
 * {@link Marker} of the queue, which {@link MarkerCleanup} deletes after the last item.
 * Other clients only need a put to add an item, so the first addition or claim that finds
 * no such key writes it. The key is read by requests that are sent anyway. A stranger's
 * value in it is ignored.
 */
final class QueueFormat {

	/** The format level that introduced this layout. */
	private static final int LEVEL = 1;

	private static final String LABEL = "format-level=";

	private final ByteString queue;

	private final ByteString key;

	QueueFormat(ByteString prefix) {
		this.queue = prefix;
		this.key = Marker.QUEUE.key(this.queue.substring(0, this.queue.size() - 1));
	}

	ByteString key() {
		return this.key;
	}

	/** Returns the prefixes below which the queue has its items. */
	List<ByteString> itemPrefixes() {
		return Stream.of("queued/", "delayed/", "failed/").map(Keys::of).map(this.queue::concat).toList();
	}

	/** Fails for another layout. Returns the revision of the key, 0 if it is absent. */
	long check(RangeResponse read) {
		if (read.getKvsCount() == 0) {
			return 0;
		}
		if (Marker.QUEUE.matches(read.getKvs(0))) {
			String level = read.getKvs(0).getValue().toStringUtf8().substring(LABEL.length());
			KeyFormats.require(LEVEL, Integer.parseInt(level), "The queue", this.queue);
		}
		return read.getKvs(0).getModRevision();
	}

	/**
	 * Returns a transaction that succeeds and does nothing if the key has changed since a
	 * check, and otherwise runs the given one, and then the {@link #creation}.
	 */
	TxnRequest unlessChanged(long revision, TxnRequest request) {
		return TxnRequest.newBuilder()
			.addCompare(Requests.modifiedAt(this.key, revision).toBuilder().setResult(Compare.CompareResult.NOT_EQUAL))
			.addFailure(Requests.op(request))
			.addAllFailure(creation(revision))
			.build();
	}

	/**
	 * Returns the transaction that deletes the key if it has the level of this layout.
	 */
	TxnRequest deletion() {
		return Requests.txnIf(Requests.hasValue(this.key, Keys.of(LABEL + LEVEL)), Requests.deleteOp(this.key));
	}

	/** Returns the operations that create the key; none if a check has found it. */
	List<RequestOp> creation(long revision) {
		if (revision != 0) {
			return List.of();
		}
		RequestOp put = Requests.putOp(this.key, Keys.of(LABEL + LEVEL), 0);
		return List.of(Requests.op(Requests.txnIf(Requests.createdAt(this.key, 0), put)));
	}

}
