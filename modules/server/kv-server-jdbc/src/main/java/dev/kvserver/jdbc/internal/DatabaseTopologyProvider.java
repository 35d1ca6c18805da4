package dev.kvserver.jdbc.internal;

import org.jspecify.annotations.Nullable;

import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.engine.supervision.Topology;
import dev.kvserver.server.internal.engine.supervision.TopologyProvider;
import dev.kvserver.server.options.KvDatabase;

/** Creates the topology of a server whose store is a {@link JdbcDatabase}. */
public final class DatabaseTopologyProvider implements TopologyProvider {

	@Override
	public boolean supports(@Nullable KvDatabase database) {
		return database instanceof JdbcDatabase;
	}

	@Override
	public Topology create(CurrentEngine server) {
		return new DatabaseTopology(server);
	}

}
