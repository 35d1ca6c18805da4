package dev.kvserver.client.concurrency;

import java.util.List;
import java.util.function.UnaryOperator;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.client.internal.read.StoreReader;

/** Reads the queue of a lock or an election. */
final class Claims {

	private Claims() {
	}

	/**
	 * Reads all keys that a new request would wait for, the oldest first.
	 * @param key the prefix of the keys, without the slash
	 * @param identity extracts the identity from a key's value
	 */
	static List<KvClaim> read(StoreReader reader, String key, UnaryOperator<String> identity) {
		return reader.range(LockKeys.oldest(LockKeys.prefix(Keys.of(key))).toBuilder().clearLimit().build())
			.getKvsList()
			.stream()
			.map((claim) -> new KvClaim(identity.apply(claim.getValue().toStringUtf8()), claim.getCreateRevision()))
			.toList();
	}

}
