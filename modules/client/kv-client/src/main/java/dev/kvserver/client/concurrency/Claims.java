package dev.kvserver.client.concurrency;

import java.util.List;
import java.util.function.UnaryOperator;

import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.client.internal.read.StoreReader;

/** Reads the queue of a lock or an election. */
final class Claims {

	private Claims() {
	}

	/**
	 * Reads all keys that a new request would wait for, the oldest first.
	 * @param spec the request
	 * @param identity extracts the identity from a key's value
	 */
	static List<KvClaim> read(StoreReader reader, LockSpec spec, UnaryOperator<String> identity) {
		return reader.range(LockKeys.oldest(spec.queuePrefix()).toBuilder().clearLimit().build())
			.getKvsList()
			.stream()
			.filter(spec::waitsFor)
			.map((claim) -> new KvClaim(identity.apply(claim.getValue().toStringUtf8()), claim.getCreateRevision()))
			.toList();
	}

}
