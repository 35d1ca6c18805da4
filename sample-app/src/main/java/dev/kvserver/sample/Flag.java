package dev.kvserver.sample;

import dev.kvserver.client.data.KvEntry;

/**
 * A feature flag.
 *
 * @param name the name, which is the key without {@link Flags#PREFIX}
 * @param value the value
 * @param revision the revision of the last change
 */
record Flag(String name, String value, long revision) {

	static Flag of(KvEntry entry) {
		return new Flag(entry.keyText().substring(Flags.PREFIX.length()), entry.text(), entry.modRevision());
	}

}
