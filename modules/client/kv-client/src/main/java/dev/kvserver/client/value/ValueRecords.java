package dev.kvserver.client.value;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The records behind the results of typed values. They have the names of their
 * interfaces, which {@code toString()} prints.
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
