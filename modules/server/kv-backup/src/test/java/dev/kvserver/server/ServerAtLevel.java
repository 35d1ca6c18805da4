package dev.kvserver.server;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.options.KvServerOptions;

/** Opens servers that activate a certain format level, and have small log segments. */
public final class ServerAtLevel {

	private ServerAtLevel() {
	}

	public static KvServer open(int level, KvServerOptions.Builder options) {
		KvServer server = KvServer.open(options.build(), new DiskOptions(new FileDisk(), 64 << 10)
			.withBuild(new Build(Build.CURRENT.version(), Build.CURRENT.minLevel(), level, level)));
		server.listen();
		return server;
	}

}
