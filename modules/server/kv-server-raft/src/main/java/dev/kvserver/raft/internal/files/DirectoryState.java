package dev.kvserver.raft.internal.files;

import java.time.Instant;

import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import org.jspecify.annotations.Nullable;

/**
 * What a data directory contains, as far as that can be seen without opening it.
 *
 * @param kind whose data it is
 * @param identity the ids, {@code null} if they are missing or damaged
 * @param progress the state that the member has acknowledged, {@code null} if it is
 * missing or damaged
 * @param history the writes that a member with autopilot has applied; blank if unknown
 * @param lastWrite when it has applied the last of them
 * @param forcing whether a cluster is being forced with this data
 * @param forceDone the member name in the force-new-cluster request that was already
 * handled; empty if there is none
 */
public record DirectoryState(MemberData.Kind kind, @Nullable MemberIdentity identity, @Nullable MemberProgress progress,
		EpochHistory history, Instant lastWrite, boolean forcing, String forceDone) {

	/** The state of a server without a data directory. */
	public static final DirectoryState NONE = new DirectoryState(MemberData.Kind.EMPTY, null, null, EpochHistory.BLANK,
			Instant.EPOCH, false, "");

	/** Whether it belongs to a member of a cluster, even if a part of it was lost. */
	public boolean belongsToMember() {
		return this.kind == MemberData.Kind.MEMBER || this.kind == MemberData.Kind.WAITING;
	}

	/** Whether it has entries of a log, or may have had some before it was damaged. */
	public boolean hasData() {
		return (this.kind == MemberData.Kind.MEMBER || this.kind == MemberData.Kind.SINGLE)
				&& (this.progress == null || this.progress.hasEntries());
	}

}
