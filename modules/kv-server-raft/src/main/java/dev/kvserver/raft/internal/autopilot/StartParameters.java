package dev.kvserver.raft.internal.autopilot;

import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.options.RestoreOptions;

/**
 * How a member starts from its data, as chosen by the autopilot.
 *
 * @param restore the snapshot for an empty directory, {@code null} for none
 * @param existing the peer URLs of the members if this is not one of the first members of
 * its cluster, otherwise {@code null}
 * @param force whether to continue without the other members
 * @param admitted whether the data needs no {@link StartAdmission}, since it is being
 * served
 */
public record StartParameters(@Nullable RestoreOptions restore, @Nullable Map<String, List<String>> existing,
		boolean force, boolean admitted) {

	/**
	 * Returns the start parameters of a server without data; {@code null} if it has no
	 * backup.
	 */
	public static StartParameters restoring(KvBackup.@Nullable Fetched backup) {
		return new StartParameters(DataStart.restoring(backup).restore(), null, false, false);
	}

}
