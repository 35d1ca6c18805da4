package dev.kvserver.client.queue;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.key.KeyFormats;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * The key by which a later layout of a queue stops this release. The first layout has no
 * such key, so an empty queue leaves nothing behind, and other clients only need a put to
 * add an item. The key is read by requests that are sent anyway.
 */
final class QueueFormat {

	/** The format level that introduced this layout. */
	private static final int LEVEL = 1;

	/** Any other value is that of a stranger, and is ignored. */
	private static final Pattern MARK = Pattern.compile("format-level=([1-9]\\d{0,8})");

	private final ByteString queue;

	private final ByteString key;

	QueueFormat(String prefix) {
		this.queue = Keys.of(prefix);
		this.key = Keys.of(prefix + "format");
	}

	ByteString key() {
		return this.key;
	}

	/** Fails for another layout. Returns the revision of the key, 0 if it is absent. */
	long check(RangeResponse read) {
		if (read.getKvsCount() == 0) {
			return 0;
		}
		Matcher mark = MARK.matcher(read.getKvs(0).getValue().toStringUtf8());
		if (mark.matches()) {
			KeyFormats.require(LEVEL, Integer.parseInt(mark.group(1)), "The queue", this.queue);
		}
		return read.getKvs(0).getModRevision();
	}

	/**
	 * Returns a transaction that succeeds and does nothing if the key has changed since a
	 * check, and otherwise runs the given one.
	 */
	TxnRequest unlessChanged(long revision, TxnRequest request) {
		return TxnRequest.newBuilder()
			.addCompare(Requests.modifiedAt(this.key, revision).toBuilder().setResult(Compare.CompareResult.NOT_EQUAL))
			.addFailure(Requests.op(request))
			.build();
	}

}
