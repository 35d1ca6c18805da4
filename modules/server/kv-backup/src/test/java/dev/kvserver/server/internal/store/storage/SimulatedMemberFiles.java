package dev.kvserver.server.internal.store.storage;

import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.raft.internal.files.ProgressFiles;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MetaFile;

/** Writes the files of a member that can be seen from outside, for a model of Raft. */
public final class SimulatedMemberFiles {

	private SimulatedMemberFiles() {
	}

	/** Creates the directory of a member, with the meta file as the last one. */
	public static void create(Disk disk, DataLayout layout, MemberIdentity identity) {
		disk.createDirectories(layout.consensus());
		MetaFile.write(disk, layout.path(DataFile.META), new MetaFile.Content(1, "1.0.0", true, identity));
	}

	/** Notes that the member has taken part in a cluster. */
	public static void promise(Disk disk, DataLayout layout, MemberIdentity identity) {
		MemberProgress progress = new MemberProgress(1, new MemberProgress.LogIdentity(0, 1, true), 1, 0, 1, 1, 1);
		disk.replace(layout.path(DataFile.PROGRESS), ProgressFiles.encode(identity, progress));
	}

}
