package dev.kvserver.client.concurrency;

import java.util.LinkedHashMap;
import java.util.Map;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.context.ClientContext;

/**
 * The counters and adders below a prefix. Use one object for all threads, since it
 * remembers the cell of each adder. Thread-safe.
 */
public final class KvCounters {

	/** The cache size. Evicted adders still work; a new one chooses its cell again. */
	private static final int CACHED_MAX = 10_000;

	private final ClientContext client;

	private final String prefix;

	/** In the order of their last use. Guarded by this. */
	private final Map<String, KvAdder> adders = new LinkedHashMap<>(16, 0.75f, true);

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
	 * @throws IllegalArgumentException if the name ends with {@code /cell-} and two
	 * digits, like the keys of adders
	 */
	public KvCounter counter(String name) {
		if (KvAdder.isCell(name)) {
			throw new IllegalArgumentException(
					"name: '" + name + "' (expected: not ending with /cell- and two digits, which adders use)");
		}
		this.client.features().use("counters");
		return new KvCounter(this.client, this.prefix + Keys.checkName(name));
	}

	/**
	 * Returns an adder without sending a request. It is independent of the counter with
	 * the same name.
	 * @param name the start of its keys after the prefix, not empty
	 * @return the adder
	 */
	public synchronized KvAdder adder(String name) {
		this.client.features().use("counters");
		KvAdder adder = this.adders.computeIfAbsent(Keys.checkName(name),
				(any) -> new KvAdder(this.client, this.prefix + name));
		if (this.adders.size() > CACHED_MAX) {
			this.adders.remove(this.adders.keySet().iterator().next());
		}
		return adder;
	}

}
