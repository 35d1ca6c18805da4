package dev.kvserver.server.internal.replication.log;

import java.util.List;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import org.jspecify.annotations.Nullable;

/**
 * A committed entry: durable, and at its final position.
 *
 * @param index position in the log, from 1, without gaps
 * @param term the term it was proposed in
 * @param request the request
 * @param completion receives the outcome; {@code null} if no caller waits on this member,
 * for example during a replay
 */
public record LogEntry(long index, long term, InternalRaftRequest request,
		@Nullable Completion completion) implements LogRecord {

	@Override
	public InternalRaftRequest content() {
		return this.request;
	}

	/**
	 * Fails the entries' completions, so that waiting callers learn that the server has
	 * stopped.
	 */
	public static void rejectAll(List<LogEntry> batch) {
		for (int i = 0; i < batch.size(); i++) {
			Completion waiting = batch.get(i).completion();
			if (waiting != null) {
				waiting.failed(EtcdError.STOPPED.exception());
			}
		}
	}

}
