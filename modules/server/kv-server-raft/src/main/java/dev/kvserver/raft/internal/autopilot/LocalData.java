package dev.kvserver.raft.internal.autopilot;

import dev.kvserver.raft.internal.files.DirectoryState;
import dev.kvserver.server.internal.store.storage.MemberData;

/**
 * The state of this replica's local data.
 *
 * @param directory the directory, as it was last read
 * @param open whether a member uses it. Its engine is missing while it is opened
 * @param hasData whether it has entries of a log, or receives them
 * @param defect why no member can run with the data; empty if it is usable
 * @param generation how often a member was opened or closed
 */
record LocalData(DirectoryState directory, boolean open, boolean hasData, String defect, int generation) {

	boolean isEmpty() {
		return !this.open && this.directory.kind() == MemberData.Kind.EMPTY;
	}

	boolean isUnusable() {
		return !this.defect.isEmpty();
	}

}
