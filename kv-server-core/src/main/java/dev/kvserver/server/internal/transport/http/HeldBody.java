package dev.kvserver.server.internal.transport.http;

import dev.kvserver.server.extension.HttpBody;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.support.memory.Holding;

/**
 * The body of a request of a client, with what is kept for that request.
 *
 * @param body the body
 * @param holding counts memory until the stream or the connection ends; handlers release
 * what they add
 */
public record HeldBody(HttpBody body, Holding holding) implements HttpBody {

	@Override
	public void read(Reader reader) {
		this.body.read(reader);
	}

}
