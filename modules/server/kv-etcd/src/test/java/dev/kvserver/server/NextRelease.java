package dev.kvserver.server;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.options.KvServerOptions;

/** An invented release that activates a format level which this one cannot read. */
public final class NextRelease {

	private NextRelease() {
	}

	public static KvServer open(KvServerOptions options) {
		int level = Build.CURRENT.maxLevel() + 1;
		Build build = new Build("next", Build.CURRENT.minLevel(), level, level);
		return KvServer.open(options, DiskOptions.DEFAULT.withBuild(build));
	}

}
