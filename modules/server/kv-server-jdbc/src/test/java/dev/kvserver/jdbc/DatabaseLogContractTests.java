package dev.kvserver.jdbc;

import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.LogContract;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.testing.Postgres;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The log of two instances in PostgreSQL, of which one has a copy in a directory. */
@Tag("database")
@SuppressWarnings("NullAway.Init")
class DatabaseLogContractTests extends LogContract {

	@AutoClose
	private static Postgres server;

	@AutoClose
	private final SharedDatabase database = new SharedDatabase(server);

	@BeforeAll
	static void startDatabase() {
		server = Postgres.create("fsync=off");
	}

	@Override
	protected List<KvServer> start(Path directory) {
		KvServerOptions.Builder copying = this.database.instance();
		copying.store(copying.build().store().toBuilder().copyDirectory(directory.resolve("copy")).build());
		return List.of(KvServer.open(copying.build()), KvServer.open(this.database.instance().build()));
	}

}
