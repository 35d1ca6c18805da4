package dev.kvserver.server.internal.transport.http;

import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.shared.extension.HttpBody;
import dev.kvserver.server.internal.support.memory.MemoryAccount;

/**
 * The body of a client's request, with the account that counts the request's memory.
 */
public final class AccountedBody implements HttpBody {

	private final HttpBody body;

	/** Closed when the response has been written or dropped. */
	private final MemoryAccount account;

	public AccountedBody(HttpBody body, MemoryAccount account) {
		this.body = body;
		this.account = account;
	}

	public MemoryAccount account() {
		return this.account;
	}

	@Override
	public void read(Reader reader) {
		this.body.read(reader);
	}

	@Override
	public void ignoreRest() {
		this.body.ignoreRest();
	}

}
