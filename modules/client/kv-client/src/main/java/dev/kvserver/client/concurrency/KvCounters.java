package dev.kvserver.client.concurrency;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.context.ClientContext;
import dev.kvserver.client.internal.key.KeyNames;

/** The counters below a prefix. Thread-safe, and cheap to create. */
public final class KvCounters {

	private final ClientContext client;

	private final String prefix;

	/**
	 * Creates counters with the prefix {@code counters/}.
	 * @param client the client
	 */
	public KvCounters(KvClient client) {
		this(client, "counters/");
	}

	/**
	 * Creates counters without sending a request.
	 * @param client the client
	 * @param prefix the prefix of the keys of all counters, such as {@code counters/};
	 * may be empty
	 */
	public KvCounters(KvClient client, String prefix) {
		this.client = KvClient.contextOf(client);
		this.prefix = prefix;
	}

	/**
	 * Returns a counter without sending a request.
	 * @param name the key after the prefix, not empty
	 * @return the counter
	 * @throws IllegalArgumentException if the name contains {@code /cell-} followed by a
	 * digit, like the cells of another counter
	 */
	public KvCounter counter(String name) {
		if (Cells.isAmongCells(name)) {
			throw new IllegalArgumentException("name: '" + name
					+ "' (expected: no /cell- followed by a digit, which the cells of a counter have)");
		}
		this.client.features().use("counters");
		return new KvCounter(this.client, this.prefix + KeyNames.checkName(name));
	}

}
