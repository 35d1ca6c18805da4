package dev.kvserver.server;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.options.KvServerOptions;

/** Opens servers as an invented release would. */
public final class OtherRelease {

	private OtherRelease() {
	}

	public static KvServer open(KvServerOptions options, Build build) {
		return KvServer.open(options, DiskOptions.DEFAULT.withBuild(build));
	}

}
