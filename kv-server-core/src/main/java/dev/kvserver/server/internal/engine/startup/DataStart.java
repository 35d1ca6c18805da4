package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.jspecify.annotations.Nullable;

/**
 * How an engine starts from its data.
 *
 * @param restore the snapshot for an empty directory, {@code null} for none
 * @param forced whether this member continues without other members that may have later
 * writes, so that the revision has to be raised
 * @param admitted whether the data needs no {@link StartAdmission}, since it is being
 * served
 */
public record DataStart(@Nullable RestoreOptions restore, boolean forced, boolean admitted) {

	/** Returns the start that the options ask for. */
	public static DataStart of(KvServerOptions options) {
		return new DataStart(options.store().restore(), false, false);
	}

	/**
	 * Returns the start of a server without data, which restores the given backup unless
	 * it is {@code null}.
	 */
	public static DataStart restoring(BackupDriver.@Nullable Fetched backup) {
		return new DataStart(
				(backup != null) ? RestoreOptions.builder(backup.file()).backup(backup.name()).build() : null, false,
				false);
	}

}
