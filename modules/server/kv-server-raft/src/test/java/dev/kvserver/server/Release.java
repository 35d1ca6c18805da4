package dev.kvserver.server;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Invented releases. Each activates the level that the one before has learned to read.
 */
public enum Release {

	/** Only knows the first level. */
	FIRST(1, 1, 1),

	/** Reads the next level. */
	SECOND(1, 1, 2),

	/** Activates it. */
	THIRD(1, 2, 2),

	/** Has dropped the first level. */
	FOURTH(2, 2, 2);

	@SuppressWarnings("ImmutableEnumChecker") // a record of values
	private final Build build;

	Release(int minLevel, int defaultLevel, int maxLevel) {
		this.build = new Build(name(), minLevel, defaultLevel, maxLevel);
	}

	public KvServer open(KvServerOptions options) {
		return KvServer.open(options, DiskOptions.DEFAULT.withBuild(this.build));
	}

}
