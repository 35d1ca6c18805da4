package dev.kvserver.sample;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;

/**
 * The clients that compete for a lock or in an election. Each client writes one key below
 * the name.
 *
 * @param self the name of this instance
 * @param joined whether this instance competes
 * @param entrants the holder or the leader, followed by the waiting clients
 */
record Contest(String self, boolean joined, List<Entrant> entrants) {

	static Contest read(KvClient client, String name, Function<KvEntry, String> identity, String self, boolean joined) {
		List<Entrant> entrants = client.getAll(name + "/")
			.stream()
			.sorted(Comparator.comparingLong(KvEntry::createRevision))
			.map((key) -> new Entrant(identity.apply(key), key.createRevision()))
			.toList();
		return new Contest(self, joined, entrants);
	}

	/**
	 * One client.
	 *
	 * @param identity its name; empty for {@code etcdctl lock}, which sends no name
	 * @param token its fencing token
	 */
	record Entrant(String identity, long token) {
	}

}
