package dev.kvserver.client.concurrency;

/**
 * A holder of a lock or a leadership, or a client that waits for it.
 *
 * @param identity the name of the client; empty if it has sent none, as with
 * {@code etcdctl lock}
 * @param token the {@link dev.kvserver.client.lease.KvOwnership#token() fencing token}
 * that the client has, or will have when its turn comes
 * @see KvLocks#queue(String)
 * @see KvElection#queue()
 */
public record KvClaim(String identity, long token) {
}
