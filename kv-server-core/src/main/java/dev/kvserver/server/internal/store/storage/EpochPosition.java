package dev.kvserver.server.internal.store.storage;

import dev.kvserver.proto.replicapb.EpochState;
import dev.kvserver.server.internal.shared.backup.EpochHistory;

/**
 * An {@link EpochHistory} in the form that is cheap to update with each write.
 *
 * @param state the epochs that have ended, and the id of the open one
 * @param revision the revision of the keys
 * @param otherWrites the number of changes to leases, users and roles in the open epoch
 */
public record EpochPosition(EpochState state, long revision, long otherWrites) {

	public EpochHistory history() {
		return new EpochHistory(this.state.getEnded()).then(this.state.getOpenId(), this.revision, this.otherWrites);
	}

}
