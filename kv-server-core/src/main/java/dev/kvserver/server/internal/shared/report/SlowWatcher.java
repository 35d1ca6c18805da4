package dev.kvserver.server.internal.shared.report;

import com.google.protobuf.ByteString;

/**
 * A watcher that has not received all events yet.
 *
 * @param stream the number of its stream, unique in the server
 * @param id the id of the watcher, unique in its stream
 * @param key the first key that it watches
 * @param rangeEnd the exclusive end of the range; empty for a single key, one zero byte
 * for no end
 * @param nextRevision the next revision to send
 * @param revisionsBehind the number of revisions to send, at least 1
 */
public record SlowWatcher(long stream, long id, ByteString key, ByteString rangeEnd, long nextRevision,
		long revisionsBehind) {

}
