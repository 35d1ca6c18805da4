package dev.kvserver.server.internal.engine;

import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.LogContract;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.Tag;

/** The log in the data directory of a single server. */
@Tag("integration")
class OwnLogContractTests extends LogContract {

	@Override
	protected List<KvServer> start(Path directory) {
		return List.of(KvServer.open(KvServerOptions.builder().dataDirectory(directory).build()));
	}

}
