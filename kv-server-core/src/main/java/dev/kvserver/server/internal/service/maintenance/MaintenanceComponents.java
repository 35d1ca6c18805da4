package dev.kvserver.server.internal.service.maintenance;

import dev.kvserver.server.internal.replication.apply.AlarmStore;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.StartGate;
import dev.kvserver.server.internal.service.rpc.LargeResponses;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * The components that the Maintenance service uses.
 *
 * @param store the keys
 * @param storage the storage of the keys
 * @param consensus the leader and the committed index
 * @param alarms the alarms
 * @param membership the members
 * @param quota the store's size limit
 * @param gate whether this member has caught up after startup
 * @param large lets long lists of alarms wait for memory
 */
public record MaintenanceComponents(MvccStore store, Storage storage, Consensus consensus, AlarmStore alarms,
		Membership membership, SpaceQuota quota, StartGate gate, LargeResponses large) {
}
