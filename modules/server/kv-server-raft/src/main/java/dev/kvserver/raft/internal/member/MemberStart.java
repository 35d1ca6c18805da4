package dev.kvserver.raft.internal.member;

import dev.kvserver.raft.internal.files.DirectoryState;
import dev.kvserver.server.internal.store.storage.MemberData;

/** How a cluster member obtains its IDs when it opens its directory. */
enum MemberStart {

	/** The directory has no member yet, so the other members are asked. */
	NEW,

	/**
	 * The member still waits for the first election of a new cluster. Its options can
	 * have changed since the last start, and its ids depend on them.
	 */
	WAITING,

	/** A single server becomes the first member, unless the others have a cluster. */
	GROW,

	/** The member continues with the ids in its directory. */
	RESUME;

	/**
	 * Decides how the member starts. A pure function.
	 * @param found what the directory contains
	 * @param hasIds whether the directory has a file with ids
	 * @param existing whether the member belongs to a cluster that others have formed
	 * @param force whether it continues without the other members
	 */
	static MemberStart of(DirectoryState found, boolean hasIds, boolean existing, boolean force) {
		if (!existing && found.kind() == MemberData.Kind.WAITING) {
			return WAITING;
		}
		if (!hasIds) {
			return NEW;
		}
		return (force || found.belongsToMember()) ? RESUME : GROW;
	}

}
