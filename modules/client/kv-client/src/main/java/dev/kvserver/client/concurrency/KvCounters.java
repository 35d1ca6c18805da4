package dev.kvserver.client.concurrency;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.update.KeyQueues;
import dev.kvserver.client.internal.write.StoreWriter;

/** The counters below a prefix. Thread-safe, and cheap to create. */
public final class KvCounters {

	private final StoreReader reader;

	private final StoreWriter writer;

	private final KeyQueues keyQueues;

	private final ClientScheduler scheduler;

	private final FeatureRegistry features;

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
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader();
		this.writer = parts.writer();
		this.keyQueues = parts.keyQueues();
		this.scheduler = parts.scheduler();
		this.features = parts.features();
		this.prefix = prefix;
	}

	/**
	 * Returns a counter without sending a request.
	 * @param name the key after the prefix, not empty
	 * @return the counter
	 * @throws IllegalArgumentException if the name contains {@code /cell-} followed by a
	 * digit, which could collide with the cells of another counter
	 */
	public KvCounter counter(String name) {
		if (Cells.collidesWithCells(name)) {
			throw new IllegalArgumentException("name: " + Text.quote(name)
					+ " (expected: no /cell- followed by a digit, which the cells of a counter have)");
		}
		this.features.use("counters");
		return new KvCounter(this.reader, this.writer, this.keyQueues, this.scheduler,
				this.prefix + KeyNames.checkName(name));
	}

}
