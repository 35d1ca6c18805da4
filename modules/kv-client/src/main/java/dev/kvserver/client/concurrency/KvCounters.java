package dev.kvserver.client.concurrency;

import java.util.LinkedHashMap;
import java.util.Map;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.context.ClientContext;

/**
 * The counters below a prefix. Use one object for all threads, since its counters combine
 * their concurrent additions. Thread-safe.
 */
public final class KvCounters {

	/** The cache size. Evicted counters still work; a new one costs one more request. */
	private static final int CACHED_MAX = 10_000;

	private final ClientContext client;

	private final String prefix;

	/** In the order of their last use. Guarded by this. */
	private final Map<String, KvCounter> counters = new LinkedHashMap<>(16, 0.75f, true);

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
		this.client = ClientContext.of(client.store());
		this.prefix = prefix;
	}

	/**
	 * Returns a counter without sending a request.
	 * @param name the key after the prefix, not empty
	 * @return the counter
	 */
	public synchronized KvCounter counter(String name) {
		this.client.features().use("counters");
		KvCounter counter = this.counters.computeIfAbsent(Keys.checkName(name),
				(any) -> new KvCounter(this.client, this.prefix + name));
		if (this.counters.size() > CACHED_MAX) {
			this.counters.remove(this.counters.keySet().iterator().next());
		}
		return counter;
	}

}
