package dev.kvserver.server.internal.replication.apply;

import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccStore;

/**
 * The state that committed requests change. Owned by the apply thread.
 *
 * @param store the keys
 * @param lessor the leases
 * @param alarms the alarms
 * @param membership the members of the cluster
 * @param auth users and roles
 */
public record ReplicatedState(MvccStore store, Lessor lessor, AlarmStore alarms, Membership membership,
		AuthStore auth) {
}
