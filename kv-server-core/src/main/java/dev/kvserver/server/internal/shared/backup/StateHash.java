package dev.kvserver.server.internal.shared.backup;

/**
 * Summarizes the current keys, the leases, the users and the roles of a store. Unlike
 * etcd's {@code HashKV}, it does not depend on the history or on compactions.
 *
 * @param hash the sum of the hashes of all entries
 * @param keys the number of keys
 * @param leases the number of leases
 * @param users the number of users
 */
public record StateHash(long hash, long keys, long leases, long users) {

	@Override
	public String toString() {
		return "%d keys, %d leases, %d users, hash %016x".formatted(this.keys, this.leases, this.users, this.hash);
	}

}
