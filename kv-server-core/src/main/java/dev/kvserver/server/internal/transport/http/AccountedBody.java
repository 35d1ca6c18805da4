package dev.kvserver.server.internal.transport.http;

import dev.kvserver.server.extension.HttpBody;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.support.memory.MemoryAccount;

/**
 * The body of a request of a client, with what is kept for that request.
 *
 * @param body the body
 * @param account counts memory until the stream or the connection ends; handlers release
 * what they add
 */
public record AccountedBody(HttpBody body, MemoryAccount account) implements HttpBody {

	@Override
	public void read(Reader reader) {
		this.body.read(reader);
	}

}
