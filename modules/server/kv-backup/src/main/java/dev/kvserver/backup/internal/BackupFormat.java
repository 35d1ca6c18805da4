package dev.kvserver.backup.internal;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.internal.shared.backup.BackupSource;

/**
 * The format header at the beginning of each manifest and segment.
 *
 * @param level the active format level of the writer
 * @param version its version of KV Server
 */
record BackupFormat(int level, String version) {

	static BackupFormat of(BackupSource source) {
		return new BackupFormat(source.formatLevel(), Build.CURRENT.version());
	}

	/** Throws an exception unless this build supports the format level. */
	BackupFormat requireSupport(String object) {
		Build.CURRENT.requireSupport("The backup " + object, this.level, this.version);
		return this;
	}

	/** The failure for an object that has a valid checksum, but states no level. */
	static UnsupportedFormatException missingIn(String object) {
		return new UnsupportedFormatException("The backup %s is from before the first release, so %s cannot read it."
			.formatted(object, Build.CURRENT), "Restore it into a snapshot file with the build that wrote it.");
	}

}
