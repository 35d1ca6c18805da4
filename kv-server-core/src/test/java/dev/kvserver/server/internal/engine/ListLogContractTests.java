package dev.kvserver.server.internal.engine;

import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.LogContract;
import dev.kvserver.server.options.KvDatabase;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Tag;

/** The example of a further log. */
@Tag("integration")
class ListLogContractTests extends LogContract {

	private final KvDatabase database = new ListServerProvider.ListDatabase();

	@Override
	protected List<KvServer> start(Path directory) {
		StoreOptions store = StoreOptions.builder().database(this.database).build();
		return List.of(KvServer.open(KvServerOptions.builder().store(store).build()));
	}

}
