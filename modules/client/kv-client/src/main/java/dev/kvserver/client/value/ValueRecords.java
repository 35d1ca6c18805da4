package dev.kvserver.client.value;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The records that implement the results of {@link KvValues}. Each is named after its
 * interface, so that {@code toString()} prints the interface's name.
 */
final class ValueRecords {

	private ValueRecords() {
	}

	record KvPage<T>(List<KvTypedEntry<T>> entries,
			@Nullable String next) implements dev.kvserver.client.value.KvPage<T> {

		KvPage {
			entries = List.copyOf(entries);
		}

	}

}
