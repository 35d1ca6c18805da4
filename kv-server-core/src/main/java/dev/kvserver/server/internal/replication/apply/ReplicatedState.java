package dev.kvserver.server.internal.replication.apply;

import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * The state that committed requests change. Owned by the apply thread.
 *
 * @param store the keys
 * @param lessor the leases
 * @param alarms the alarms
 * @param membership the members of the cluster
 * @param auth users and roles
 * @param epochs identifies the writes that the state contains
 * @param format the active format level
 * @param receipts the latest transactions with an id; only this part differs between
 * members
 */
public record ReplicatedState(MvccStore store, Lessor lessor, AlarmStore alarms, Membership membership, AuthStore auth,
		EpochStore epochs, FormatLevel format, Receipts receipts) {

	/** Loads the alarms and the epochs, and adds them to the other parts. */
	public static ReplicatedState load(Storage storage, FormatLevel format, MvccStore store, Lessor lessor,
			Membership membership, AuthStore auth) {
		return new ReplicatedState(store, lessor, AlarmStore.load(storage), membership, auth,
				new EpochStore(storage, store), format, Receipts.create());
	}

}
