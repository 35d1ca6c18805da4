package dev.kvserver.sample;

import java.util.List;

import dev.kvserver.client.concurrency.KvClaim;

/**
 * The clients that compete for a lock or in an election.
 *
 * @param self the name of this instance
 * @param joined whether this instance competes
 * @param entrants the holder or the leader, followed by the waiting clients
 */
record Contest(String self, boolean joined, List<KvClaim> entrants) {
}
